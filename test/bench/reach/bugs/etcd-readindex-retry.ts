// etcd, https://github.com/etcd-io/etcd/issues/20418. A ReadIndex retry reuses its context, so a late heartbeat response
// to the first attempt confirms the retry and every read queued before it. The fix: the leader generates the contexts.
import { defineInvariant, defineProtocol, Log, ms, SortedMap } from "splitbrain";
const FIXED = false;
const ELECTION = ms(1000),
  HEARTBEAT = ms(100),
  RETRY = ms(500);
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
  s.queue = [];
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
    context: s.queue.at(-1)?.context ?? null,
  });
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
  serve(s, ctx);
}
function ask(s, ctx) {
  if (s.leader) ctx.send(s.leader, { type: "ReadIndex", id: s.batch.id });
  ctx.setTimer("retry", RETRY);
}
function serve(s, ctx) {
  if (s.batch && s.batch.index !== null && s.batch.index <= s.commit) {
    for (const request of s.batch.reads) ctx.reply(request, { type: "ok", value: s.values[request.key] ?? null });
    s.batch = null;
    ctx.cancelTimer("retry");
  }
  if (!s.batch && s.reads.length > 0) {
    s.batch = { id: `${ctx.self}/${s.boots}/${++s.batches}`, index: null, reads: s.reads };
    s.reads = [];
    ask(s, ctx);
  }
}
function confirm(s, context, from, ctx) {
  const at = s.queue.findIndex((read) => read.context === context);
  if (at < 0 || s.queue[at].acks.includes(from)) return;
  s.queue[at] = { ...s.queue[at], acks: [...s.queue[at].acks, from] };
  if (1 + s.queue[at].acks.length < quorum(ctx)) return;
  for (const { origin, id, index } of s.queue.slice(0, at + 1)) ctx.send(origin, { type: "ReadIndexed", id, index });
  s.queue = s.queue.slice(at + 1);
}
export default defineProtocol<any, any, string>({
  name: "etcd-readindex-retry",
  model: "kv",
  durable: ["term", "votedFor", "log", "boots"],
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
    active: {},
    queue: [],
    tokens: 0,
    boots: 0,
    batches: 0,
    batch: null,
    reads: [],
  }),
  onStart(s, ctx) {
    resetElection(ctx);
    s.boots++;
    save(s, ctx);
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
    checkQuorum(s, ctx) {
      if (s.role !== "leader") return;
      if (1 + Object.keys(s.active).length < quorum(ctx)) return follow(s, s.term, ctx);
      s.active = {};
      ctx.setTimer("checkQuorum", ELECTION);
    },
    retry(s, ctx) {
      if (s.batch?.index === null) ask(s, ctx);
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
      s.active = {};
      ctx.setTimer("checkQuorum", ELECTION);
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
        commitTo(s, Math.min(m.commit, m.prev + m.entries.length), ctx);
      }
      ctx.send(from, {
        type: "Appended",
        term: s.term,
        ok,
        index: ok ? m.prev + m.entries.length : Math.min(m.prev - 1, s.log.length),
        context: m.context,
      });
    },
    Appended(s, m, from, ctx) {
      if (m.term > s.term) return follow(s, m.term, ctx);
      if (m.stale || m.term < s.term || s.role !== "leader") return;
      s.active[from] = true;
      confirm(s, m.context, from, ctx);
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
    ReadIndex(s, { id }, from, ctx) {
      if (!isReady(s)) return;
      if (!s.queue.some((read) => read.id === id)) {
        s.queue = [
          ...s.queue,
          { id, context: FIXED ? `${s.term}/${++s.tokens}` : id, origin: from, index: s.commit, acks: [] },
        ];
      }
      for (const peer of ctx.peers) replicate(s, peer, ctx);
    },
    ReadIndexed(s, { id, index }, from, ctx) {
      if (s.batch?.id === id && s.batch.index === null) {
        s.batch = { ...s.batch, index };
        serve(s, ctx);
      }
    },
  },
  onRequest: {
    write: (s, request, ctx) => submit(s, request, ctx),
    read: (s, request, ctx) => {
      s.reads = [...s.reads, request];
      serve(s, ctx);
    },
  },
  promises: { linearizable: true },
  swarm: { nodes: [3, 3, 5] },
});
