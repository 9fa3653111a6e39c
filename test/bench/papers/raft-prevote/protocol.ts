// Raft's elections with PreVote, without a log. A leader answers `echo` once a majority has confirmed that it leads.
// Bug (Howard and Abraham 2020): without CheckQuorum, a leader that reaches only a minority keeps that minority from
// granting pre-votes, so a connected majority never elects a leader.
// Read: all of "Raft does not Guarantee Liveness in the face of Network Faults". The witness is its second example.
import { defineProtocol, ms, withMajority, type Ctx, type Request } from "splitbrain";

interface State {
  term: number;
  votedFor: string | null;
  role: "follower" | "pre-candidate" | "candidate" | "leader";
  leader: string | null;
  votes: string[];
  beat: number;
  heard: Record<string, number>;
  waiting: { request: Request; beat: number }[];
}
type Message = {
  type: "PreVote" | "PreGrant" | "RequestVote" | "Vote" | "Heartbeat" | "Heard";
  term: number;
  beat?: number;
};
type Timer = "election" | "heartbeat" | "silence" | "checkQuorum";
type Context = Ctx<Message, Timer, { fixed: boolean }>;

const isMajority = (count: number, ctx: Context): boolean => 2 * count > ctx.nodes.length;
const broadcast = (ctx: Context, message: Message): void => ctx.peers.forEach((peer) => ctx.send(peer, message));
const wait = (ctx: Context): void => ctx.setTimer("election", [ms(150), ms(300)]);

function follow(state: State, ctx: Context, term: number): void {
  for (const { request } of state.waiting) ctx.reply(request, { type: "redirect" });
  if (term > state.term) Object.assign(state, { term, votedFor: null });
  Object.assign(state, { role: "follower", leader: null, votes: [], waiting: [] });
  ctx.persist();
  ctx.cancelTimer("heartbeat");
  ctx.cancelTimer("checkQuorum");
  wait(ctx);
}

function heartbeat(state: State, ctx: Context): void {
  broadcast(ctx, { type: "Heartbeat", term: state.term, beat: ++state.beat });
  ctx.setTimer("heartbeat", ms(50));
}

function tally(state: State, from: string, ctx: Context): boolean {
  state.votes = [...new Set([...state.votes, from])].sort();
  return isMajority(state.votes.length, ctx);
}

export default defineProtocol<State, Message, Timer, { fixed: boolean }>({
  name: "raft-prevote",
  model: "echo",
  options: { fixed: { type: "boolean", default: false, weakens: true, summary: "Adds CheckQuorum." } },
  promises: { progress: { within: "5s" } },
  boot: () => ({ term: 0, votedFor: null, role: "follower", leader: null, votes: [], beat: 0, heard: {}, waiting: [] }),
  durable: ["term", "votedFor"],
  onStart: (_state, ctx) => wait(ctx),
  onRequest: {
    echo(state, request, ctx) {
      if (state.role !== "leader") return ctx.reply(request, { type: "redirect", to: state.leader ?? undefined });
      state.waiting = [...state.waiting, { request, beat: state.beat + 1 }];
    },
  },
  onTimer: {
    heartbeat,
    silence: (state) => void (state.role !== "leader" && (state.leader = null)),
    election(state, ctx) {
      Object.assign(state, { role: "pre-candidate", leader: null, votes: [ctx.self] });
      broadcast(ctx, { type: "PreVote", term: state.term + 1 });
      wait(ctx);
    },
    checkQuorum(state, ctx) {
      if (!isMajority(state.votes.length, ctx)) return follow(state, ctx, state.term);
      state.votes = [ctx.self];
      ctx.setTimer("checkQuorum", ms(300));
    },
  },
  onMessage: {
    PreVote(state, { term }, from, ctx) {
      if (term <= state.term) ctx.send(from, { type: "Heard", term: state.term });
      else if (state.leader === null) ctx.send(from, { type: "PreGrant", term });
    },
    PreGrant(state, { term }, from, ctx) {
      if (state.role !== "pre-candidate" || term !== state.term + 1 || !tally(state, from, ctx)) return;
      Object.assign(state, { role: "candidate", term, votedFor: ctx.self, votes: [ctx.self] });
      ctx.persist();
      broadcast(ctx, { type: "RequestVote", term });
    },
    RequestVote(state, { term }, from, ctx) {
      if (term > state.term) follow(state, ctx, term);
      if (term < state.term || (state.votedFor ?? from) !== from) return;
      state.votedFor = from;
      ctx.persist();
      ctx.send(from, { type: "Vote", term });
    },
    Vote(state, { term }, from, ctx) {
      if (state.role !== "candidate" || term !== state.term || !tally(state, from, ctx)) return;
      Object.assign(state, { role: "leader", leader: ctx.self, votes: [ctx.self], heard: {} });
      ctx.cancelTimer("election");
      ctx.emit("election.won", { term });
      if (ctx.options.fixed) ctx.setTimer("checkQuorum", ms(300));
      heartbeat(state, ctx);
    },
    Heartbeat(state, { term, beat }, from, ctx) {
      if (term > state.term || (term === state.term && state.role !== "follower")) follow(state, ctx, term);
      ctx.send(from, { type: "Heard", term: state.term, beat: term === state.term ? beat : 0 });
      if (term < state.term) return;
      state.leader = from;
      ctx.setTimer("silence", ms(150));
      wait(ctx);
    },
    Heard(state, { term, beat = 0 }, from, ctx) {
      if (term > state.term) return follow(state, ctx, term);
      if (state.role !== "leader" || term < state.term) return;
      tally(state, from, ctx);
      state.heard[from] = Math.max(beat, state.heard[from] ?? 0);
      const confirmed = (needed: number) =>
        isMajority(1 + Object.values(state.heard).filter((one) => one >= needed).length, ctx);
      for (const { request, beat } of state.waiting)
        if (confirmed(beat)) ctx.reply(request, { type: "ok", value: request.value });
      state.waiting = state.waiting.filter(({ beat }) => !confirmed(beat));
    },
  },
  staysLive: withMajority,
  swarm: {
    nodes: [3, 5],
    tolerates: () => ({}),
    toleratesBrokenLinks: () => true,
  },
});
