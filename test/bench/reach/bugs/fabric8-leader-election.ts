// The leader elector of the fabric8 Kubernetes client, on one Lease object.
// Source: https://github.com/fabric8io/kubernetes-client/issues/7350 (open; the fix follows the maintainer's analysis)
//
// Bug: an elector runs its callbacks for the record that it has read, before its own update succeeds. A new process
// that reads its own name therefore starts to lead on a lease that it has not renewed, and that may have expired.
// Fix: a record with the elector's own name counts only once the update has succeeded.
//
// Simplifications: the first node is the API server, and the others are electors. The renew deadline counts from the
// renewal's timestamp and not from its response, and the application checks it before it acts. A leader that loses
// the lease exits, and restarts at once. The timeouts are the usual 15 s, 10 s and 2 s.
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId } from "splitbrain";

const FIXED = false;

const LEASE_DURATION = ms(15_000);
const RENEW_DEADLINE = ms(10_000);
const RETRY_PERIOD = ms(2_000);
const RETRY_JITTER = ms(400);
const REQUEST_TIMEOUT = ms(10_000);

interface Lease {
  holder: NodeId | null;
  renewTime: number;
  resourceVersion: number;
}
interface State {
  role: "apiserver" | "candidate" | "leader";
  // The API server.
  lease: Lease;
  // An elector.
  starts: number;
  attempts: number;
  /** The attempt that waits for a response, and the response's type. */
  pending: { attempt: string; awaits: "Lease" | "Updated" } | null;
  /** Set while the renew loop runs, which is after the first successful update. */
  renewBy: number | null;
}
type Message =
  | { type: "Get"; attempt: string }
  | { type: "Lease"; attempt: string; lease: Lease }
  | { type: "Update"; attempt: string; lease: Lease }
  | { type: "Updated"; attempt: string; lease: Lease | null };
type Timer = "attempt" | "renewDeadline";
type Context = Ctx<Message, Timer>;

function retryLater(state: State, ctx: Context): void {
  state.pending = null;
  ctx.setTimer("attempt", [RETRY_PERIOD, RETRY_PERIOD + RETRY_JITTER]);
}

function tryAcquireOrRenew(state: State, ctx: Context): void {
  const attempt = `${state.starts}.${++state.attempts}`;
  state.pending = { attempt, awaits: "Lease" };
  ctx.send(ctx.nodes[0]!, { type: "Get", attempt });
  ctx.setTimer("attempt", REQUEST_TIMEOUT + RETRY_PERIOD);
}

function startProcess(state: State, ctx: Context): void {
  state.role = "candidate";
  state.renewBy = null;
  state.starts++;
  ctx.persist();
  ctx.cancelTimer("renewDeadline");
  tryAcquireOrRenew(state, ctx);
}

/** Stands for the callbacks onStartLeading and onStopLeading. */
function observe(state: State, { holder }: Lease, ctx: Context): void {
  state.role = holder === ctx.self ? "leader" : "candidate";
}

const oneLeader = defineInvariant<State>(
  "at most one elector acts as the leader",
  (_, { up, clockOf }) =>
    up.filter((node) => node.role === "leader" && (node.renewBy === null || clockOf(node) < node.renewBy)).length <= 1,
);

export default defineProtocol<State, Message, Timer>({
  name: "fabric8-leader-election",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "apiserver" : "candidate",
    lease: { holder: null, renewTime: 0, resourceVersion: 0 },
    starts: 0,
    attempts: 0,
    pending: null,
    renewBy: null,
  }),
  durable: ["lease", "starts"],
  onStart(state, ctx) {
    if (state.role !== "apiserver") {
      startProcess(state, ctx);
    }
  },
  onMessage: {
    Get: (state, { attempt }, from, ctx) => ctx.send(from, { type: "Lease", attempt, lease: { ...state.lease } }),
    Update(state, { attempt, lease }, from, ctx) {
      if (lease.resourceVersion !== state.lease.resourceVersion) {
        return ctx.send(from, { type: "Updated", attempt, lease: null });
      }
      state.lease = { ...lease, resourceVersion: lease.resourceVersion + 1 };
      ctx.persist();
      ctx.send(from, { type: "Updated", attempt, lease: { ...state.lease } });
    },
    Lease(state, { attempt, lease }, from, ctx) {
      if (attempt !== state.pending?.attempt || state.pending.awaits !== "Lease") {
        return;
      }
      const isOurs = lease.holder === ctx.self;
      if (!FIXED || !isOurs) {
        observe(state, lease, ctx);
      }
      const isFree = lease.holder === null || ctx.now > lease.renewTime + LEASE_DURATION;
      if (!isOurs && !isFree) {
        return retryLater(state, ctx);
      }
      state.pending = { attempt, awaits: "Updated" };
      ctx.send(from, { type: "Update", attempt, lease: { ...lease, holder: ctx.self, renewTime: ctx.now } });
      ctx.setTimer("attempt", REQUEST_TIMEOUT + RETRY_PERIOD);
    },
    Updated(state, { attempt, lease }, _, ctx) {
      if (attempt !== state.pending?.attempt) {
        return;
      }
      retryLater(state, ctx);
      if (lease === null || ctx.now >= lease.renewTime + RENEW_DEADLINE) {
        return;
      }
      observe(state, lease, ctx);
      state.renewBy = lease.renewTime + RENEW_DEADLINE;
      ctx.setTimer("renewDeadline", state.renewBy - ctx.now);
    },
  },
  onTimer: { attempt: tryAcquireOrRenew, renewDeadline: startProcess },
  onRequest: {},
  invariants: [oneLeader],
  swarm: { nodes: [3, 4], assumes: { clockError: "500ms" } },
});
