use std::collections::hash_map::RandomState;
use std::hash::{BuildHasher, Hasher};
use std::io::{Read, Write};
use std::time::{Duration, UNIX_EPOCH};

fn main() {
    for stream in std::net::TcpListener::bind("0.0.0.0:80").unwrap().incoming() {
        std::thread::spawn(move || {
            let mut stream = stream.unwrap();
            stream.read(&mut [0; 4096]).unwrap();
            std::thread::sleep(Duration::from_millis(100));
            let year = 1970 + UNIX_EPOCH.elapsed().unwrap().as_secs() / 31_556_952;
            write!(stream, "HTTP/1.0 200 OK\r\n\r\n{} {}", year, RandomState::new().build_hasher().finish()).unwrap();
        });
    }
}
