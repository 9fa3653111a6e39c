// Copycat, https://github.com/atomix/copycat/issues/265. The leader probes a failing member with empty requests. The
// follower then commits up to the end of its own log, including a stale suffix. The fix stops at the request's last entry.
import { defineInvariant, defineProtocol, Log, ms, SortedMap } from "splitbrain";
const FIXED = false;
const ELECTION = ms(750),
  HEARTBEAT = ms(250);
const quorum = (ctx) => Math.floor(ctx.nodes.length / 2) + 1;
const termAt = (s, index) => (index === 0 ? 0 : s.log.at(index - 1).term);
const isReady = (s) => s.role === "leader" && termAt(s, s.commit) === s.term;
const resetElection = (ctx) => ctx.setTimer("election", [ELECTION, 2 * ELECTION]);
function save(s, ctx) {
  ctx.persist();
}
function follow(s, term, ctx) {
  if (term > s.term) {
    s.term = term;
    s.votedFor = null;
  }
  s.role = "follower";
  s.leader = null;
  s.waiting = {};
  save(s, ctx);
}
function campaign(s, ctx, force = false) {
  follow(s, s.term + 1, ctx);
  s.role = "candidate";
  s.votedFor = ctx.self;
  s.votes = [ctx.self];
  save(s, ctx);
  resetElection(ctx);
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "Vote", term: s.term, last: s.log.length, lastTerm: termAt(s, s.log.length), force });
  }
}
function replicate(s, peer, ctx) {
  const prev = s.next[peer],
    entries = s.unanswered[peer] > 1 ? [] : s.log.slice(prev, Math.min(s.log.length, prev + 64));
  ctx.send(peer, { type: "Append", term: s.term, prev, prevTerm: termAt(s, prev), entries, commit: s.commit });
}
function propose(s, entry, ctx) {
  s.log = s.log.append({ ...entry, term: s.term });
  save(s, ctx);
  for (const peer of ctx.peers) replicate(s, peer, ctx);
}
function submit(s, request, ctx, isRead = false) {
  if (s.role !== "leader") return ctx.reply(request, { type: "redirect", to: s.leader ?? undefined });
  s.waiting[s.log.length] = request;
  propose(
    s,
    isRead ? {} : { id: `${request.client}/${request.sequence}`, key: request.key, value: request.value },
    ctx,
  );
}
function commitTo(s, index, ctx) {
  for (; s.commit < index; s.commit++) {
    const entry = s.log.at(s.commit),
      request = s.waiting[s.commit];
    if (entry.id && !s.done.has(entry.id)) {
      s.done = s.done.set(entry.id, true);
      s.values[entry.key] = entry.value;
    }
    if (request) ctx.reply(request, entry.id ? { type: "ok" } : { type: "ok", value: s.values[request.key] ?? null });
    delete s.waiting[s.commit];
  }
}

export default defineProtocol<any, any, string>({
  name: "copycat-empty-append",
  model: "kv",
  durable: ["term", "votedFor", "log"],
  boot: () => ({
    term: 0,
    votedFor: null,
    log: Log.of(),
    role: "follower",
    leader: null,
    votes: [],
    commit: 0,
    values: {},
    done: SortedMap.of(),
    next: {},
    match: {},
    waiting: {},
    unanswered: {},
  }),
  onStart(s, ctx) {
    resetElection(ctx);
  },
  onTimer: {
    election: (s, ctx) => (s.role === "leader" ? resetElection(ctx) : campaign(s, ctx)),
    heartbeat(s, ctx) {
      if (s.role !== "leader") return;
      for (const peer of ctx.peers) {
        s.unanswered[peer] = Math.min(2, (s.unanswered[peer] ?? 0) + 1);
        replicate(s, peer, ctx);
      }
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
  },
  onMessage: {
    Vote(s, m, from, ctx) {
      if (m.term > s.term) follow(s, m.term, ctx);
      const mine = termAt(s, s.log.length);
      if (
        m.term < s.term ||
        (s.votedFor ?? from) !== from ||
        m.lastTerm < mine ||
        (m.lastTerm === mine && m.last < s.log.length)
      ) {
        return;
      }
      s.votedFor = from;
      save(s, ctx);
      resetElection(ctx);
      ctx.send(from, { type: "Voted", term: s.term });
    },
    Voted(s, m, from, ctx) {
      if (s.role !== "candidate" || m.term !== s.term || s.votes.includes(from)) return;
      s.votes = [...s.votes, from];
      if (s.votes.length < quorum(ctx)) return;
      s.role = "leader";
      s.leader = ctx.self;
      ctx.emit("election.won", { term: s.term });
      for (const peer of ctx.peers) {
        s.next[peer] = s.log.length;
        s.match[peer] = 0;
      }
      s.unanswered = {};
      propose(s, {}, ctx);
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
    Append(s, m, from, ctx) {
      if (m.term < s.term) return ctx.send(from, { type: "Appended", term: s.term, stale: true });
      if (m.term > s.term || s.role !== "follower") follow(s, m.term, ctx);
      s.leader = from;
      resetElection(ctx);
      const ok = m.prev <= s.log.length && termAt(s, m.prev) === m.prevTerm;
      if (ok) {
        m.entries.forEach((entry, i) => {
          if (s.log.at(m.prev + i)?.term !== entry.term) s.log = s.log.truncate(m.prev + i).append(entry);
        });
        if (m.entries.length > 0) save(s, ctx);
        commitTo(s, Math.min(m.commit, FIXED ? m.prev + m.entries.length : s.log.length), ctx);
      }
      ctx.send(from, {
        type: "Appended",
        term: s.term,
        ok,
        index: ok ? m.prev + m.entries.length : Math.min(m.prev - 1, s.log.length),
      });
    },
    Appended(s, m, from, ctx) {
      if (m.term > s.term) return follow(s, m.term, ctx);
      if (m.stale || m.term < s.term || s.role !== "leader") return;
      s.unanswered[from] = 0;
      if (!m.ok) {
        if (m.index < s.next[from]) {
          s.next[from] = Math.max(m.index, s.match[from]);
          replicate(s, from, ctx);
        }
        return;
      }
      s.match[from] = Math.max(s.match[from], m.index);
      s.next[from] = Math.max(s.next[from], m.index);
      const index = ctx.peers.map((peer) => s.match[peer]).sort((a, b) => b - a)[quorum(ctx) - 2];
      if (termAt(s, index) === s.term) commitTo(s, index, ctx);
    },
  },
  onRequest: {
    write: (s, request, ctx) => submit(s, request, ctx),
    read: (s, request, ctx) => submit(s, request, ctx, true),
  },
  promises: { linearizable: true },
  invariants: [
    defineInvariant<any>("committed entries agree", (node, { up }) =>
      up.every((other) => {
        const index = Math.min(node.commit, other.commit);
        return index === 0 || node.log[index - 1]?.term === other.log[index - 1]?.term;
      }),
    ),
  ],
  swarm: { nodes: [3, 3, 5] },
});
