// raft-rs and TiKV, https://github.com/tikv/raft-rs/issues/234. A leader aborts a transfer after an election timeout and
// resumes lease reads, but its TimeoutNow may still arrive and bypass the lease. The fix starts a new election on abort.
import { defineInvariant, defineProtocol, Log, ms, SortedMap } from "splitbrain";
const FIXED = false;
const ELECTION = ms(10_000),
  HEARTBEAT = ms(2000),
  LEASE = ms(9000);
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
  s.transferee = null;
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
    entries = s.log.slice(prev, Math.min(s.log.length, prev + 64));
  ctx.send(peer, {
    type: "Append",
    term: s.term,
    prev,
    prevTerm: termAt(s, prev),
    entries,
    commit: s.commit,
    sentAt: ctx.now,
  });
}
function propose(s, entry, ctx) {
  s.log = s.log.append({ ...entry, term: s.term });
  save(s, ctx);
  for (const peer of ctx.peers) replicate(s, peer, ctx);
}
function submit(s, request, ctx, isRead = false) {
  if (s.role !== "leader") return ctx.reply(request, { type: "redirect", to: s.leader ?? undefined });
  if (s.transferee !== null) return ctx.reply(request, { type: "fail", error: "transferring", attemptOnly: true });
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
const confirmedWithin = (s, span, ctx) =>
  1 + Object.values(s.ackedAt).filter((at: any) => ctx.now < at + span).length >= quorum(ctx);
function onRead(s, request, ctx) {
  if (isReady(s) && s.transferee === null && confirmedWithin(s, LEASE, ctx)) {
    ctx.reply(request, { type: "ok", value: s.values[request.key] ?? null });
  } else submit(s, request, ctx, true);
}
function handOver(s, ctx) {
  if (s.transferee === null || s.told || s.match[s.transferee] < s.log.length) return;
  s.told = true;
  ctx.send(s.transferee, { type: "TimeoutNow", term: s.term });
}
export default defineProtocol<any, any, string>({
  name: "raftrs-late-transfer",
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
    heardAt: 0,
    ackedAt: {},
    transferee: null,
    told: false,
  }),
  onStart(s, ctx) {
    resetElection(ctx);
    s.heardAt = ctx.now;
  },
  onTimer: {
    election: (s, ctx) => (s.role === "leader" ? resetElection(ctx) : campaign(s, ctx)),
    heartbeat(s, ctx) {
      if (s.role !== "leader") return;
      for (const peer of ctx.peers) {
        replicate(s, peer, ctx);
      }
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
    stepDown(s, ctx) {
      if (s.role !== "leader") return;
      if (confirmedWithin(s, ELECTION, ctx)) ctx.setTimer("stepDown", ELECTION);
      else follow(s, s.term, ctx);
    },
    abortTransfer(s, ctx) {
      if (s.transferee === null) return;
      if (FIXED) campaign(s, ctx, true);
      else {
        s.transferee = null;
        s.ackedAt = {};
        ctx.setTimer("stepDown", ELECTION);
      }
    },
  },
  onMessage: {
    Vote(s, m, from, ctx) {
      if (!m.force && (s.role === "leader" || ctx.now < s.heardAt + ELECTION)) return;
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
      s.ackedAt = {};
      ctx.setTimer("stepDown", ELECTION);
      propose(s, {}, ctx);
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
    Append(s, m, from, ctx) {
      if (m.term < s.term) return ctx.send(from, { type: "Appended", term: s.term, stale: true });
      if (m.term > s.term || s.role !== "follower") follow(s, m.term, ctx);
      s.leader = from;
      resetElection(ctx);
      s.heardAt = ctx.now;
      const ok = m.prev <= s.log.length && termAt(s, m.prev) === m.prevTerm;
      if (ok) {
        m.entries.forEach((entry, i) => {
          if (s.log.at(m.prev + i)?.term !== entry.term) s.log = s.log.truncate(m.prev + i).append(entry);
        });
        if (m.entries.length > 0) save(s, ctx);
        commitTo(s, Math.min(m.commit, m.prev + m.entries.length), ctx);
      }
      ctx.send(from, {
        type: "Appended",
        term: s.term,
        ok,
        index: ok ? m.prev + m.entries.length : Math.min(m.prev - 1, s.log.length),
        sentAt: m.sentAt,
      });
    },
    Appended(s, m, from, ctx) {
      if (m.term > s.term) return follow(s, m.term, ctx);
      if (m.stale || m.term < s.term || s.role !== "leader") return;
      s.ackedAt[from] = Math.max(s.ackedAt[from] ?? m.sentAt, m.sentAt);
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
      handOver(s, ctx);
    },
    TimeoutNow(s, m, from, ctx) {
      if (m.term === s.term && s.role === "follower") campaign(s, ctx, true);
    },
  },
  onRequest: { write: (s, request, ctx) => submit(s, request, ctx), read: onRead },
  promises: { linearizable: true },
  commands: { transfer: { type: "node" } },
  onCommand: {
    transfer(s, request, ctx) {
      if (s.role !== "leader") return ctx.reply(request, { type: "redirect", to: s.leader ?? undefined });
      if (s.transferee === null && ctx.peers.includes(request.value)) {
        s.transferee = request.value;
        s.told = false;
        ctx.setTimer("abortTransfer", ELECTION);
        handOver(s, ctx);
      }
      ctx.reply(request, { type: "ok" });
    },
  },
  swarm: { nodes: [3, 3, 5], actions: {}, assumes: { clockError: "200ms" } },
});
