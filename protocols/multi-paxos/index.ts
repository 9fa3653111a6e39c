/**
 * Multi-Paxos (Lamport, "Paxos Made Simple", 2001; cited by section and rule) with flexible quorums (Howard, Malkhi and
 * Spiegelman, "Flexible Paxos: Quorum Intersection Revisited", 2016).
 */
import { defineProtocol } from "../../sim/protocol.ts";
import { mayAccept, onAccept, onHeartbeat, onPrepare, onReject, saveAcceptor } from "./acceptor.ts";
import { options, quorumsOf, validate, type Options, type OwnVote, type Rules, type Timer } from "./context.ts";
import {
  countPromise,
  countVote,
  isOwnBallot,
  nextBallot,
  onElectionTimeout,
  onPrepareReply,
  preferred,
  valueFor,
} from "./election.ts";
import { invariants } from "./invariants.ts";
import { countAcceptance, onAccepted, onHeartbeatTimeout, onRequest } from "./leader.ts";
import { applyNext, isChosenValue, onCatchUp, onChosen } from "./learner.ts";
import { earlierReply } from "./machine.ts";
import { words, type Message } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { confirmedRound, hasRecovered, onHeartbeatReply } from "./reads.ts";
import { boot, durable, inspect, type Shown, type State } from "./state.ts";
import { swarm } from "./swarm.ts";

export * from "./machine.ts";
export type { Shown as MultiPaxosShown };

export const multiPaxos = defineProtocol<State, Message, Timer, Options, Rules, Shown>({
  name: "multi-paxos",
  summary:
    "Multi-Paxos with flexible quorums: a stable leader runs phase 2 for each slot of a log that drives a linearizable key-value store.",
  resembles: ["Paxos", "Flexible Paxos", "Chubby"],
  options,
  aliases: { Q1: "phase1Quorum", Q2: "phase2Quorum" },
  validate,
  quorums: (_, voters, chosen) => [{ voters, size: quorumsOf(chosen, voters.length).phase2 }],
  rules: {
    nextBallot,
    mayAccept,
    saveAcceptor,
    preferred,
    valueFor,
    countVote,
    isOwnBallot,
    isChosenValue,
    confirmedRound,
    hasRecovered,
    earlierReply,
  },
  boot,
  onStart(state, ctx) {
    while (state.applied < state.log.length) applyNext(state, ctx);
    ctx.setTimer("election", ctx.options.electionTimeout);
  },
  onMessage: {
    Prepare: onPrepare,
    PrepareReply: onPrepareReply,
    Accept: onAccept,
    Accepted: onAccepted,
    Reject: onReject,
    Heartbeat: onHeartbeat,
    HeartbeatReply: onHeartbeatReply,
    CatchUp: onCatchUp,
    Chosen: onChosen,
  },
  onTimer: { election: onElectionTimeout, heartbeat: onHeartbeatTimeout },
  onRequest: { read: onRequest, write: onRequest, cas: onRequest, txn: onRequest },
  onSynced(state, token, ctx) {
    const [ballot, slot] = token as OwnVote;
    if (ballot !== state.promised) return;
    if (slot > 0) countAcceptance(state, slot, ctx.self, ctx);
    else if (state.role === "candidate") countPromise(state, ctx.self, ctx);
  },
  recovery: "halt",
  durable,
  inspect,
  drawn: { log: { field: "lastSlot", safe: "commitIndex" }, term: "ballot" },
  replicated: (state) => state.kv,
  logged: ({ log, accepted }) => [...log.slice(), ...accepted.values()].flatMap(({ command }) => command ?? []),
  model: "kv",
  transactions: ["list-append", "rw-register"],
  promises: { linearizable: true, progress: { within: "3s" } },
  client: { target: "sticky" },
  invariants,
  events: {
    "election.started": "A node starts phase 1. term: its ballot.",
    "election.won":
      "A node completes phase 1 and becomes leader. term: its ballot; recovered: the slots that it must propose again.",
    "leader.stepped-down": "A leader learns of a higher ballot. term: its own ballot.",
    "entry.committed": "The leader appends a chosen value to its log. index: the slot; term: the ballot.",
  },
  metrics: {
    "slots.recovered": {
      event: "election.won",
      field: "recovered",
      unit: "count",
      summary: "The number of open slots that a new leader proposes again.",
    },
  },
  sometimes: {
    "value.recovered": "A new leader repeated a proposal of an earlier ballot.",
    "gap.filled": "A new leader filled a gap in the log with a no-op.",
  },
  words,
  mutants,
  swarm,
  twins: { claims: (m) => (m.type === "Accept" ? { [`slot ${m.slot} in ballot ${m.ballot}`]: m.command } : undefined) },
});
