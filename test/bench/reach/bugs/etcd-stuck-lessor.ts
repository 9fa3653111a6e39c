// etcd, https://github.com/etcd-io/etcd/issues/15247. The Ready loop demotes the lessor, and is stuck in fdatasync. The old
// leader's lessor expires every lease and forwards the revocations to the new leader. The fix checks Raft's role first.
import { defineInvariant, defineProtocol, Log, ms, SortedMap } from "splitbrain";
const FIXED = false;
const ELECTION = ms(1000),
  HEARTBEAT = ms(100),
  TTL = ms(10_000),
  SCAN = ms(500);
const quorum = (ctx) => Math.floor(ctx.nodes.length / 2) + 1;
const termAt = (s, index) => (index === 0 ? 0 : s.log.at(index - 1).term);
const isReady = (s) => s.role === "leader" && termAt(s, s.commit) === s.term;
const resetElection = (ctx) => ctx.setTimer("election", [ELECTION, 2 * ELECTION]);
function save(s, ctx) {
  ctx.persist();
  ctx.disk.sync(++s.syncs);
  s.isSyncing = true;
}
function follow(s, term, ctx) {
  if (term > s.term) {
    s.term = term;
    s.votedFor = null;
  }
  s.role = "follower";
  s.leader = null;
  s.waiting = {};
  s.renewedAt = {};
  if (s.expiry && s.isSyncing) s.demoteAfter ??= s.syncs;
  else s.expiry = null;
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
    if (entry.grant) {
      s.leases[entry.grant] = true;
      if (s.expiry) s.expiry[entry.grant] = ctx.now + TTL;
    }
    if (entry.revoke) {
      delete s.leases[entry.revoke];
      if (s.expiry) delete s.expiry[entry.revoke];
    }
  }
  if (isReady(s) && !s.expiry) {
    s.expiry = Object.fromEntries(Object.keys(s.leases).map((id) => [id, ctx.now + TTL + ELECTION]));
  }
}

export default defineProtocol<any, any, string>({
  name: "etcd-stuck-lessor",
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
    active: {},
    leases: {},
    expiry: null,
    renewedAt: {},
    syncs: 0,
    isSyncing: false,
    demoteAfter: null,
  }),
  onStart(s, ctx) {
    resetElection(ctx);
    ctx.setTimer("scan", SCAN);
    ctx.setTimer("keepAlive", [ms(1), TTL / 4]);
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
    keepAlive(s, ctx) {
      if (s.leader) ctx.send(s.leader, { type: "KeepAlive" });
      ctx.setTimer("keepAlive", Math.floor(TTL / 3));
    },
    scan(s, ctx) {
      ctx.setTimer("scan", SCAN);
      if (!s.expiry || (FIXED && s.role !== "leader")) return;
      for (const id of Object.keys(s.expiry).filter((id) => s.expiry[id] <= ctx.now)) {
        delete s.expiry[id];
        if (s.role === "leader") propose(s, { revoke: id }, ctx);
        else if (s.leader) ctx.send(s.leader, { type: "Revoke", id });
      }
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
      s.expiry = null;
      s.demoteAfter = null;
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
      });
    },
    Appended(s, m, from, ctx) {
      if (m.term > s.term) return follow(s, m.term, ctx);
      if (m.stale || m.term < s.term || s.role !== "leader") return;
      s.active[from] = true;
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
    Revoke(s, { id }, from, ctx) {
      if (s.role === "leader") propose(s, { revoke: id }, ctx);
    },
    KeepAlive(s, m, from, ctx) {
      if (!isReady(s)) return;
      if (!s.leases[from]) propose(s, { grant: from }, ctx);
      else if (s.expiry[from] > ctx.now) {
        s.expiry[from] = ctx.now + TTL;
        s.renewedAt[from] = ctx.now;
      }
    },
  },
  onRequest: {
    write: (s, request, ctx) => submit(s, request, ctx),
    read: (s, request, ctx) => submit(s, request, ctx, true),
  },
  promises: { linearizable: true },
  onSynced(s, token) {
    if (token === s.syncs) s.isSyncing = false;
    if (s.demoteAfter !== null && token >= s.demoteAfter) {
      s.expiry = null;
      s.demoteAfter = null;
    }
  },
  invariants: [
    defineInvariant<any>("a lease lasts for its TTL after the leader renews it", (node, { clockOf }) =>
      Object.keys(node.renewedAt).every((id) => id in node.leases || clockOf(node) >= node.renewedAt[id] + TTL),
    ),
  ],
  swarm: { nodes: [3, 3, 5], without: ["skew"] }, // the lessor uses a monotonic clock
});
