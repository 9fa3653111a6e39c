/**
 * How `splitbrain hunt kafka` varies the model. Timeouts are a twentieth or less of Kafka's, so that runs are short.
 * Each run picks one value from each list, so a repeated value is more likely. null leaves the option at its default,
 * and an empty list means that it is not varied.
 */
import { type Settings, type Swarm, type SwarmAction, type SwarmRandom } from "../../sim/protocol.ts";
import { usesTransactions, options as shapes, type Options, mayExpireUnread } from "./options.ts";

const unvaried = Object.fromEntries(Object.keys(shapes).map((name) => [name, []]));

const timing = {
  "metadata.electionTimeout": ["200ms..400ms"],
  "metadata.heartbeat": ["100ms"],
  "metadata.sessionTimeout": [],
  "metadata.membership": [],
  brokerHeartbeatInterval: ["100ms"],
  brokerSessionTimeout: ["250ms", "400ms"],
  replicaLagTimeMax: ["200ms", "300ms", "600ms"],
  leaderImbalanceCheckInterval: ["300ms", "1s", null],
  fetchMaxWait: ["150ms"],
  retryBackoff: ["20ms", "50ms"],
  requestTimeout: ["200ms", "500ms"],
  deliveryTimeout: ["700ms", "2s", null],
  metadataMaxAge: ["1s"],
  transactionInterval: ["30ms", "150ms"],
  transactionTimeout: ["400ms", "800ms"],
  transactionCleanupInterval: ["200ms"],
  heartbeatInterval: ["150ms"],
  sessionTimeout: ["500ms"],
  groupMinSessionTimeout: ["100ms"],
  maxPollInterval: ["600ms", "1s"],
  groupInitialRebalanceDelay: ["0s", "50ms"],
  autoCommitInterval: ["100ms", "400ms"],
  lagInterval: ["400ms"],
};

/** Lets the cluster form and acknowledge some sends. Otherwise a producer that gives up may leave nothing to check. */
const WARM_UP_MS = 800;

/** Crashes one broker repeatedly, losing unflushed writes, which min.insync.replicas=2 with ELR tolerates. */
const lossyRestarts: SwarmAction<Options> = ({ nodes, options, faultsEndMs }, random) => {
  if (options.replicationFactor < 2) return [];
  const broker = random.pick(nodes.filter((node) => node.startsWith("broker-")));
  const faults: Settings[] = [];
  for (let at = WARM_UP_MS + random.whole(300, 700); at + 500 < faultsEndMs; at += random.whole(600, 1200)) {
    // The other brokers drop out of the ISR first, which leaves this one as the last replica standing.
    const others = nodes.filter((node) => node.startsWith("broker-") && node !== broker);
    if (random.chance(0.6)) {
      faults.push({ at: `${Math.max(WARM_UP_MS, at - random.whole(300, 700))}ms`, for: "750ms", isolate: others });
    }
    faults.push({
      at: `${at}ms`,
      for: `${random.whole(10, 450)}ms`,
      crash: broker,
      lose: random.pick(["unsynced", "torn"]),
    });
  }
  return faults;
};

const createPartitions: SwarmAction<Options> = ({ options, faultsEndMs }, random) =>
  Array.from({ length: random.whole(1, 2) }, (_, nth) => {
    const at = random.whole(WARM_UP_MS, Math.floor(0.8 * faultsEndMs));
    return { at: `${at}ms`, for: `${faultsEndMs - at}ms`, createPartitions: options.partitions + nth + 1 };
  });

/** Records or offsets expire in some runs. A transactional consumer whose offsets have expired repeats its output. */
function expiry({ commit }: Options, random: SwarmRandom): Settings {
  const records = { retention: "600ms", retentionCheckInterval: "100ms", segment: random.pick(["100ms", "300ms"]) };
  const offsets = { offsetsRetention: "100ms", offsetsRetentionCheckInterval: "100ms" };
  return { ...(random.chance(0.1) && records), ...(random.chance(0.2) && commit !== "transaction" && offsets) };
}

