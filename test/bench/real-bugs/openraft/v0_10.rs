//! A key-value server on Openraft 0.10.
mod common;
mod node;
mod store;

use common::*;
use futures::{Stream, TryStreamExt};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::*;
use openraft::storage::*;
use openraft::type_config::{alias, async_runtime::WatchReceiver};
use openraft::BasicNode;
use serde::de::DeserializeOwned;
use serde_json::{json, Value};
use std::{future::Future, io, ops::RangeBounds, sync::Arc};
use store::{Record, Store};

openraft::declare_raft_types!(pub Types: D = String, R = ());

type Raft = openraft::Raft<Types, Store>;
type Entry = alias::EntryOf<Types>;
type LogId = alias::LogIdOf<Types>;
type Vote = alias::VoteOf<Types>;
type Meta = alias::SnapshotMetaOf<Types>;
type Snapshot = alias::SnapshotOf<Types, String>;
type Metrics = openraft::RaftMetrics<Types>;
type Reply<T> = Result<T, RPCError<Types>>;

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> io::Result<Vec<Entry>> {
        Ok(self.state().entries(range))
    }
    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.state().vote)
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Store;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let state = self.state();
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: state.last() })
    }
    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        Ok(self.save(Record::Vote(*vote)))
    }
    async fn save_committed(&mut self, id: Option<LogId>) -> io::Result<()> {
        Ok(self.save(Record::Committed(id)))
    }
    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.state().committed)
    }
    async fn append<I: IntoIterator<Item = Entry>>(&mut self, entries: I, flushed: IOFlushed<Types>) -> io::Result<()> {
        self.save(Record::Entries(entries.into_iter().collect()));
        Ok(flushed.io_completed(Ok(())))
    }
    async fn truncate_after(&mut self, id: Option<LogId>) -> io::Result<()> {
        Ok(self.save(Record::TruncateFrom(id.map_or(0, |id| id.index + 1))))
    }
    async fn purge(&mut self, id: LogId) -> io::Result<()> {
        Ok(self.save(Record::Purge(id)))
    }
}

fn snapshot_of((meta, snapshot): (Meta, String)) -> Snapshot {
    Snapshot { meta, snapshot }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = String;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        Ok(snapshot_of(self.take_snapshot()))
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = String;
    type SnapshotBuilder = Store;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, alias::StoredMembershipOf<Types>)> {
        let applied = self.state().applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }
    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            self.state().apply(entry);
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }
    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }
    async fn install_snapshot(&mut self, meta: &Meta, data: String) -> io::Result<()> {
        Ok(self.install(meta, data))
    }
    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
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

async fn call<T: DeserializeOwned>(peer: &mut Peer, verb: &str, request: Value, option: RPCOption) -> Reply<T> {
    let reply = tokio::time::timeout(option.hard_ttl(), peer.call(verb, request)).await;
    Ok(parse(reply.unwrap_or_else(|late| Err(late.into())).map_err(|error| Unreachable::new(&error))?))
}

/// An `AppendError`, which is not serializable.
#[derive(serde::Serialize, serde::Deserialize)]
enum Rejection {
    Conflict(LogId, Option<Vec<LogId>>),
    HigherVote(Vote),
}

fn encode_rejection(error: AppendError<Types>) -> Rejection {
    match error {
        AppendError::Conflict { log_id, hint } => Rejection::Conflict(log_id, hint.map(|hint| hint.log_ids)),
        AppendError::HigherVote(vote) => Rejection::HigherVote(vote),
    }
}

fn decode_rejection(rejection: Rejection) -> AppendError<Types> {
    match rejection {
        Rejection::Conflict(log_id, hint) => AppendError::Conflict { log_id, hint: hint.map(ConflictHint::new) },
        Rejection::HigherVote(vote) => AppendError::HigherVote(vote),
    }
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = String;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Reply<AppendResult<Types>> {
        let reply: Result<_, Rejection> = call(self, "append", json!(request), option).await?;
        Ok(reply.map_err(decode_rejection))
    }
    async fn vote(&mut self, request: VoteRequest<Types>, option: RPCOption) -> Reply<VoteResponse<Types>> {
        call(self, "vote", json!(request), option).await
    }
    async fn pre_vote(&mut self, request: VoteRequest<Types>, option: RPCOption) -> Reply<VoteResponse<Types>> {
        call(self, "preVote", json!(request), option).await
    }
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Reply<TransferLeaderResponse<Types>> {
        call(self, "takeOver", json!(request), option).await
    }
    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        _: impl Future<Output = ReplicationClosed>,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        Ok(call(self, "install", json!([vote, [snapshot.meta, snapshot.snapshot]]), option).await?)
    }
}

fn metrics(raft: &Raft) -> Metrics {
    raft.metrics().borrow_watched().clone()
}

async fn can_read(raft: &Raft) -> bool {
    raft.ensure_linearizable(ReadPolicy::ReadIndex).await.is_ok()
}

async fn take_leadership(raft: &Raft) -> Value {
    let Some(leader) = node::leader_of(&metrics(raft)) else { return json!({ "leader": null }) };
    node::outcome(Peer::new(leader).call("transfer", json!(my_id())).await)
}

async fn handle(raft: Raft, store: Store, verb: String, argument: Value) -> Value {
    match verb.as_str() {
        "append" => json!(raft.append_entries(parse(argument)).await.unwrap().map_err(encode_rejection)),
        "vote" => json!(raft.vote(parse(argument)).await.unwrap()),
        "preVote" => json!(raft.pre_vote(parse(argument)).await.unwrap()),
        "transfer" => node::outcome(raft.trigger().transfer_leader(parse(argument)).await),
        "takeOver" => json!(raft.handle_transfer_leader(parse(argument)).await.unwrap()),
        "install" => {
            let (vote, snapshot) = parse(argument);
            json!(raft.install_full_snapshot(vote, snapshot_of(snapshot)).await.unwrap())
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
        node::report_change(&changes.borrow_watched(), &mut reported);
    }
}
