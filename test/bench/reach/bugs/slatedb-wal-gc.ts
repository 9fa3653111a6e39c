// SlateDB's write-ahead log in an object store. The first node is the store, and runs the garbage collector. The other
// two are writers. A writer opens the database by raising the manifest's epoch, putting an empty WAL object (a fence)
// in the next slot, and checking the epoch again. Every put is a put-if-absent, so an older writer fails at that slot.
// A standby opens the database when the other writer falls silent, which stands for the deployment's supervisor.
// A write is represented by its operation number, and the store builds L0 for the writer. Reads are not modelled.
//
// https://github.com/slatedb/slatedb/issues/352
// https://github.com/slatedb/slatedb/issues/1622
// https://github.com/slatedb/slatedb/pull/1672
import { defineProtocol, ms, SortedMap, type Ctx, type Request } from "splitbrain";

const FIXED = false;

const POLL_INTERVAL = ms(1_000);
const FLUSH_INTERVAL = ms(10_000);
const GC_INTERVAL = ms(60_000);
const MIN_AGE = ms(60_000);
const TAKEOVER = [ms(10_000), ms(15_000)] as const;

interface State {
  /** The store. Recovery reads L0, and the WAL objects after `replayAfter`. */
  manifest: { epoch: number; replayAfter: number };
  wal: SortedMap<number, { epoch: number; writes: number[]; createdAt: number }>;
  l0: SortedMap<number, true>;
  /** A writer. `batch` is being put in `slot`, and `queue` waits for the next slot. */
  phase: "closed" | "opening" | "fencing" | "validating" | "open";
  attempt: number;
  epoch: number;
  slot: number;
  batch: Request[];
  queue: Request[];
}
type Message =
  | { type: "Open"; attempt: number }
  | { type: "Opened"; attempt: number; epoch: number; slot: number }
  | { type: "Put"; epoch: number; slot: number; writes: number[] }
  | { type: "PutResult"; epoch: number; slot: number; slotEpoch: number }
  | { type: "Poll"; epoch: number }
  | { type: "Manifest"; epoch: number; latest: number }
  | { type: "Flush"; epoch: number; upTo: number }
  | { type: "Alive" };
type Timer = "poll" | "flush" | "takeover" | "collect";
type Context = Ctx<Message, Timer>;

/** Sends, or repeats, the request that the writer is waiting for. */
function request(state: State, ctx: Context): void {
  const { phase, attempt, epoch, slot, batch } = state;
  const store = ctx.nodes[0]!;
  if (phase === "opening") ctx.send(store, { type: "Open", attempt });
  else if (phase === "validating") ctx.send(store, { type: "Poll", epoch });
  else if (phase === "fencing" || batch.length > 0) {
    ctx.send(store, { type: "Put", epoch, slot, writes: batch.map((write) => write.operation) });
  }
}

function startBatch(state: State, ctx: Context): void {
  if (state.phase !== "open" || state.batch.length > 0) return;
  state.batch = state.queue;
  state.queue = [];
  request(state, ctx);
}

function close(state: State, ctx: Context): void {
  Object.assign(state, { phase: "closed", epoch: 0, batch: [], queue: [] });
  ctx.setTimer("takeover", TAKEOVER);
}

function isRecoverable({ manifest, wal, l0 }: State, write: number): boolean {
  return l0.has(write) || [...wal.from(manifest.replayAfter + 1)].some(([, object]) => object.writes.includes(write));
}