/**
 * A producer's throughput is one window of records per replication round trip, which takes up to 100 ms here.
 * At a higher rate its backlog would outlast the run, or exceed the timeout of every transaction.
 */
function sustainableLoad({ batchRecords, maxInFlightRequestsPerConnection }: Options): Settings {
  const window = batchRecords * maxInFlightRequestsPerConnection;
  return window < 10 ? { rate: `${5 * window}/s` } : {};
}

export const swarm: Swarm<Options> = {
  roles: { controller: [1, 1, 3], broker: [3, 3, 3, 4] },
  options: {
    ...unvaried,
    ...timing,
    partitions: [1, 1, 2, 3],
    minInsyncReplicas: [2, 2, 2, 3],
    offsetsTopicReplicationFactor: [null, null, 2],
    transactionStateLogMinIsr: [null, null, 2],
    segmentRecords: [null, 10],
    flushMessages: [0, 1, 1],
    maxInFlightRequestsPerConnection: [1, 2, 5, 5, 5],
    linger: ["0s", "5ms", "30ms"],
    batchRecords: [1, 3, 100],
    retries: [1, 3, null, null, null],
    transactional: [false, false, true],
    abortRate: ["0%", "20%"],
    groups: [1, 1, 1, 2],
    partitionAssignmentStrategy: ["range", "cooperative-sticky"],
    staticMembership: [false, false, true],
    maxPollRecords: [1, 5, 500],
    commit: ["auto", "auto", "after", "transaction"],
    autoOffsetReset: ["earliest", "earliest", "earliest", "latest", "none"],
    processingTime: ["0s", "1ms..10ms"],
    window: ["0s", "0s", "0s", "200ms"],
    outOfOrderness: ["0s", "100ms"],
    allowedLateness: ["0s", "300ms"],
    idleTimeout: ["0s", "300ms"],
    eventDelay: [null, "0s..500ms"],
    compatibility: ["BACKWARD", "BACKWARD_TRANSITIVE", "FULL", "NONE"],
  },
  workload: {
    timeout: [null],
    rate: ["20/s", "50/s"],
    clients: [
      { producer: 1, consumer: 2 },
      { producer: 2, consumer: 1 },
      { producer: 2, consumer: 3 },
    ],
  },
  without: ["repeatedValues", "hedging"],
  targets: ["leader(orders-0)", "leader(__consumer_offsets-0)"],
  actions: { lossyRestarts, createPartitions, "metadata/snapshot": false },
  plan({ options, isLong, hasLongFaults }, random) {
    // Without a flush before each response, only one broker may lose its page cache. A disk error crashes a broker too.
    const without =
      options.flushMessages === 1 ? [] : ["crash", "restart", "upgrade", "powerLoss", "diskFull", "diskError"];
    const timescaleMs = Math.max(400, Math.ceil(options.brokerSessionTimeout / 1e6));
    const isolation = usesTransactions(options) ? { isolationLevel: "read_committed" } : {};
    // These settings turn idempotence off, and the duplicates from retries would be reported before any loss.
    const retries = options.acks === "all" ? {} : { retries: 0 };
    return {
      options: {
        ...isolation,
        ...retries,
        ...expiry(options, random),
        ...(options.autoOffsetReset === "none" && { initialOffsets: true }),
      },
      workload: sustainableLoad(options),
      without,
      timescaleMs,
      // This only limits the cost of a run, and long faults have their own budget.
      ...(!hasLongFaults && { faultsEndMs: (isLong ? 25 : 7.5) * timescaleMs }),
      settleMs: 4 * timescaleMs,
      // Delivery is checked even with settings that do not guarantee it, so that a hunt with one shows what is lost.
      expect: (run) => (mayExpireUnread(run.options) ? {} : { delivered: true }),
    };
  },
};
