//! The parts of the server that are the same for versions 0.9 and 0.10.
use crate::common::*;
use crate::store::{reported_term, Store};
use crate::{Metrics, Raft};
use openraft::{BasicNode, Config, ServerState, SnapshotPolicy};
use serde_json::{json, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

pub fn config() -> Config {
    Config {
        heartbeat_interval: HEARTBEAT_MS,
        election_timeout_min: ELECTION_MS,
        election_timeout_max: 2 * ELECTION_MS,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(ENTRIES_PER_SNAPSHOT),
        max_in_snapshot_log_to_keep: TRAILING_ENTRIES,
        snapshot_max_chunk_size: setting("SNAPSHOT_CHUNK_BYTES"),
        ..Default::default()
    }
}

pub async fn bootstrap(raft: &Raft, store: &Store) {
    if my_id() == 1 && store.state().last().is_none() {
        let nodes: BTreeMap<_, _> = (1..=node_count()).map(|id| (id, BasicNode::default())).collect();
        raft.initialize(nodes).await.unwrap();
    }
}

fn vote_holder(metrics: &Metrics) -> Option<u64> {
    metrics.vote.committed.then_some(metrics.vote.leader_id.node_id)
}

/// `ROUTE_BY_VOTE` works around issue 1693, which would hide the other bugs of the old releases.
pub fn leader_of(metrics: &Metrics) -> Option<u64> {
    if is_on("ROUTE_BY_VOTE") {
        return vote_holder(metrics);
    }
    metrics.current_leader
}

fn state_of(metrics: &Metrics) -> Value {
    // The vote in the metrics is the stored one, which can lag behind the role.
    let is_pending = metrics.state == ServerState::Leader && vote_holder(metrics) != Some(metrics.id);
    json!({
        "role": if is_pending { ServerState::Candidate } else { metrics.state },
        "term": reported_term(metrics.vote.leader_id.term, metrics.vote.leader_id.node_id),
        "commit": metrics.last_applied.map_or(0, |id| id.index),
        "first": metrics.purged.map_or(1, |id| id.index + 1),
        "last": metrics.last_log_index.unwrap_or(0),
    })
}

pub fn report_change(metrics: &Metrics, reported: &mut Value) {
    if let Err(error) = &metrics.running_state {
        panic!("Raft has stopped: {error}");
    }
    let state = state_of(metrics);
    if state["role"] != reported["role"] {
        println!("became {} in term {}", state["role"].as_str().unwrap(), state["term"]);
    }
    if state != *reported {
        report(json!({ "state": state }));
        *reported = state;
    }
}

fn status(metrics: &Metrics, store: &Store) -> Value {
    let (reported, state, membership) = (state_of(metrics), store.state(), metrics.membership_config.membership());
    json!({
        "nodes": node_count(),
        "role": reported["role"],
        "term": reported["term"],
        "leader": leader_of(metrics),
        "applied": state.applied.last_log_id.map(|id| id.index),
        "hash": state.kv.hash,
        "members": membership.nodes().map(|(id, _)| id).collect::<Vec<_>>(),
        "voters": format!("{:?}", membership.get_joint_config()),
        "lastSnapshot": state.last_snapshot_request,
    })
}

pub fn outcome<T>(result: Result<T, impl Display>) -> Value {
    json!(result.map(drop).map_err(|error| error.to_string()))
}

pub async fn handle(raft: Raft, store: Store, verb: &str, argument: Value) -> Value {
    let metrics = crate::metrics(&raft);
    let mut voters: BTreeSet<u64> = metrics.membership_config.membership().voter_ids().collect();
    match verb {
        "status" => json!({ "Ok": status(&metrics, &store) }),
        "snapshot" => outcome(raft.trigger().snapshot().await),
        "lead" if metrics.state != ServerState::Follower => json!({ "Err": "not a follower" }),
        "lead" => crate::take_leadership(&raft).await,
        _ if leader_of(&metrics) != Some(metrics.id) => json!({ "leader": leader_of(&metrics) }),
        "write" => outcome(raft.client_write(parse(argument)).await),
        "read" if !crate::can_read(&raft).await => json!({ "leader": null }),
        "read" => json!({ "Ok": store.state().kv.values.get(argument.as_str().unwrap()) }),
        "promote" if voters.insert(parse(argument.clone())) => outcome(raft.change_membership(voters, true).await),
        "demote" if voters.len() > 2 && voters.remove(&parse(argument)) => {
            outcome(raft.change_membership(voters, true).await)
        }
        _ => json!({ "Err": "refused" }),
    }
}
