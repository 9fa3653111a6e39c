// One pod of a StatefulSet in a Kubernetes cluster with two API servers. n1 is etcd with the controller and scheduler,
// n2 and n3 are API servers with watch caches, and n4 and n5 are kubelets. A rolling update marks the pod for deletion.
// Its kubelet stops it and deletes the object, and only then is a successor created. A kubelet lists when it starts,
// and then watches from that version, through a load balancer. A kubelet's crash also stops its containers.
//
// https://github.com/kubernetes/kubernetes/issues/59848
// https://github.com/kubernetes/kubernetes/pull/83520
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId } from "splitbrain";

const FIXED = false;

const SYNC_INTERVAL = [ms(200), ms(300)] as const;
const ROLLOUT_INTERVAL = [ms(2_000), ms(4_000)] as const;

interface Pod {
  resourceVersion: number;
  uid: number;
  node: NodeId;
  isDeleting: boolean;
}
interface State {
  /** The object in etcd, in a watch cache, or in a kubelet's reflector. */
  pod: Pod | null;
  /** On a kubelet: identifies its connections, so that it takes no response meant for an earlier process. */
  boots: number;
  runningUid: number | null;
}
type Message =
  | { type: "List"; boots: number; resourceVersion: "0" | "" }
  | { type: "QuorumRead"; boots: number; kubelet: NodeId }
  | { type: "QuorumResult"; boots: number; kubelet: NodeId; pod: Pod }
  | { type: "ListResult"; boots: number; pod: Pod }
  | { type: "Watch"; after: number }
  | { type: "Event"; pod: Pod }
  | { type: "Delete"; uid: number };
type Timer = "sync" | "rollout";
type Context = Ctx<Message, Timer>;

const etcd = (ctx: Context) => ctx.nodes[0]!;
const apiServers = (ctx: Context) => ctx.nodes.slice(1, 3);
const kubelets = (ctx: Context) => ctx.nodes.slice(3);
const isKubelet = (ctx: Context) => kubelets(ctx).includes(ctx.self);

function store(state: State, pod: Omit<Pod, "resourceVersion">, ctx: Context): void {
  state.pod = { ...pod, resourceVersion: (state.pod?.resourceVersion ?? 0) + 1 };
  ctx.persist();
  for (const server of apiServers(ctx)) ctx.send(server, { type: "Event", pod: state.pod });
}

function observe(state: State, pod: Pod, ctx: Context): void {
  if (state.pod !== null && pod.resourceVersion <= state.pod.resourceVersion) return;
  state.pod = pod;
  if (isKubelet(ctx)) state.runningUid = pod.node === ctx.self && !pod.isDeleting ? pod.uid : null;
}

function syncKubelet({ pod, boots }: State, ctx: Context): void {
  const server = ctx.pick(apiServers(ctx));
  if (pod === null) return ctx.send(server, { type: "List", boots, resourceVersion: FIXED ? "" : "0" });
  if (pod.node === ctx.self && pod.isDeleting) ctx.send(server, { type: "Delete", uid: pod.uid });
  ctx.send(server, { type: "Watch", after: pod.resourceVersion });
}

const podSafety = defineInvariant<State>("at most one node runs the pod", (_, { up }) => {
  return up.filter((node) => node.runningUid !== null).length <= 1;
});

export default defineProtocol<State, Message, Timer>({
  name: "kubernetes-reflector",
  boot: () => ({ pod: null, boots: 0, runningUid: null }),
  durable: ["pod", "boots"], // Only etcd persists while it has a pod.
  onStart(state, ctx) {
    if (ctx.self === etcd(ctx)) {
      if (state.pod === null) store(state, { uid: 1, node: kubelets(ctx)[0]!, isDeleting: false }, ctx);
      return ctx.setTimer("rollout", ROLLOUT_INTERVAL);
    }
    state.boots += 1;
    ctx.persist();
    ctx.setTimer("sync", SYNC_INTERVAL);
  },
  onTimer: {
    rollout(state, ctx) {
      if (state.pod?.isDeleting === false) store(state, { ...state.pod, isDeleting: true }, ctx);
      ctx.setTimer("rollout", ROLLOUT_INTERVAL);
    },
    sync(state, ctx) {
      if (isKubelet(ctx)) syncKubelet(state, ctx);
      else ctx.send(etcd(ctx), { type: "Watch", after: state.pod?.resourceVersion ?? 0 });
      ctx.setTimer("sync", SYNC_INTERVAL);
    },
  },
  onMessage: {
    List({ pod }, { boots, resourceVersion }, from, ctx) {
      if (resourceVersion === "") ctx.send(etcd(ctx), { type: "QuorumRead", boots, kubelet: from });
      else if (pod !== null) ctx.send(from, { type: "ListResult", boots, pod });
    },
    QuorumRead({ pod }, { boots, kubelet }, from, ctx) {
      if (pod !== null) ctx.send(from, { type: "QuorumResult", boots, kubelet, pod });
    },
    QuorumResult: (_, { boots, kubelet, pod }, __, ctx) => ctx.send(kubelet, { type: "ListResult", boots, pod }),
    ListResult(state, { boots, pod }, _, ctx) {
      if (boots === state.boots) observe(state, pod, ctx);
    },
    Watch({ pod }, { after }, from, ctx) {
      if (pod !== null && pod.resourceVersion > after) ctx.send(from, { type: "Event", pod });
    },
    Event(state, { pod }, _, ctx) {
      if (state.pod !== null || !isKubelet(ctx)) observe(state, pod, ctx);
    },
    Delete(state, { uid }, _, ctx) {
      if (ctx.self !== etcd(ctx)) return ctx.send(etcd(ctx), { type: "Delete", uid });
      if (state.pod?.uid !== uid) return;
      store(state, { uid: uid + 1, node: kubelets(ctx)[uid % 2]!, isDeleting: false }, ctx); // On the other node.
    },
  },
  onRequest: {},
  invariants: [podSafety],
  swarm: { nodes: [5], without: ["diskLoss"], asynchronous: true },
});
