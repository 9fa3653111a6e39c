// After scylladb/scylladb#24630.
// The repair of the last commit waits for one replica, which a quorum of five can miss.
// Lightweight transactions, after ScyllaDB. Every node is a replica of every key, and coordinates its clients' requests.
import {
  defineProtocol,
  ms,
  withMajority,
  type Ctx,
  type NodeId,
  type Reply,
  type Request,
  type Value,
} from "splitbrain";

const FIXED = false;

const ROUND_TIMEOUT = ms(1000);
const MAX_BACKOFF_MS = 400;

type Command = Pick<Request, "f" | "key" | "value" | "client" | "sequence" | "firstOpen">;
interface Session {
  firstOpen: number;
  replies: Record<number, Reply>;
}
interface Store {
  values: Record<string, Value>;
  sessions: Record<string, Session>;
}
const EMPTY: Store = { values: {}, sessions: {} };

const idOf = ({ client, sequence }: Command) => `${client}/${sequence}`;

function commandOf({ f, key, value, client, sequence, firstOpen }: Request): Command {
  return { f, key, value: value ?? null, client, sequence, firstOpen };
}

/** Applies a command at most once. There is no reply if its client has moved on. */
function execute(store: Store, command: Command): { store: Store; reply: Reply | null } {
  const session = store.sessions[command.client] ?? { firstOpen: 1, replies: {} };
  const firstOpen = Math.max(session.firstOpen, command.firstOpen);
  if (command.sequence < firstOpen) return { store, reply: null };
  const earlier = session.replies[command.sequence];
  if (earlier) return { store, reply: earlier };

  const values = { ...store.values };
  if (command.f === "write") values[command.key] = command.value;
  const reply: Reply = { type: "ok", value: values[command.key] ?? null };
  const open = Object.entries(session.replies).filter(([sequence]) => Number(sequence) >= firstOpen);
  const replies = { ...Object.fromEntries(open), [command.sequence]: reply };
  return { store: { values, sessions: { ...store.sessions, [command.client]: { firstOpen, replies } } }, reply };
}

interface Proposal {
  ballot: number;
  row: Store;
}
interface PaxosState {
  promised: number;
  accepted: Proposal;
  mostRecentCommit: Proposal;
}
interface Round {
  phase: "prepare" | "repair" | "read" | "accept" | "learn" | "backoff";
  ballot: number;
  attempt: number;
  needed: number;
  responded: NodeId[];
  commits: Record<NodeId, number>;
  inProgress: Proposal;
  proposal: Proposal;
  results: { request: Request; reply: Reply | null }[];
}
interface State {
  clock: number;
  paxos: Record<string, PaxosState>;
  table: Record<string, Proposal>;
  rounds: Record<string, Round>;
  queued: Record<string, Request[]>;
}
type Message =
  | { type: "Prepare"; key: string; ballot: number }
  | { type: "Promise"; key: string; ballot: number; accepted: Proposal; mostRecentCommit: Proposal }
  | { type: "Reject"; key: string; ballot: number; promised: number }
  | { type: "Read"; key: string; ballot: number }
  | { type: "ReadResult"; key: string; ballot: number; cell: Proposal }
  | { type: "Accept"; key: string; ballot: number; row: Store }
  | { type: "Accepted"; key: string; ballot: number }
  | { type: "Learn"; key: string; ballot: number; decision: Proposal }
  | { type: "Learned"; key: string; ballot: number; decided: number };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "round";
type Context = Ctx<Message, Timer>;

const NONE: Proposal = { ballot: 0, row: EMPTY };
const quorum = (ctx: Context) => Math.floor(ctx.nodes.length / 2) + 1;
const newer = (a: Proposal, b: Proposal) => (b.ballot > a.ballot ? b : a);
const paxosOf = (state: State, key: string) =>
  state.paxos[key] ?? { promised: 0, accepted: NONE, mostRecentCommit: NONE };

// The replica