export default defineProtocol<State, Message, Timer>({
  name: "slatedb-wal-gc",
  boot: () => ({
    manifest: { epoch: 0, replayAfter: 0 },
    wal: SortedMap.of(),
    l0: SortedMap.of(),
    phase: "closed",
    attempt: 0,
    epoch: 0,
    slot: 0,
    batch: [],
    queue: [],
  }),
  durable: ["manifest", "wal", "l0", "attempt"],
  onStart(state, ctx) {
    if (ctx.self === ctx.nodes[0]) return ctx.setTimer("collect", GC_INTERVAL);
    ctx.setTimer("takeover", ctx.self === ctx.nodes[1] && state.attempt === 0 ? ms(1) : TAKEOVER);
    ctx.setTimer("poll", POLL_INTERVAL);
    ctx.setTimer("flush", FLUSH_INTERVAL);
  },
  onRequest: {
    write(state, write, ctx) {
      if (state.phase === "closed") return ctx.reply(write, { type: "redirect" });
      state.queue = [...state.queue, write];
      startBatch(state, ctx);
    },
  },
  onTimer: {
    takeover(state, ctx) {
      state.phase = "opening";
      state.attempt += 1;
      ctx.persist();
      request(state, ctx);
    },
    poll(state, ctx) {
      ctx.setTimer("poll", POLL_INTERVAL);
      request(state, ctx);
      if (state.phase !== "open") return;
      ctx.send(ctx.nodes[0]!, { type: "Poll", epoch: state.epoch });
      for (const writer of ctx.peers.slice(1)) ctx.send(writer, { type: "Alive" });
    },
    flush({ phase, epoch, slot }, ctx) {
      if (phase === "open") ctx.send(ctx.nodes[0]!, { type: "Flush", epoch, upTo: slot - 1 });
      ctx.setTimer("flush", FLUSH_INTERVAL);
    },
    collect(state, ctx) {
      for (const [slot, { writes, createdAt }] of state.wal.entries()) {
        if (FIXED && writes.length === 0) continue;
        if (slot < state.manifest.replayAfter && ctx.now - createdAt > MIN_AGE) state.wal = state.wal.delete(slot);
      }
      ctx.persist();
      ctx.setTimer("collect", GC_INTERVAL);
    },
  },
  onMessage: {
    Open(state, { attempt }, from, ctx) {
      state.manifest = { ...state.manifest, epoch: state.manifest.epoch + 1 };
      ctx.persist();
      const slot = Math.max(0, ...state.wal.keys()) + 1;
      ctx.send(from, { type: "Opened", attempt, epoch: state.manifest.epoch, slot });
    },
    Put(state, { epoch, slot, writes }, from, ctx) {
      if (!state.wal.has(slot)) state.wal = state.wal.set(slot, { epoch, writes, createdAt: ctx.now });
      ctx.persist();
      ctx.send(from, { type: "PutResult", epoch, slot, slotEpoch: state.wal.get(slot)!.epoch });
    },
    Poll: (state, { epoch }, from, ctx) => ctx.send(from, { type: "Manifest", epoch, latest: state.manifest.epoch }),
    Flush(state, { epoch, upTo }, _, ctx) {
      if (epoch !== state.manifest.epoch || upTo <= state.manifest.replayAfter) return;
      for (let slot = state.manifest.replayAfter + 1; slot <= upTo; slot++) {
        for (const write of state.wal.get(slot)?.writes ?? []) state.l0 = state.l0.set(write, true);
      }
      state.manifest = { epoch, replayAfter: upTo };
      ctx.persist();
    },
    Opened(state, { attempt, epoch, slot }, _, ctx) {
      if (state.phase !== "opening" || attempt !== state.attempt) return;
      Object.assign(state, { phase: "fencing", epoch, slot });
      request(state, ctx);
    },
    PutResult(state, { epoch, slot, slotEpoch }, _, ctx) {
      if (epoch !== state.epoch || slot !== state.slot) return;
      if (slotEpoch > epoch || (slotEpoch < epoch && state.phase === "open")) return close(state, ctx);
      state.slot += 1;
      if (state.phase === "fencing") {
        if (slotEpoch === epoch) state.phase = "validating";
        return request(state, ctx);
      }
      for (const write of state.batch) ctx.reply(write, { type: "ok" });
      state.batch = [];
      startBatch(state, ctx);
    },
    Manifest(state, { epoch, latest }, _, ctx) {
      if (epoch !== state.epoch) return;
      if (latest > epoch) return close(state, ctx);
      state.phase = "open";
      startBatch(state, ctx);
    },
    Alive(state, _, __, ctx) {
      if (state.phase === "closed") ctx.setTimer("takeover", TAKEOVER);
    },
  },
  invariants: [
    {
      name: "an acknowledged write is durable",
      summary: "Recovery from the object store finds every write that a writer acknowledges.",
      onReply(_, node, { operation }, reply, view) {
        if (reply.type !== "ok" || isRecoverable(view.shown(view.nodes[0]!)!, operation)) return undefined;
        return { message: `${node} acknowledged write ${operation}, which recovery would not find`, nodes: [node] };
      },
    },
  ],
  swarm: { nodes: [3], without: ["diskLoss"] },
});
