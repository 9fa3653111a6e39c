use std::{fs, io::Write, net::TcpStream, thread, time::Duration};

fn save() -> std::io::Result<()> {
    let mut file = fs::File::create("/data/a.tmp")?;
    file.write_all(b"one")?; // write
    file.sync_all()?; // sync
    fs::rename("/data/a.tmp", "/data/a")?; // rename
    Ok(())
}

fn main() {
    thread::sleep(Duration::from_secs(1));
    thread::spawn(save).join().unwrap().unwrap();
    let mut peer = TcpStream::connect("peer:80").unwrap();
    peer.write_all(b"GET / HTTP/1.0\r\n\r\n").unwrap(); // send
    thread::sleep(Duration::from_secs(100)); // wait
    println!("not reached");
}
