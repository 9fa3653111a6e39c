/** `workload`: what clients do. */
import { ms, seconds } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { clientsShape } from "../workload/client-kinds.ts";
import { hasLevels, levelsOf, levelsShape } from "../workload/levels.ts";
import { operationsOf, scriptedOperations } from "../workload/operations.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";
import { interfaceOf, loaderOf } from "../services/config.ts";
import { TRANSACTION_MODELS, transactionsOf } from "../workload/transactions.ts";
import { clientNetwork, clientZones } from "./network.ts";
import { MOST_SCRIPTED, script } from "./script.ts";

/** Beyond these a scenario is a slip of the finger, and would exhaust the machine before the run began. */
const MOST_CLIENTS = 10_000;
const MOST_KEYS = 1_000_000;
const MOST_STEPS = 100;

const clients = {
  type: "integer",
  min: 0,
  max: MOST_CLIENTS,
  default: 3,
  summary: "The number of clients, named c1, c2, … Each is one session. If the protocol's clients have kinds, a count for each: { producer: 2, consumer: 3 }.",
} as const;

const service = {
  type: "oneOrMany",
  of: { type: "text" },
  keepsOne: true,
  summary: "With `services`, the cluster that the test's `operations` and hunts target: one service, or a list of " +
    "replicas. Default: the only service with several instances.",
} as const;

const retry: FieldsShape = {
  type: "fields",
  summary: "How an operation without a response is retried until its timeout.",
  fields: {
    after: { type: "duration", min: 1, default: ms(200), summary: "How long an attempt waits for a response before the client tries another node." },
    backoff: { type: "duration", default: ms(10), summary: "The delay before the first retry. It doubles with each further retry." },
    max: { type: "duration", default: ms(500), summary: "The maximum backoff." },
    jitter: { type: "ratio", default: 0.5, summary: "The percentage of each backoff that is random; 100% is full jitter." },
    attempts: { type: "integer", min: 1, summary: "The maximum number of attempts, not counting redirects and hedged requests. Default: unlimited." },
    budget: { type: "ratio", summary: "A retry budget: each client's retries and hedged requests, as a percentage of its operations. Default: unlimited." },
    rotate: {
      type: "boolean",
      summary:
        "Until it gets a result, a client avoids the nodes that have timed out, also for new operations. " +
        "By default it can choose crashed nodes many times in a row.",
    },
  },
};

const keys: FieldsShape = {
  type: "fields",
  short: [{ type: "integer", min: 1, max: MOST_KEYS }, { type: "keyDistribution" }],
  summary: "The keys that operations use, named k1, k2, …",
  fields: {
    count: { type: "integer", min: 1, max: MOST_KEYS, default: 5, summary: "The number of keys." },
    distribution: { type: "keyDistribution", summary: "How keys are chosen: uniform, zipf(0.99), hotspot(10% 90%) (10% of the keys get 90% of the operations) or sequential. Default: uniform." },
  },
};

const values: FieldsShape = {
  type: "fields",
  summary: "What clients write instead of the unique numbers 1, 2, 3, …",
  fields: {
    distinct: { type: "integer", min: 1, summary: "Cycles through this many values, so that the same value is written or added repeatedly. Not for transactions." },
    descending: { type: "boolean", summary: "Counts down from 999. Ascending values hide bugs in which the greater value wins instead of the later one." },
    size: { type: "sizeDistribution", summary: "Makes the values strings of this size: 1KiB, 100B..1KiB, lognormal(200B 4KiB) or another distribution." },
  },
};

const bursts: FieldsShape = {
  type: "fields",
  summary: "Periodic bursts during which a different `rate` applies. Open loop only.",
  required: ["every", "for", "rate"],
  example: "{ every: 5s, for: 1s, rate: 500/s }",
  fields: {
    every: { type: "duration", min: 1, summary: "The interval between burst starts. The first burst starts one interval after the workload does." },
    for: { type: "duration", min: 1, summary: "The length of each burst." },
    rate: { type: "rate", summary: "The total rate of all clients during a burst." },
  },
};

function scriptOf(protocol: AnyProtocol | undefined) {
  const hasCalls = loaderOf(protocol) !== undefined && interfaceOf(protocol)?.operations === undefined;
  const hasTransactions = protocol === undefined || transactionsOf(protocol).length > 0;
  return script(hasCalls ? [] : protocol && scriptedOperations(protocol), hasTransactions, levelsOf(protocol));
}

const hedge = (served: readonly string[] | undefined): FieldsShape => ({
  type: "fields",
  summary: "Hedged requests: if a response is slow, the client also sends the request to another node and takes the first response.",
  required: ["after"],
  example: "{ after: 50ms }",
  fields: {
    after: { type: "duration", min: 1, summary: "The delay before each hedged request." },
    most: { type: "integer", min: 2, default: 2, summary: "The maximum number of requests in flight per operation, including the first." },
    operations: {
      type: "list",
      of: served === undefined ? { type: "text" } : { type: "choice", of: served },
      summary: "The operations to hedge, such as [read]. A protocol that does not deduplicate requests may apply a hedged write twice. Default: all.",
    },
  },
});

