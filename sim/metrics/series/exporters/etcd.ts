/**
 * The metrics of an etcd member, for Raft. Gauges come from the state that each node shows, and the rest from the
 * trace's requests, syncs and messages. Of the storage metrics, only the WAL's fsync time is modelled.
 *
 * The scraper calls `event` and `change` during the run, and `collect` before each scrape. Endpoints are numbered
 * with the members first, so a higher number is a client.
 */
import type { Change, TraceEvent } from "../../../trace/event.ts";
import { gauge, counter, histogram, replyType, type Collector, type Exporter, type Member } from "./exporter.ts";

/** The fields of a node's latest `inspect` result that the gauges use. */
interface Shown {
  readonly role: string;
  readonly leader: string | null;
  readonly commitIndex: number;
  readonly lastApplied: number;
}

const doublingBuckets = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first * (1 << index));
const GRPC_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

const families = {
  id: gauge("etcd_server_id", "Always 1. The label `server_id` is the node's name."),
  hasLeader: gauge("etcd_server_has_leader", "1 if the member knows a leader."),
  isLeader: gauge("etcd_server_is_leader", "1 if the member is the leader."),
  isLearner: gauge("etcd_server_is_learner", "1 if the member is a learner."),
  leaderChanges: counter("etcd_server_leader_changes_seen", "Times that the member learned of a new leader."),
  committed: counter("etcd_server_proposals_committed", "The commit index."),
  applied: counter("etcd_server_proposals_applied", "The index of the last applied entry."),
  pending: gauge("etcd_server_proposals_pending", "Writes that wait at the member."),
  failed: counter("etcd_server_proposals_failed", "Writes that waited at the member until the client gave up."),
  fsync: histogram(
    "etcd_disk_wal_fsync_duration_seconds",
    "The latency of completed syncs.",
    doublingBuckets(0.001, 14),
  ),
  roundTrip: histogram(
    "etcd_network_peer_round_trip_time_seconds",
    "The network's round trip to a peer.",
    doublingBuckets(0.0001, 16),
  ),
  sendFailures: counter("etcd_network_peer_sent_failures", "Messages to a peer that is down or partitioned."),
  handled: counter("grpc_server_handled", "Requests that ended at the member, by code."),
  handling: histogram("grpc_server_handling_seconds", "The latency of those requests.", GRPC_BUCKETS),
};

const METHODS = ["Range", "Put", "Txn"] as const;
/** etcd 3.4 reports `Unknown` for a request whose client has given up. */
const CODES = ["OK", "Unknown"] as const;
/** Reasons for a drop that a sender over TCP notices. */
const SEND_FAILURES = new Set(["down", "cut", "reset"]);

function methodOf(operation: string): (typeof METHODS)[number] {
  if (operation === "read") return "Range";
  return operation === "write" ? "Put" : "Txn";
}

const grpcLabelsOf = (grpc_method: string) => ({ grpc_method, grpc_service: "etcdserverpb.KV", grpc_type: "unary" });

/**
 * One client request, as etcd would count it. Our Raft redirects a client to the leader, whereas etcd forwards the
 * request. So a redirected request counts once, and `node` is the last member that received it.
 */
interface Call {
  readonly method: string;
  readonly sinceNs: number;
  node: number;
}

class EtcdCollector implements Collector {
  readonly #members: readonly Member<Shown>[];
  /** By operation id: the requests that have reached a member and have not ended. */
  readonly #calls = new Map<number, Call>();
  /** The operations that a client still waits for, and that no member has completed. */
  readonly #open = new Set<number>();
  /** For each node, by event id: the times of the disk events that may have started its current sync. */
  readonly #syncStarts: readonly Map<number, number>[];
  /** By message id: when each message in flight between members was sent. */
  readonly #sentNs = new Map<number, number>();
  /** By sender and receiver: the latency of the last message since the previous scrape. */
  readonly #latenciesNs: readonly Map<number, number>[];

  constructor(members: readonly Member<Shown>[]) {
    this.#members = members;
    this.#syncStarts = members.map(() => new Map());
    this.#latenciesNs = members.map(() => new Map());
  }

