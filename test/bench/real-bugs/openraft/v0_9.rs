//! A key-value server on Openraft 0.9.
#![allow(unexpected_cfgs)] // From a macro of the older releases.
mod common;
mod node;
mod store;

use common::*;
use openraft::error::{Infallible, InstallSnapshotError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::*;
use openraft::storage::*;
use openraft::{BasicNode, StoredMembership};
use serde::de::DeserializeOwned;
use serde_json::{json, Value};
use std::{error::Error, io, io::Cursor, ops::RangeBounds, sync::Arc};
use store::{Record, Store};

openraft::declare_raft_types!(pub Types: D = String, R = ());

type Raft = openraft::Raft<Types>;
type Entry = openraft::Entry<Types>;
type LogId = openraft::LogId<u64>;
type Vote = openraft::Vote<u64>;
type Meta = SnapshotMeta<u64, BasicNode>;
type Metrics = openraft::RaftMetrics<u64, BasicNode>;
type Stored<T> = Result<T, openraft::StorageError<u64>>;
type Reply<T, E = Infallible> = Result<T, RPCError<u64, BasicNode, RaftError<u64, E>>>;

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Stored<Vec<Entry>> {
        Ok(self.state().entries(range))
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Store;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let state = self.state();
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: state.last() })
    }
    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &Vote) -> Stored<()> {
        Ok(self.save(Record::Vote(*vote)))
    }
    async fn read_vote(&mut self) -> Stored<Option<Vote>> {
        Ok(self.state().vote)
    }
    async fn save_committed(&mut self, id: Option<LogId>) -> Stored<()> {
        Ok(self.save(Record::Committed(id)))
    }
    async fn read_committed(&mut self) -> Stored<Option<LogId>> {
        Ok(self.state().committed)
    }
    async fn append<I: IntoIterator<Item = Entry>>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Stored<()> {
        self.save(Record::Entries(entries.into_iter().collect()));
        Ok(flushed.log_io_completed(Ok(())))
    }
    async fn truncate(&mut self, id: LogId) -> Stored<()> {
        Ok(self.save(Record::TruncateFrom(id.index)))
    }
    async fn purge(&mut self, id: LogId) -> Stored<()> {
        Ok(self.save(Record::Purge(id)))
    }
}

fn snapshot_of((meta, data): (Meta, String)) -> Snapshot<Types> {
    // Snapshots at one index have the same bytes.
    let snapshot_id = meta.last_log_id.map_or(0, |id| id.index).to_string();
    Snapshot { meta: Meta { snapshot_id, ..meta }, snapshot: Box::new(Cursor::new(data.into_bytes())) }
}

impl RaftSnapshotBuilder<Types> for Store {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        Ok(snapshot_of(self.take_snapshot()))
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotBuilder = Store;

    async fn applied_state(&mut self) -> Stored<(Option<LogId>, StoredMembership<u64, BasicNode>)> {
        let applied = self.state().applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }
    async fn apply<I: IntoIterator<Item = Entry>>(&mut self, entries: I) -> Stored<Vec<()>> {
        Ok(entries.into_iter().map(|entry| self.state().apply(entry)).collect())
    }
    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }
    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        println!("receiving a snapshot");
        Ok(Box::default())
    }
    async fn install_snapshot(&mut self, meta: &Meta, data: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        Ok(self.install(meta, String::from_utf8(data.into_inner()).unwrap()))
    }
    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(self.state().snapshot.clone().map(snapshot_of))
    }
}

struct Network;

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, _: &BasicNode) -> Peer {
        Peer::new(id)
    }
}

fn decode<T: DeserializeOwned, E: Error + DeserializeOwned>(from: u64, reply: io::Result<Value>) -> Reply<T, E> {
    let reply: Result<T, RaftError<u64, E>> = parse(reply.map_err(|error| Unreachable::new(&error))?);
    Ok(reply.map_err(|error| RemoteError::new(from, error))?)
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Reply<AppendEntriesResponse<u64>> {
        decode(self.id, self.call("append", json!(request)).await)
    }
    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Reply<VoteResponse<u64>> {
        decode(self.id, self.call("vote", json!(request)).await)
    }
    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Reply<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        decode(self.id, self.call("install", json!(request)).await)
    }
}

fn metrics(raft: &Raft) -> Metrics {
    raft.metrics().borrow().clone()
}

async fn can_read(raft: &Raft) -> bool {
    raft.ensure_linearizable().await.is_ok()
}

/// This version has no leadership transfer.
async fn take_leadership(raft: &Raft) -> Value {
    node::outcome(raft.trigger().elect().await)
}

async fn handle(raft: Raft, store: Store, verb: String, argument: Value) -> Value {
    match verb.as_str() {
        "append" => json!(raft.append_entries(parse(argument)).await),
        "vote" => json!(raft.vote(parse(argument)).await),
        "install" => {
            store.state().last_snapshot_request = "unanswered".into();
            let result = raft.install_snapshot(parse(argument)).await;
            store.state().last_snapshot_request = result.as_ref().map_or_else(|e| e.to_string(), |_| "accepted".into());
            json!(result)
        }
        other => node::handle(raft, store, other, argument).await,
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let (store, config) = (Store::open(), Arc::new(node::config().validate().unwrap()));
    let raft = Raft::new(my_id(), config, Network, store.clone(), store.clone()).await.unwrap();
    node::bootstrap(&raft, &store).await;
    let (mut changes, mut reported) = (raft.metrics(), Value::Null);
    tokio::spawn(serve(move |verb, argument| handle(raft.clone(), store.clone(), verb, argument)));
    while changes.changed().await.is_ok() {
        node::report_change(&changes.borrow(), &mut reported);
    }
}