function onPrepare(state: State, { key, ballot }: Of<"Prepare">, from: NodeId, ctx: Context): void {
  const paxos = paxosOf(state, key);
  if (ballot < paxos.promised) return ctx.send(from, { type: "Reject", key, ballot, promised: paxos.promised });
  state.paxos[key] = { ...paxos, promised: ballot };
  ctx.persist();
  ctx.send(from, { type: "Promise", key, ballot, accepted: paxos.accepted, mostRecentCommit: paxos.mostRecentCommit });
}

function onAccept(state: State, { key, ballot, row }: Of<"Accept">, from: NodeId, ctx: Context): void {
  const paxos = paxosOf(state, key);
  if (ballot < paxos.promised) return ctx.send(from, { type: "Reject", key, ballot, promised: paxos.promised });
  state.paxos[key] = { ...paxos, promised: ballot, accepted: { ballot, row } };
  ctx.persist();
  ctx.send(from, { type: "Accepted", key, ballot });
}

function onLearn(state: State, { key, ballot, decision }: Of<"Learn">, from: NodeId, ctx: Context): void {
  const paxos = paxosOf(state, key);
  state.table[key] = newer(state.table[key] ?? NONE, decision);
  state.paxos[key] = { ...paxos, mostRecentCommit: newer(paxos.mostRecentCommit, decision) };
  ctx.persist();
  ctx.send(from, { type: "Learned", key, ballot, decided: decision.ballot });
}

function onRead(state: State, { key, ballot }: Of<"Read">, from: NodeId, ctx: Context): void {
  ctx.send(from, { type: "ReadResult", key, ballot, cell: state.table[key] ?? NONE });
}

// The coordinator

function serve(state: State, request: Request, ctx: Context): void {
  const others = (state.queued[request.key] ?? []).filter((queued) => idOf(queued) !== idOf(request));
  state.queued[request.key] = [...others, request];
  if (!state.rounds[request.key]) beginRound(state, request.key, 0, ctx);
}

function beginRound(state: State, key: string, attempt: number, ctx: Context): void {
  // An attempt that was turned down skips ahead, so that it does not starve.
  state.clock = Math.max(state.clock, Math.floor(paxosOf(state, key).promised / 100)) + 1 + attempt;
  ctx.persist();
  const ballot = state.clock * 100 + ctx.nodes.indexOf(ctx.self);
  state.rounds[key] = {
    phase: "prepare",
    ballot,
    attempt,
    needed: quorum(ctx),
    responded: [],
    commits: {},
    inProgress: NONE,
    proposal: NONE,
    results: [],
  };
  for (const node of ctx.nodes) ctx.send(node, { type: "Prepare", key, ballot });
  ctx.setTimer("round", ROUND_TIMEOUT, key);
}

function enter(
  state: State,
  key: string,
  change: Partial<Round>,
  targets: readonly NodeId[],
  message: Message,
  ctx: Context,
): void {
  state.rounds[key] = { ...state.rounds[key]!, needed: quorum(ctx), responded: [], ...change };
  for (const node of targets) ctx.send(node, message);
  ctx.setTimer("round", ROUND_TIMEOUT, key);
}

function roundFor(state: State, key: string, ballot: number, phases: Round["phase"][], from: NodeId): Round | null {
  const round = state.rounds[key];
  return round && round.ballot === ballot && phases.includes(round.phase) && !round.responded.includes(from)
    ? round
    : null;
}

/** Records a response, and returns whether the phase has enough of them. */
function count(state: State, key: string, round: Round, from: NodeId): boolean {
  state.rounds[key] = { ...round, responded: [...round.responded, from] };
  return round.responded.length + 1 >= round.needed;
}

function onPromise(state: State, message: Of<"Promise">, from: NodeId, ctx: Context): void {
  const { key, ballot } = message;
  const round = roundFor(state, key, ballot, ["prepare"], from);
  if (!round) return;
  const inProgress = newer(round.inProgress, message.accepted);
  const decision = newer(round.proposal, message.mostRecentCommit);
  const commits = { ...round.commits, [from]: message.mostRecentCommit.ballot };
  if (!count(state, key, { ...round, inProgress, proposal: decision, commits }, from)) return;

  if (inProgress.ballot > decision.ballot) return propose(state, key, inProgress.row, [], ctx);
  const behind = Object.keys(commits).filter((node) => commits[node]! < decision.ballot);
  if (behind.length === 0) return readRow(state, key, ctx);
  const needed = FIXED ? behind.length : 1;
  enter(state, key, { phase: "repair", needed }, behind, { type: "Learn", key, ballot, decision }, ctx);
}

