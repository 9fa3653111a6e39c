//! What the Rust harnesses share: reports, a write-ahead log, a key-value store, and calls as lines of JSON over TCP.
#![allow(dead_code)]
use serde::{de::DeserializeOwned, Deserialize, Serialize};
use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::fs::File;
use std::future::Future;
use std::io::{self, Write};
use std::sync::LazyLock;
use std::{env, fs, process};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

pub const ELECTION_MS: u64 = 400;
pub const HEARTBEAT_MS: u64 = 100;
pub const ENTRIES_PER_SNAPSHOT: u64 = 16;
pub const TRAILING_ENTRIES: u64 = 4;

pub fn setting(name: &str) -> u64 {
    env::var(name).expect(name).parse().expect(name)
}

pub fn is_on(name: &str) -> bool {
    env::var(name).is_ok_and(|value| value == "on")
}

pub fn my_id() -> u64 {
    setting("SPLITBRAIN_INDEX")
}

pub fn node_count() -> u64 {
    env::var("SPLITBRAIN_PEERS").unwrap().split(',').count() as u64
}

pub fn report(record: Value) {
    static CHANNEL: LazyLock<Option<File>> =
        LazyLock::new(|| File::options().append(true).open(env::var("SPLITBRAIN_ASSERTIONS").ok()?).ok());
    if let Some(mut channel) = CHANNEL.as_ref() {
        channel.write_all(format!("{record}\n").as_bytes()).unwrap();
    }
}

/// After a failed write or sync, the contents of the file are unknown.
fn or_exit<T>(result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        println!("exiting after a disk error: {error}");
        process::exit(1)
    })
}

/// One line of JSON for each record. Runs are short, so it is never compacted.
pub struct Wal(File);

impl Wal {
    pub fn open<T: DeserializeOwned>() -> (Wal, Vec<T>) {
        let file = or_exit(File::options().create(true).append(true).open("/data/wal"));
        let (mut records, mut intact) = (vec![], 0);
        for line in or_exit(fs::read("/data/wal")).split_inclusive(|&byte| byte == b'\n') {
            let (Ok(record), Some(b'\n')) = (serde_json::from_slice(line), line.last()) else { break };
            records.push(record);
            intact += line.len() as u64;
        }
        or_exit(file.set_len(intact));
        // A killed process may have left records that are readable but not durable.
        or_exit(file.sync_all());
        or_exit(File::open("/data").and_then(|folder| folder.sync_all()));
        (Wal(file), records)
    }

    pub fn append(&mut self, record: &impl Serialize) {
        or_exit(self.0.write_all((serde_json::to_string(record).unwrap() + "\n").as_bytes()));
    }

    pub fn sync(&mut self) {
        or_exit(self.0.sync_data());
    }
}

#[derive(Default, Serialize, Deserialize)]
pub struct Kv {
    pub values: BTreeMap<String, u64>,
    /// Of all applied entries, in order.
    pub hash: u32,
}

impl Kv {
    /// `entry` is a write such as `k1=5`, or describes an entry that changes no key.
    pub fn apply(&mut self, index: u64, entry: &str) {
        report(json!({ "agree": "applied entry", "key": index, "value": entry }));
        self.hash = entry.bytes().fold(self.hash, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
        if let Some((key, value)) = entry.split_once('=') {
            self.values.insert(key.into(), value.parse().unwrap());
        }
    }
}

pub fn parse<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

async fn receive(stream: &mut BufReader<TcpStream>) -> io::Result<Value> {
    let mut line = String::new();
    stream.read_line(&mut line).await?;
    if !line.ends_with('\n') {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(serde_json::from_str(&line)?)
}

/// A request is `[VERB, ARGUMENT]`. Clients get `{"Ok": …}`, `{"Err": …}`, or `{"leader": …}` if it had no effect.
pub async fn serve<F: Future<Output = Value> + Send>(handle: impl Fn(String, Value) -> F + Clone + Send + 'static) {
    let listener = TcpListener::bind("0.0.0.0:7000").await.unwrap();
    loop {
        let Ok((stream, _)) = listener.accept().await else { continue };
        let (mut stream, handle) = (BufReader::new(stream), handle.clone());
        tokio::spawn(async move {
            while let Ok(request) = receive(&mut stream).await {
                let (verb, argument) = parse(request);
                let reply = handle(verb, argument).await;
                if stream.write_all(format!("{reply}\n").as_bytes()).await.is_err() {
                    break;
                }
            }
        });
    }
}

pub struct Peer {
    pub id: u64,
    idle: Option<BufReader<TcpStream>>,
}

impl Peer {
    pub fn new(id: u64) -> Peer {
        Peer { id, idle: None }
    }

    /// A call that fails or is cancelled closes its connection, so no other call gets its reply.
    pub async fn call(&mut self, verb: &str, argument: Value) -> io::Result<Value> {
        let mut stream = match self.idle.take() {
            Some(stream) => stream,
            None => BufReader::new(TcpStream::connect(format!("kv-{}:7000", self.id)).await?),
        };
        stream.write_all(format!("[\"{verb}\",{argument}]\n").as_bytes()).await?;
        let reply = receive(&mut stream).await?;
        self.idle = Some(stream);
        Ok(reply)
    }
}
