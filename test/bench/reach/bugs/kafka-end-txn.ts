// Kafka's transactional producer and transaction coordinator.
// Source and fix: https://cwiki.apache.org/confluence/display/KAFKA/KIP-890%3A+Transactions+Server-Side+Defense
// See also https://jepsen.io/analyses/bufstream-0.1.0
//
// Bug: EndTxn names only the producer and its epoch, so a delayed one ends whichever transaction is open when it
// arrives. Fix: every commit and abort raises the epoch.
//
// Simplifications: the first node is one durable broker that is both the coordinator and the partition's leader, so
// markers are written at once. Every other node is a producer with its own transactional id. A transaction has two
// records, and the first one opens it, without AddPartitionsToTxn. The client's operation says whether the application
// commits or aborts. A fenced producer starts again. The timeouts are Kafka's defaults.
import { defineInvariant, defineProtocol, ms, type Ctx, type Request } from "splitbrain";

const FIXED = false;

const REQUEST_TIMEOUT = ms(30_000);
const TRANSACTION_TIMEOUT = ms(60_000);
const RECORDS_PER_TRANSACTION = 2;

/** The application's data, which the broker does not interpret. */
interface Payload {
  transaction: string;
  isToCommit: boolean;
}
interface ProducerEntry {
  epoch: number;
  nextSequence: number;
  open: Payload[];
  lastEnd: { epoch: number; commit: boolean } | null;
}
type Call =
  | { type: "InitProducerId"; correlation: string }
  | { type: "Produce"; correlation: string; epoch: number; sequence: number; payload: Payload }
  | { type: "EndTxn"; correlation: string; epoch: number; commit: boolean };
type Message = Call | { type: "Response"; correlation: string; epoch: number | null };
interface State {
  role: "broker" | "producer";
  // The broker.
  producers: Record<string, ProducerEntry>;
  /** What a read_committed consumer sees, by the application's transaction. */
  visible: Record<string, { records: number; isToCommit: boolean }>;
  // A producer.
  starts: number;
  calls: number;
  epoch: number | null;
  sequence: number;
  inFlight: Call | null;
  current: { request: Request; payload: Payload; produced: number } | null;
  lastCommitted: string | null;
}
type Timer = "requestTimeout" | "transactionTimeout";
type Context = Ctx<Message, Timer>;

function fence(state: State, ctx: Context, producer: string): void {
  state.producers[producer] = {
    epoch: (state.producers[producer]?.epoch ?? 0) + 1,
    nextSequence: 0,
    open: [],
    lastEnd: null,
  };
  ctx.cancelTimer("transactionTimeout", producer);
  ctx.persist();
}

function endTransaction(state: State, producer: string, commit: boolean, ctx: Context): void {
  const { epoch, nextSequence, open } = state.producers[producer]!;
  for (const { transaction, isToCommit } of commit ? open : []) {
    state.visible[transaction] = { records: (state.visible[transaction]?.records ?? 0) + 1, isToCommit };
  }
  const next = FIXED ? { epoch: epoch + 1, nextSequence: 0 } : { epoch, nextSequence };
  state.producers[producer] = { ...next, open: [], lastEnd: { epoch, commit } };
  ctx.cancelTimer("transactionTimeout", producer);
  ctx.persist();
}

function sendInFlight(state: State, ctx: Context): void {
  ctx.send(ctx.nodes[0]!, { ...state.inFlight! });
  ctx.setTimer("requestTimeout", REQUEST_TIMEOUT);
}

function sendNextCall(state: State, ctx: Context): void {
  const { epoch, sequence, current } = state;
  const correlation = `${state.starts}.${++state.calls}`;
  if (epoch === null) {
    state.inFlight = { type: "InitProducerId", correlation };
  } else if (current === null) {
    return;
  } else if (current.produced < RECORDS_PER_TRANSACTION) {
    state.inFlight = { type: "Produce", correlation, epoch, sequence, payload: current.payload };
  } else {
    state.inFlight = { type: "EndTxn", correlation, epoch, commit: current.payload.isToCommit };
  }
  sendInFlight(state, ctx);
}

