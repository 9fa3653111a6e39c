//! A key-value server on raft-rs 0.4 or 0.7.
mod common;
mod store;

use common::*;
use raft::eraftpb::*;
use raft::{Config, RawNode, ReadState, SnapshotStatus, StateRole};
use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::time::Duration;
use store::*;
use tokio::sync::mpsc::{unbounded_channel, UnboundedReceiver, UnboundedSender};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

const TICK_MS: u64 = 50;

enum Event {
    Tick,
    Request(String, Value, oneshot::Sender<Value>),
    Unreachable(u64),
    SnapshotSent(u64, SnapshotStatus),
}

struct Server {
    node: RawNode<Store>,
    peers: BTreeMap<u64, UnboundedSender<Message>>,
    /// The argument and the caller of each proposal or read, by its context.
    pending: BTreeMap<Vec<u8>, (Value, oneshot::Sender<Value>)>,
    requests: u64,
    reported: Value,
}

async fn deliver(mut peer: Peer, mut outbox: UnboundedReceiver<Message>, events: UnboundedSender<Event>) {
    let mut batch = vec![];
    while outbox.recv_many(&mut batch, usize::MAX).await > 0 {
        let call = peer.call("step", batch.iter().map(encode).collect());
        let has_arrived = matches!(timeout(Duration::from_millis(ELECTION_MS), call).await, Ok(Ok(_)));
        if !has_arrived {
            events.send(Event::Unreachable(peer.id)).unwrap();
        }
        if batch.drain(..).any(|message| message.get_msg_type() == MessageType::MsgSnapshot) {
            let status = if has_arrived { SnapshotStatus::Finish } else { SnapshotStatus::Failure };
            events.send(Event::SnapshotSent(peer.id, status)).unwrap();
        }
    }
}

impl Server {
    fn handle(&mut self, event: Event) {
        match event {
            Event::Tick => drop(self.node.tick()),
            Event::Unreachable(id) => self.node.report_unreachable(id),
            Event::SnapshotSent(id, status) => self.node.report_snapshot(id, status),
            Event::Request(verb, argument, caller) => {
                // Only leaders use a context, and none leads the same term after a restart.
                self.requests += 1;
                let context = format!("{}.{}", self.node.raft.term, self.requests).into_bytes();
                match self.start(&verb, &argument, context.clone()) {
                    Some(reply) => drop(caller.send(reply)),
                    None => drop(self.pending.insert(context, (argument, caller))),
                }
            }
        }
    }

    /// Returns the reply, unless that has to wait for a quorum.
    fn start(&mut self, verb: &str, argument: &Value, context: Vec<u8>) -> Option<Value> {
        let (node, id) = (&mut self.node, argument.as_u64().unwrap_or(0));
        let members = voters(&mut node.mut_store().conf).clone();
        let if_dropped = |result: raft::Result<()>| result.err().map(|_| json!({ "leader": null }));
        match verb {
            "step" => parse::<Vec<String>>(argument.clone()).iter().for_each(|one| drop(node.step(decode(one)))),
            "status" => return Some(json!({ "Ok": self.status(members) })),
            "snapshot" => node.mut_store().compact(),
            _ if node.raft.state != StateRole::Leader => return Some(json!({ "leader": node.raft.leader_id })),
            "transfer" => node.transfer_leader(id),
            "write" => return if_dropped(node.propose(context, argument.as_str().unwrap().into())),
            "read" => {
                node.read_index(context);
                return None;
            }
            "add" if !members.contains(&id) => {
                return if_dropped(node.propose_conf_change(context, change(ConfChangeType::AddNode, id)))
            }
            "remove" if members.len() > 2 && members.contains(&id) => {
                return if_dropped(node.propose_conf_change(context, change(ConfChangeType::RemoveNode, id)))
            }
            _ => return Some(json!({ "Err": "refused" })),
        }
        Some(json!({ "Ok": null }))
    }

    fn status(&mut self, mut members: Vec<u64>) -> Value {
        members.sort();
        let leader = self.node.raft.leader_id;
        let store = self.node.mut_store();
        json!({
            "nodes": node_count(),
            "role": self.reported["role"],
            "term": self.reported["term"],
            "leader": leader,
            "applied": store.applied,
            "hash": store.kv.hash,
            "members": members,
            "voters": format!("{members:?}"),
        })
    }

    fn send(&self, messages: Vec<Message>) {
        messages.into_iter().for_each(|message| self.peers[&message.get_to()].send(message).unwrap());
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        for entry in entries {
            if let Some(change) = change_in(&entry) {
                // The commit index must be durable, or a restart would bring back an old configuration.
                self.node.mut_store().wal.sync();
                let conf = self.node.apply_conf_change(&change);
                #[cfg(feature = "v0_7")]
                let conf = conf.unwrap();
                self.node.mut_store().conf = conf;
            }
            let store = self.node.mut_store();
            store.kv.apply(entry.get_index(), &describe(&entry));
            store.applied = entry.get_index();
            if let Some((_, caller)) = self.pending.remove(entry.get_context()) {
                drop(caller.send(json!({ "Ok": null })));
            }
        }
    }