  event(event: TraceEvent): void {
    const { kind, node, peer, operation } = event;
    if (kind === "invoke") {
      this.#open.add(operation);
      return;
    }
    // These events end an operation at its client ("info" is an unknown outcome). If a member had responded, the call
    // would have ended already, so the client has given up.
    if (kind === "ok" || kind === "fail" || kind === "info") return this.#endCall(event, "Unknown");

    const isAtMember = node >= 0 && node < this.#members.length;
    if (!isAtMember) return;

    if (kind === "crash") this.#forgetCalls(node);
    else if (kind === "persist" || kind === "synced" || kind === "diskError") this.#followDisk(event);
    else if (peer >= this.#members.length) this.#followClient(event);
    else if (peer >= 0) this.#followPeer(event);
  }

  change(node: number, { leader }: Change): void {
    if (leader?.type === "set" && typeof leader.value === "string") {
      this.#members[node]?.target.of(families.leaderChanges).add(1);
    }
  }

  collect(): void {
    const writes = [...this.#calls.values()].filter(({ method }) => method !== "Range");
    for (const [node, { name, target, shown }] of this.#members.entries()) {
      target.of(families.id, { server_id: name }).set(1);
      target.of(families.hasLeader).set(Number(typeof shown.leader === "string"));
      target.of(families.isLeader).set(Number(shown.role === "leader"));
      target.of(families.isLearner).set(Number(shown.role === "learner"));
      target.of(families.committed).set(shown.commitIndex ?? 0);
      target.of(families.applied).set(shown.lastApplied ?? 0);
      target.of(families.pending).set(writes.filter((call) => call.node === node).length);

      // `of` creates a series at 0, so these exist before their first event.
      for (const family of [families.leaderChanges, families.failed, families.fsync]) target.of(family);
      for (const method of METHODS) {
        target.of(families.handling, grpcLabelsOf(method));
        for (const grpc_code of CODES) target.of(families.handled, { ...grpcLabelsOf(method), grpc_code });
      }

      for (const [peer, outboundNs] of this.#latenciesNs[node]!) {
        const inboundNs = this.#latenciesNs[peer]!.get(node);
        if (inboundNs !== undefined) {
          target.of(families.roundTrip, { To: this.#members[peer]!.name }).observe((outboundNs + inboundNs) / 1e9);
        }
      }
    }
    for (const latencies of this.#latenciesNs) latencies.clear();
  }

  #followClient(event: TraceEvent): void {
    const { kind, node, operation, name, time } = event;
    // A redirected call keeps its method and its start, and moves to this member.
    if (kind === "deliver" && this.#open.has(operation)) {
      this.#calls.set(operation, { method: methodOf(name), sinceNs: time, ...this.#calls.get(operation), node });
    }
    const type = replyType(event, this.#members.length);
    if (type === "ok" || type === "fail") this.#endCall(event, "OK");
  }

  #endCall({ operation, time, reason }: TraceEvent, grpc_code: (typeof CODES)[number]): void {
    const call = this.#calls.get(operation);
    this.#calls.delete(operation);
    this.#open.delete(operation);
    if (call === undefined || reason === "end of run") return;

    const { target } = this.#members[call.node]!;
    target.of(families.handled, { ...grpcLabelsOf(call.method), grpc_code }).add(1);
    target.of(families.handling, grpcLabelsOf(call.method)).observe((time - call.sinceNs) / 1e9);
    if (grpc_code !== "OK" && call.method !== "Range") target.of(families.failed).add(1);
  }

  #forgetCalls(node: number): void {
    for (const [operation, call] of this.#calls) if (call.node === node) this.#calls.delete(operation);
  }

  /** Times each fsync. The `cause` of a "synced" event is the "persist" that started it, or the previous "synced". */
  #followDisk({ kind, node, id, cause, time }: TraceEvent): void {
    const starts = this.#syncStarts[node]!;
    const startNs = starts.get(cause);
    if (kind === "synced") {
      if (startNs !== undefined) this.#members[node]!.target.of(families.fsync).observe((time - startNs) / 1e9);
      starts.clear();
    }
    starts.set(id, time);
  }

  #followPeer({ kind, node, peer, message, time, reason }: TraceEvent): void {
    if (kind === "send") {
      this.#sentNs.set(message, time);
      return;
    }
    if (kind !== "deliver" && kind !== "drop") return;

    // In a delivery or a drop, `node` is the receiver and `peer` the sender.
    const sentNs = this.#sentNs.get(message);
    this.#sentNs.delete(message);
    if (kind === "deliver" && sentNs !== undefined) this.#latenciesNs[peer]!.set(node, time - sentNs);
    if (kind === "drop" && SEND_FAILURES.has(reason)) {
      this.#members[peer]!.target.of(families.sendFailures, { To: this.#members[node]!.name }).add(1);
    }
  }
}

const WITHOUT_CHECK_QUORUM =
  "etcd's leader steps down when it loses its majority, but this one does not, so etcd_server_has_leader can stay 1; set options: { checkQuorum: true }";

export const etcd: Exporter = {
  protocol: "raft",
  // The protocol and its variants are recognized by this event.
  event: "entry.committed",
  names: /^etcd_/,
  storage: /^etcd_(mvcc_|debugging_|disk_|server_quota_)/,
  families: Object.values(families),
  labelsOf: () => ({ job: "etcd" }),
  warnings: ({ checkQuorum }) => (checkQuorum === true ? [] : [WITHOUT_CHECK_QUORUM]),
  create: (members) => new EtcdCollector(members),
};