function readRow(state: State, key: string, ctx: Context): void {
  enter(
    state,
    key,
    { phase: "read", proposal: NONE },
    ctx.nodes,
    { type: "Read", key, ballot: state.rounds[key]!.ballot },
    ctx,
  );
}

function onReadResult(state: State, { key, ballot, cell }: Of<"ReadResult">, from: NodeId, ctx: Context): void {
  const round = roundFor(state, key, ballot, ["read"], from);
  if (!round) return;
  const latest = newer(round.proposal, cell);
  if (!count(state, key, { ...round, proposal: latest }, from)) return;
  let row = latest.row;
  const results = state.queued[key]!.map((request) => {
    const { store, reply } = execute(row, commandOf(request));
    row = store;
    return { request, reply };
  });
  propose(state, key, row, results, ctx);
}

function propose(state: State, key: string, row: Store, results: Round["results"], ctx: Context): void {
  const { ballot } = state.rounds[key]!;
  enter(
    state,
    key,
    { phase: "accept", proposal: { ballot, row }, results },
    ctx.nodes,
    { type: "Accept", key, ballot, row },
    ctx,
  );
}

function onAccepted(state: State, { key, ballot }: Of<"Accepted">, from: NodeId, ctx: Context): void {
  const round = roundFor(state, key, ballot, ["accept"], from);
  if (!round || !count(state, key, round, from)) return;
  enter(state, key, { phase: "learn" }, ctx.nodes, { type: "Learn", key, ballot, decision: round.proposal }, ctx);
}

function onLearned(state: State, { key, ballot, decided }: Of<"Learned">, from: NodeId, ctx: Context): void {
  const round = roundFor(state, key, ballot, ["repair", "learn"], from);
  if (!round || decided !== round.proposal.ballot || !count(state, key, round, from)) return;
  if (round.phase === "repair") return readRow(state, key, ctx);

  const done = new Set(round.results.map(({ request }) => idOf(request)));
  for (const request of state.queued[key]!) {
    const reply = round.results.find((result) => idOf(result.request) === idOf(request))?.reply;
    if (reply) ctx.reply(request, reply);
  }
  state.queued[key] = state.queued[key]!.filter((request) => !done.has(idOf(request)));
  if (state.queued[key]!.length > 0) return beginRound(state, key, 0, ctx);
  delete state.rounds[key];
  ctx.cancelTimer("round", key);
}

function onReject(state: State, { key, ballot, promised }: Of<"Reject">, from: NodeId, ctx: Context): void {
  const round = roundFor(state, key, ballot, ["prepare", "accept"], from);
  if (!round) return;
  state.clock = Math.max(state.clock, Math.floor(promised / 100));
  state.rounds[key] = { ...round, phase: "backoff" };
  ctx.setTimer("round", [ms(5), ms(Math.min(MAX_BACKOFF_MS, 50 * (round.attempt + 1)))], key);
}

export default defineProtocol<State, Message, Timer>({
  name: "lightweight-transactions",
  model: "kv",
  promises: { linearizable: true, progress: { within: "10s" } },
  staysLive: withMajority,
  // Paxos without a leader promises no progress while coordinators keep contending.
  swarm: { nodes: [3, 5], without: ["sustainedLoad", "steadyLoad"] },
  boot: () => ({ clock: 0, paxos: {}, table: {}, rounds: {}, queued: {} }),
  durable: ["clock", "paxos", "table"],
  onRequest: { read: serve, write: serve },
  onTimer: { round: (state, ctx, key) => beginRound(state, String(key), state.rounds[String(key)]!.attempt + 1, ctx) },
  onMessage: {
    Prepare: onPrepare,
    Promise: onPromise,
    Reject: onReject,
    Read: onRead,
    ReadResult: onReadResult,
    Accept: onAccept,
    Accepted: onAccepted,
    Learn: onLearn,
    Learned: onLearned,
  },
});