function begin(state: State, request: Request, isToCommit: boolean, ctx: Context): void {
  if (state.role === "broker") {
    return ctx.reply(request, { type: "redirect" });
  }
  if (state.inFlight !== null) {
    return ctx.reply(request, { type: "redirect" });
  }
  const payload = { transaction: `${ctx.self}/${state.starts}.${state.calls}`, isToCommit };
  state.current = { request, payload, produced: 0 };
  sendNextCall(state, ctx);
}

const atomic = defineInvariant<State>("consumers see only whole, committed transactions", ({ visible }) =>
  Object.values(visible).every(({ records, isToCommit }) => isToCommit && records === RECORDS_PER_TRANSACTION),
);
const durable = defineInvariant<State>(
  "an acknowledged commit is visible",
  ({ lastCommitted }, { all: states }) =>
    lastCommitted === null || states.some(({ visible }) => lastCommitted in visible),
);

export default defineProtocol<State, Message, Timer>({
  name: "kafka-end-txn",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "broker" : "producer",
    producers: {},
    visible: {},
    starts: 0,
    calls: 0,
    epoch: null,
    sequence: 0,
    inFlight: null,
    current: null,
    lastCommitted: null,
  }),
  durable: ["producers", "visible", "starts"],
  onStart(state, ctx) {
    if (state.role === "broker") {
      for (const [producer, { open }] of Object.entries(state.producers)) {
        if (open.length > 0) {
          ctx.setTimer("transactionTimeout", TRANSACTION_TIMEOUT, producer);
        }
      }
      return;
    }
    state.starts++;
    ctx.persist();
    sendNextCall(state, ctx);
  },
  onMessage: {
    InitProducerId(state, { correlation }, from, ctx) {
      fence(state, ctx, from);
      ctx.send(from, { type: "Response", correlation, epoch: state.producers[from]!.epoch });
    },
    Produce(state, { correlation, epoch, sequence, payload }, from, ctx) {
      const entry = state.producers[from]!;
      if (epoch !== entry.epoch || sequence > entry.nextSequence) {
        return ctx.send(from, { type: "Response", correlation, epoch: null });
      }
      if (sequence === entry.nextSequence) {
        if (entry.open.length === 0) {
          ctx.setTimer("transactionTimeout", TRANSACTION_TIMEOUT, from);
        }
        state.producers[from] = { ...entry, nextSequence: sequence + 1, open: [...entry.open, payload] };
        ctx.persist();
      }
      ctx.send(from, { type: "Response", correlation, epoch });
    },
    EndTxn(state, { correlation, epoch, commit }, from, ctx) {
      const entry = state.producers[from]!;
      if (epoch === entry.epoch && entry.open.length > 0) {
        endTransaction(state, from, commit, ctx);
      }
      const { lastEnd, epoch: nextEpoch } = state.producers[from]!;
      const hasEnded = lastEnd?.epoch === epoch && lastEnd.commit === commit;
      ctx.send(from, { type: "Response", correlation, epoch: hasEnded ? nextEpoch : null });
    },
    Response(state, { correlation, epoch }, _, ctx) {
      const { inFlight, current } = state;
      if (correlation !== inFlight?.correlation) {
        return;
      }
      state.inFlight = null;
      ctx.cancelTimer("requestTimeout");
      if (epoch !== state.epoch) {
        state.sequence = 0;
      }
      state.epoch = epoch;
      if (current !== null && epoch === null) {
        // The outcome is unknown to a fenced producer, so the client gets no reply.
        state.current = null;
      } else if (current !== null && inFlight.type === "Produce") {
        state.sequence++;
        state.current = { ...current, produced: current.produced + 1 };
      } else if (current !== null) {
        if (current.payload.isToCommit) {
          state.lastCommitted = current.payload.transaction;
        }
        state.current = null;
        ctx.reply(current.request, { type: "ok" });
      }
      sendNextCall(state, ctx);
    },
  },
  onTimer: { requestTimeout: sendInFlight, transactionTimeout: fence },
  onRequest: {
    commit: (state, request, ctx) => begin(state, request, true, ctx),
    abort: (state, request, ctx) => begin(state, request, false, ctx),
  },
  invariants: [atomic, durable],
  swarm: { nodes: [2, 3], asynchronous: true },
});