/** What transactions are made of. `models`: those that the protocol serves. */
const txn = (models: readonly string[]): FieldsShape => ({
  type: "fields",
  summary: "The shape of transactions, if `operations` includes `txn`.",
  fields: {
    length: { type: "countRange", min: 1, max: MOST_STEPS, default: [1, 4], summary: "The number of steps per transaction: 3, or a range such as 1..4." },
    reads: { type: "ratio", default: 0.5, summary: "The percentage of steps that are reads." },
    model: { type: "choice", of: models, summary: "Whether writes append to lists (list-append) or overwrite registers (rw-register). Default: the protocol's first transaction model." },
  },
});

const final: FieldsShape = {
  type: "fields",
  summary: "Final reads: after the workload and all faults have ended, a new client on each node reads every key, or drains every queue. They appear in the history but not in operation metrics.",
  required: ["after"],
  fields: { after: { type: "duration", summary: "The delay before the final reads. It must be long enough for the protocol to settle, for example longer than a job's lease." } },
};

const insist: FieldsShape = {
  type: "fields",
  summary: "One client repeats one operation beside the workload, and follows redirects even without `retry`. " +
    "A failure of `progress` uses this to show a stall.",
  required: ["at", "every", "times", "client", "operation"],
  example: "{ at: 2s, every: 100ms, times: 20, client: c1, operation: read, key: k1 }",
  fields: {
    at: { type: "duration", summary: "When the first operation is invoked." },
    every: { type: "duration", min: 1, summary: "The time between two of them." },
    times: { type: "integer", min: 1, max: MOST_SCRIPTED, summary: "How many there are." },
    client: { type: "text", summary: "The client that invokes them." },
    operation: { type: "text", summary: "Their kind, such as read." },
    key: { type: "text", summary: "Their key." },
    value: { type: "anything", mayBeScalar: true, summary: "Their argument." },
    to: { type: "text", summary: "The node that the client contacts first. Default: chosen by `target`." },
  },
};

const from = {
  type: "duration",
  default: 0,
  summary: "When clients start invoking operations. In version 2, the default is when the cluster is ready: at the time that " +
    "the protocol's `timing` declares, or else, if it elects a leader, after twice its longest duration option. That " +
    "is rounded up to a whole second, and is at least 1s. If clients would then miss the first fault or half of the " +
    "run, they start as soon as it is ready, or else at 0s. A sweep uses the latest start of its cells.",
} as const;

const warmup = {
  type: "duration",
  summary: "How much of the workload's start is left out of latency, availability, throughput, staleness, outages, SLOs and costs.",
} as const;

const target: FileShape = {
  type: "choice",
  of: ["any", "leader", "nearest", "sticky"],
  summary: "Which node a client contacts first; nearest picks at random among those with the lowest latency. " +
    "Default: the protocol's choice, or any. With `at` in version 2, nearest replaces any.",
};

export function workload(protocol: AnyProtocol | undefined): FieldsShape {
  const served = protocol === undefined ? undefined : operationsOf(protocol);
  return {
    type: "fields",
    summary: "The client workload. Default: 3 clients and 100 operations per second in total, or 10 for services.",
    shown: ["rate", "keys"],
    fields: {
      clients: clientsShape(protocol, clients),
      service,
      rate: {
        type: "rates",
        summary: "Open loop: the total rate of all clients, or a list of stages such as { for: 5s, rate: 100/s..1000/s }. Default: 100/s, unless `think` is set." +
          " For services, 10/s.",
      },
      bursts,
      arrivals: {
        type: "choice",
        of: ["poisson", "regular"],
        summary: "Open loop: whether operations arrive as a Poisson process, or evenly spaced and round-robin across clients. Default: poisson.",
      },
      think: { type: "distribution", summary: "Closed loop: the time a client waits after each operation before it starts the next. Cannot be used with `rate`." },
      script: scriptOf(protocol),
      keys,
      values,
      txn: txn(protocol === undefined ? TRANSACTION_MODELS : transactionsOf(protocol)),
      operations: {
        type: "weights",
        ...(served === undefined ? {} : { of: served }),
        summary: "The relative weight of each operation. `txn` cannot be mixed with others. Default: half reads and half writes, or else all of the protocol's operations equally.",
      },
      ...(hasLevels(protocol) && { levels: levelsShape }),
      crossShard: { type: "ratio", summary: "For a sharded protocol: the percentage of transactions and bank transfers that span shards. The others stay on one shard. Default: keys are chosen without regard to shards." },
      inTurn: { type: "boolean", default: false, summary: "Makes each client cycle through `operations` in order, repeating each according to its weight, instead of choosing at random." },
      from,
      warmup,
      until: { type: "duration", summary: "When clients stop invoking operations. Default: `duration`, less the time that `final` and an expected `converged` need." },
      final,
      insist,
      timeout: { type: "duration", min: 1, default: seconds(1), summary: "How long a client waits for an operation, including retries. After that, the outcome is recorded as unknown." },
      retry: { type: "either", scalar: { type: "boolean" }, map: retry, summary: "The retry policy, or false to disable retries." },
      hedge: hedge(served),
      target,
      at: clientZones,
      network: clientNetwork,
    },
  };
}
