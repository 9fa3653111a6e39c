//! The log and the state machine. The latter is in memory, and restarts from its last snapshot.
use crate::common::*;
use crate::{Entry, LogId, Meta, Vote};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

#[derive(Serialize, Deserialize)]
pub enum Record {
    Vote(Vote),
    Committed(Option<LogId>),
    Entries(Vec<Entry>),
    TruncateFrom(u64),
    Purge(LogId),
    Snapshot(Meta, String),
}

#[derive(Default)]
pub struct State {
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    pub purged: Option<LogId>,
    log: BTreeMap<u64, Entry>,
    pub snapshot: Option<(Meta, String)>,
    pub applied: Meta,
    pub kv: Kv,
    pub installed_snapshots: u64,
    pub last_snapshot_request: String,
}

/// Openraft allows several leaders in one term, and orders them by id. So node 2 in term 7 is reported as term 72.
pub fn reported_term(term: u64, node_id: u64) -> u64 {
    term * 10 + node_id
}

fn describe(entry: &Entry) -> String {
    match &entry.payload {
        EntryPayload::Blank => format!("no-op of term {}", entry.log_id.leader_id.term),
        EntryPayload::Normal(write) => write.clone(),
        EntryPayload::Membership(membership) => format!("voters {:?}", membership.get_joint_config()),
    }
}

impl State {
    fn update(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Committed(id) => self.committed = id,
            Record::Entries(entries) => self.log.extend(entries.into_iter().map(|one| (one.log_id.index, one))),
            Record::TruncateFrom(index) => drop(self.log.split_off(&index)),
            Record::Purge(id) => (self.log, self.purged) = (self.log.split_off(&(id.index + 1)), Some(id)),
            Record::Snapshot(meta, data) => self.snapshot = Some((meta, data)),
        }
    }

    fn restore(&mut self) {
        if let Some((meta, data)) = &self.snapshot {
            (self.applied, self.kv) = (meta.clone(), serde_json::from_str(data).unwrap());
        }
    }

    pub fn last(&self) -> Option<LogId> {
        self.log.values().next_back().map(|entry| entry.log_id).or(self.purged)
    }

    pub fn entries(&self, range: impl RangeBounds<u64>) -> Vec<Entry> {
        self.log.values().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect()
    }

    pub fn apply(&mut self, entry: Entry) {
        self.kv.apply(entry.log_id.index, &describe(&entry));
        self.applied.last_log_id = Some(entry.log_id);
        if let EntryPayload::Membership(membership) = entry.payload {
            self.applied.last_membership = openraft::StoredMembership::new(Some(entry.log_id), membership);
        }
    }
}

#[derive(Clone)]
pub struct Store {
    wal: Arc<Mutex<Wal>>,
    state: Arc<Mutex<State>>,
}

impl Store {
    pub fn open() -> Store {
        let (wal, records) = Wal::open();
        let (mut state, mut purges) = (State::default(), vec![]);
        for record in records {
            match record {
                Record::Purge(id) => purges.push(id),
                other => state.update(other),
            }
        }
        state.restore();
        // Version 0.9 purges the log while it is still installing the snapshot, so a crash may leave only the purge.
        let is_guarded = is_on("GUARD_PURGE");
        purges.retain(|&id| !is_guarded || Some(id) <= state.applied.last_log_id);
        if let Some(id) = purges.into_iter().max() {
            state.update(Record::Purge(id));
        }
        Store { wal: Arc::new(Mutex::new(wal)), state: Arc::new(Mutex::new(state)) }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub fn save(&self, record: Record) {
        let mut wal = self.wal.lock().unwrap();
        wal.append(&record);
        wal.sync();
        if let Record::Entries(entries) = &record {
            // Index 0 is the initial membership, which no leader wrote.
            for entry in entries.iter().filter(|entry| entry.log_id.index > 0) {
                let LogId { leader_id, index } = entry.log_id;
                let term = reported_term(leader_id.term, leader_id.node_id);
                report(json!({ "entry": { "index": index, "term": term, "value": describe(entry) } }));
            }
        }
        self.state().update(record);
    }

    pub fn take_snapshot(&self) -> (Meta, String) {
        let meta = self.state().applied.clone();
        let data = json!(self.state().kv).to_string();
        self.save(Record::Snapshot(meta.clone(), data.clone()));
        println!("took a snapshot");
        (meta, data)
    }

    pub fn install(&self, meta: &Meta, data: String) {
        self.save(Record::Snapshot(meta.clone(), data));
        let mut state = self.state();
        state.restore();
        state.installed_snapshots += 1;
        println!("installed a snapshot");
        report(json!({ "state": { "snapshots": state.installed_snapshots } }));
    }
}
