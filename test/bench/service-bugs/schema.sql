CREATE TABLE accounts (id int PRIMARY KEY, balance int);
INSERT INTO accounts SELECT id, 1000 FROM generate_series(0, 9) id;
CREATE TABLE bookings (seat int, guest text);
