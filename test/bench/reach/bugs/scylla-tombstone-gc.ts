// ScyllaDB's replicas with last-write-wins cells, hinted handoff, a memtable, and tombstones that expire.
// Source: https://github.com/scylladb/scylladb/issues/1745; the fix is described in pull request 17835 there.
//
// Bug: compaction purges a tombstone after gc_grace_seconds without looking at the memtable, which can hold an older
// write that the tombstone covers. Fix: keep tombstones that are not older than everything in the memtable.
//
// Simplifications: every node is a replica. Writes use QUORUM and reads ONE; there is no repair. All SSTables are one
// map, which is compacted once a day (tombstone_compaction_interval). The memtable is durable, which stands for the
// commit log. It is flushed after a number of mutations, and at a restart. A hint is stored with every write, and
// removed by the replica's acknowledgement.
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

const FIXED = false;

const DAY = ms(86_400_000);
const GC_GRACE = 10 * DAY;
const COMPACTION_INTERVAL = DAY;
const HINT_REPLAY_INTERVAL = ms(10_000);

/** A cell whose value is null is a tombstone. */
interface Cell {
  timestamp: number;
  value: Value;
}
interface Hint {
  key: string;
  cell: Cell;
  missing: NodeId[];
}
interface State {
  memtable: Record<string, Cell>;
  mutationsSinceFlush: number;
  sstables: Record<string, Cell>;
  lastMutation: number;
  hints: Record<string, Hint>;
  isReplayScheduled: boolean;
  waiting: Record<string, Request>;
}
type Message = { type: "Mutation"; id: string; key: string; cell: Cell } | { type: "Applied"; id: string };
type Timer = "replayHints" | "compact";
interface Options {
  memtableSize: number;
}
type Context = Ctx<Message, Timer, Options>;

function newer(a: Cell | undefined, b: Cell | undefined): Cell | undefined {
  if (a === undefined || b === undefined) {
    return a ?? b;
  }
  if (a.timestamp !== b.timestamp) {
    return a.timestamp > b.timestamp ? a : b;
  }
  if (a.value === null || b.value === null) {
    return a.value === null ? a : b;
  }
  return JSON.stringify(a.value) > JSON.stringify(b.value) ? a : b;
}

function cellOf(state: Pick<State, "memtable" | "sstables">, key: string): Cell | undefined {
  return newer(state.memtable[key], state.sstables[key]);
}

function flush(state: State): void {
  for (const key of Object.keys(state.memtable)) {
    state.sstables[key] = cellOf(state, key)!;
  }
  state.memtable = {};
  state.mutationsSinceFlush = 0;
}

function apply(state: State, key: string, cell: Cell, ctx: Context): void {
  state.memtable[key] = newer(state.memtable[key], cell)!;
  if (++state.mutationsSinceFlush >= ctx.options.memtableSize) {
    flush(state);
  }
  ctx.persist();
}

function scheduleReplay(state: State, ctx: Context): void {
  if (state.isReplayScheduled || Object.keys(state.hints).length === 0) {
    return;
  }
  state.isReplayScheduled = true;
  ctx.setTimer("replayHints", HINT_REPLAY_INTERVAL);
}

function coordinate(state: State, request: Request, value: Value, ctx: Context): void {
  const { key } = request;
  const id = `m${++state.lastMutation}`;
  const cell = { timestamp: ctx.now, value };
  state.hints[id] = { key, cell, missing: [...ctx.peers] };
  state.waiting[id] = request;
  apply(state, key, cell, ctx);
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "Mutation", id, key, cell });
  }
  scheduleReplay(state, ctx);
}

function onCompact(state: State, ctx: Context): void {
  const oldestInMemtable = Math.min(...Object.values(state.memtable).map(({ timestamp }) => timestamp));
  for (const [key, { timestamp, value }] of Object.entries(state.sstables)) {
    if (value !== null || ctx.now < timestamp + GC_GRACE) {
      continue;
    }
    if (FIXED && timestamp >= oldestInMemtable) {
      continue;
    }
    delete state.sstables[key];
  }
  ctx.persist();
  ctx.setTimer("compact", COMPACTION_INTERVAL);
}

const staysDeleted = defineInvariant<State>(
  "deleted data does not return",
  (node, { before, restarted }) =>
    restarted ||
    [...Object.keys(before.memtable), ...Object.keys(before.sstables)].every((key) => {
      const earlier = cellOf(before, key)!;
      const current = cellOf(node, key);
      return (
        earlier.value !== null ||
        current === undefined ||
        current.value === null ||
        current.timestamp > earlier.timestamp
      );
    }),
);

export default defineProtocol<State, Message, Timer, Options>({
  name: "scylla-tombstone-gc",
  model: "kv",
  options: {
    memtableSize: { type: "integer", min: 1, default: 16, summary: "The number of mutations that fills the memtable." },
  },
  boot: () => ({
    memtable: {},
    mutationsSinceFlush: 0,
    sstables: {},
    lastMutation: 0,
    hints: {},
    isReplayScheduled: false,
    waiting: {},
  }),
  durable: ["memtable", "sstables", "lastMutation", "hints"],
  onStart(state, ctx) {
    flush(state);
    ctx.persist();
    scheduleReplay(state, ctx);
    ctx.setTimer("compact", COMPACTION_INTERVAL);
  },
  onMessage: {
    Mutation(state, { id, key, cell }, from, ctx) {
      apply(state, key, cell, ctx);
      ctx.send(from, { type: "Applied", id });
    },
    Applied(state, { id }, from, ctx) {
      const hint = state.hints[id];
      if (hint === undefined) {
        return;
      }
      const missing = hint.missing.filter((node) => node !== from);
      if (missing.length === 0) {
        delete state.hints[id];
      } else {
        state.hints[id] = { ...hint, missing };
      }
      ctx.persist();
      const request = state.waiting[id];
      if (request === undefined || missing.length >= ctx.nodes.length / 2) {
        return;
      }
      delete state.waiting[id];
      ctx.reply(request, { type: "ok" });
    },
  },
  onTimer: {
    replayHints(state, ctx) {
      state.isReplayScheduled = false;
      for (const [id, { key, cell, missing }] of Object.entries(state.hints)) {
        if (ctx.now >= cell.timestamp + GC_GRACE) {
          delete state.hints[id];
        } else {
          for (const node of missing) ctx.send(node, { type: "Mutation", id, key, cell });
        }
      }
      ctx.persist();
      scheduleReplay(state, ctx);
    },
    compact: onCompact,
  },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: cellOf(state, request.key)?.value ?? null }),
    write: (state, request, ctx) => coordinate(state, request, request.value, ctx),
    delete: (state, request, ctx) => coordinate(state, request, null, ctx),
  },
  invariants: [staysDeleted],
  // Without repair, a replica may be away for at most the hint window, max_hint_window_in_ms.
  swarm: { nodes: [3], assumes: { clockError: "500ms", outage: "3h" } },
});
