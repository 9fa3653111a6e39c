CREATE TABLE ledger (payment text NOT NULL, message_id text UNIQUE);
