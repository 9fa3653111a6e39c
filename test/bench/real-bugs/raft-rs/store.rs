//! The log and the state machine. The latter is in memory, and restarts from its last snapshot.
use crate::common::*;
use raft::eraftpb::*;
use raft::{RaftState, Result, Storage, StorageError};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// One character for each byte.
pub fn encode(message: &impl protobuf::Message) -> String {
    message.write_to_bytes().unwrap().into_iter().map(char::from).collect()
}

pub fn decode<M: protobuf::Message>(text: &str) -> M {
    from_bytes(&text.chars().map(|one| one as u8).collect::<Vec<_>>())
}

fn from_bytes<M: protobuf::Message>(bytes: &[u8]) -> M {
    let mut message = M::new();
    message.merge_from_bytes(bytes).unwrap();
    message
}

pub fn change_in(entry: &Entry) -> Option<ConfChange> {
    (entry.get_entry_type() == EntryType::EntryConfChange).then(|| from_bytes(entry.get_data()))
}

pub fn describe(entry: &Entry) -> String {
    match change_in(entry) {
        Some(change) => format!("{:?} {}", change.get_change_type(), change.get_node_id()),
        None if entry.get_data().is_empty() => format!("no-op of term {}", entry.get_term()),
        None => String::from_utf8_lossy(entry.get_data()).into(),
    }
}

pub fn voters(conf: &mut ConfState) -> &mut Vec<u64> {
    #[cfg(feature = "v0_4")]
    return conf.mut_nodes();
    #[cfg(feature = "v0_7")]
    return conf.mut_voters();
}

#[derive(Serialize, Deserialize)]
enum Record {
    HardState(String),
    Entry(String),
    Snapshot { snapshot: String, is_own: bool },
}

pub struct Store {
    pub wal: Wal,
    hard_state: HardState,
    /// Starts with the last compacted entry, of which only the index and term are used.
    log: Vec<Entry>,
    pub conf: ConfState,
    pub kv: Kv,
    pub applied: u64,
    pub snapshot_index: u64,
    pub installed_snapshots: u64,
}

fn placeholder(index: u64, term: u64) -> Entry {
    let mut entry = Entry::new();
    entry.set_index(index);
    entry.set_term(term);
    entry
}

impl Store {
    /// Every node starts from the same empty snapshot, at index 1 of term 1.
    pub fn open() -> Store {
        let (wal, records) = Wal::open();
        let (mut hard_state, mut conf, kv): (HardState, ConfState, Kv) = Default::default();
        hard_state.set_term(1);
        voters(&mut conf).extend(1..=node_count());
        let log = vec![placeholder(1, 1)];
        let mut store = Store { wal, hard_state, log, conf, kv, applied: 1, snapshot_index: 1, installed_snapshots: 0 };
        records.into_iter().for_each(|record| store.update(record));
        store.hard_state.set_commit(store.hard_state.get_commit().max(store.applied));
        store
    }

    fn position(&self, index: u64) -> Result<usize> {
        Ok(index.checked_sub(self.log[0].get_index()).ok_or(StorageError::Compacted)? as usize)
    }

    fn update(&mut self, record: Record) {
        match record {
            Record::HardState(state) => self.hard_state = decode(&state),
            Record::Entry(entry) => {
                let entry: Entry = decode(&entry);
                self.log.truncate(self.position(entry.get_index()).unwrap());
                self.log.push(entry);
            }
            Record::Snapshot { snapshot, is_own } => {
                let snapshot: Snapshot = decode(&snapshot);
                let meta = snapshot.get_metadata();
                self.kv = serde_json::from_slice(snapshot.get_data()).unwrap();
                self.conf = meta.get_conf_state().clone();
                (self.applied, self.snapshot_index) = (meta.get_index(), meta.get_index());
                if is_own {
                    self.log.drain(..self.position(self.applied.saturating_sub(TRAILING_ENTRIES)).unwrap_or(0));
                } else {
                    self.log = vec![placeholder(meta.get_index(), meta.get_term())];
                }
            }
        }
    }

    fn write(&mut self, record: Record) {
        self.wal.append(&record);
        self.update(record);
    }

    pub fn save(&mut self, snapshot: &Snapshot, entries: &[Entry], hard_state: Option<&HardState>, must_sync: bool) {
        // A crash may keep any prefix, so a new term goes before its entries, and the commit index after them.
        if let Some(mut early) = hard_state.filter(|new| new.get_term() != self.hard_state.get_term()).cloned() {
            early.set_commit(self.hard_state.get_commit());
            self.write(Record::HardState(encode(&early)));
        }
        if snapshot.get_metadata().get_index() > 0 {
            self.write(Record::Snapshot { snapshot: encode(snapshot), is_own: false });
            self.wal.sync();
            self.installed_snapshots += 1;
            println!("installed a snapshot at index {}", self.applied);
        }
        entries.iter().for_each(|entry| self.write(Record::Entry(encode(entry))));
        if let Some(state) = hard_state {
            self.write(Record::HardState(encode(state)));
        }
        if must_sync {
            self.wal.sync();
        }
        for one in entries {
            report(json!({ "entry": { "index": one.get_index(), "term": one.get_term(), "value": describe(one) } }));
        }
    }

    fn current_snapshot(&self) -> Snapshot {
        let mut snapshot = Snapshot::new();
        snapshot.set_data(serde_json::to_vec(&self.kv).unwrap().into());
        let meta = snapshot.mut_metadata();
        meta.set_index(self.applied);
        meta.set_term(self.term(self.applied).unwrap());
        meta.set_conf_state(self.conf.clone());
        snapshot
    }

    pub fn compact(&mut self) {
        self.write(Record::Snapshot { snapshot: encode(&self.current_snapshot()), is_own: true });
        self.wal.sync();
        println!("took a snapshot");
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState { hard_state: self.hard_state.clone(), conf_state: self.conf.clone() })
    }

    /// No log here reaches the limit on a message's size.
    fn entries(
        &self,
        low: u64,
        high: u64,
        #[cfg(feature = "v0_4")] _: u64,
        #[cfg(feature = "v0_7")] _: impl Into<Option<u64>>,
        #[cfg(feature = "v0_7")] _: raft::GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        Ok(self.log[self.position(low - 1)? + 1..self.position(high)?].to_vec())
    }

    fn term(&self, index: u64) -> Result<u64> {
        Ok(self.log.get(self.position(index)?).ok_or(StorageError::Unavailable)?.get_term())
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.log[0].get_index() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.log.last().unwrap().get_index())
    }

    fn snapshot(&self, #[cfg(feature = "v0_7")] _: u64, #[cfg(feature = "v0_7")] _: u64) -> Result<Snapshot> {
        Ok(self.current_snapshot())
    }
}