    #[cfg(feature = "v0_4")]
    fn handle_ready(&mut self) -> Vec<ReadState> {
        let mut ready = self.node.ready();
        self.node.mut_store().save(&ready.snapshot, &ready.entries, ready.hs.as_ref(), ready.must_sync);
        self.send(std::mem::take(&mut ready.messages));
        self.apply(ready.committed_entries.take().unwrap_or_default());
        let reads = ready.read_states.clone();
        self.node.advance(ready);
        reads
    }

    #[cfg(feature = "v0_7")]
    fn handle_ready(&mut self) -> Vec<ReadState> {
        let mut ready = self.node.ready();
        self.send(ready.take_messages());
        self.node.mut_store().save(ready.snapshot(), ready.entries(), ready.hs(), ready.must_sync());
        self.send(ready.take_persisted_messages());
        self.apply(ready.take_committed_entries());
        let reads = ready.take_read_states();
        let mut rest = self.node.advance(ready);
        let hard_state = rest.commit_index().map(|_| self.node.raft.hard_state());
        self.node.mut_store().save(&Snapshot::new(), &[], hard_state.as_ref(), false);
        self.send(rest.take_messages());
        self.apply(rest.take_committed_entries());
        self.node.advance_apply();
        reads
    }

    fn finish_batch(&mut self) {
        let mut reads = vec![];
        while self.node.has_ready() {
            reads.extend(self.handle_ready());
        }
        let store = self.node.mut_store();
        for read in reads {
            assert!(read.index <= store.applied);
            if let Some((key, caller)) = self.pending.remove(&read.request_ctx) {
                drop(caller.send(json!({ "Ok": store.kv.values.get(key.as_str().unwrap()) })));
            }
        }
        if store.applied >= store.snapshot_index + ENTRIES_PER_SNAPSHOT {
            store.compact();
        }
        // The library leaves it to the application to stop a leader that was removed.
        if !voters(&mut store.conf).contains(&my_id()) && self.node.raft.state == StateRole::Leader {
            self.node.raft.become_follower(self.node.raft.term, raft::INVALID_ID);
        }
        self.report_change();
    }

    fn report_change(&mut self) {
        let (raft, log) = (&self.node.raft, &self.node.raft.raft_log);
        let state = json!({
            "role": format!("{:?}", raft.state),
            "term": raft.term,
            "commit": log.committed,
            "first": log.first_index(),
            "last": log.last_index(),
            "snapshots": log.store.installed_snapshots,
        });
        if state["role"] != self.reported["role"] {
            println!("became {:?} in term {}", raft.state, raft.term);
        }
        if state != self.reported {
            report(json!({ "state": state }));
            self.reported = state;
        }
    }
}

fn change(kind: ConfChangeType, id: u64) -> ConfChange {
    let mut change = ConfChange::new();
    change.set_change_type(kind);
    change.set_node_id(id);
    change
}

fn open_node() -> RawNode<Store> {
    let store = Store::open();
    let config = Config {
        id: my_id(),
        applied: store.applied,
        election_tick: (ELECTION_MS / TICK_MS) as usize,
        heartbeat_tick: (HEARTBEAT_MS / TICK_MS) as usize,
        max_size_per_msg: 1 << 20,
        check_quorum: true,
        pre_vote: true,
        ..Default::default()
    };
    #[cfg(feature = "v0_4")]
    return RawNode::new(&config, store, vec![]).unwrap();
    #[cfg(feature = "v0_7")]
    return RawNode::new(&config, store, &slog::Logger::root(slog::Discard, slog::o!())).unwrap();
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let (events, mut inbox) = unbounded_channel();
    let mut peers = BTreeMap::new();
    for id in 1..=node_count() {
        let (sender, outbox) = unbounded_channel();
        tokio::spawn(deliver(Peer::new(id), outbox, events.clone()));
        peers.insert(id, sender);
    }
    let ticks = events.clone();
    tokio::spawn(async move {
        while ticks.send(Event::Tick).is_ok() {
            sleep(Duration::from_millis(TICK_MS)).await;
        }
    });
    tokio::spawn(serve(move |verb, argument| {
        let (caller, reply) = oneshot::channel();
        events.send(Event::Request(verb, argument, caller)).unwrap();
        async { reply.await.unwrap() }
    }));
    let mut server = Server { node: open_node(), peers, pending: BTreeMap::new(), requests: 0, reported: Value::Null };
    server.finish_batch();
    let mut batch = vec![];
    while inbox.recv_many(&mut batch, usize::MAX).await > 0 {
        batch.drain(..).for_each(|event| server.handle(event));
        server.finish_batch();
    }
}
