/**
 * How hunts (searches over randomly generated runs) vary the work queue, and what they check under each combination of
 * settings. A hunt picks from each list of values, so a value that is listed twice is twice as likely. An action
 * generates faults or commands, and `plan` adjusts a run after its options are chosen.
 */
import { ms, type Settings, type Swarm, type SwarmAction, type SwarmPlan, type SwarmRun } from "../../sim/protocol.ts";
import { pollerOptions, type Options } from "./options.ts";

/** A load that the workers can keep up with, so that the queue must be empty at the end. */
const LIGHT_LOAD = { rate: "6/s", operations: { enqueue: 1 }, final: { after: "6s" } };
/** The options under which `delivered` is guaranteed. Independent sampling gives them to only one run in four. */
const CHECKS_DELIVERY = { workers: 0, limitCounts: "attempts" };
const DELIVERY_SHARE = 0.5;
/** More attempts than faults and occasional failures can use up. */
const MANY_ATTEMPTS = 50;

/** Two to six redrives of the dead-letter queue, at random times while the faults last. */
const redrive: SwarmAction<Options> = ({ faultsEndMs }, random) => {
  const count = random.whole(2, 6);
  const earliestMs = Math.floor(faultsEndMs / 4);
  const starts = Array.from({ length: count }, () => random.whole(earliestMs, faultsEndMs - 20));
  return starts.map((start) => ({
    at: `${start}ms`,
    for: `${faultsEndMs - start}ms`,
    redrive: random.pick(["all", "all", "k1"]),
  }));
};

/** Acknowledgements of moves between the two queues arrive late, twice or not at all. */
const redriveOverBadLink: SwarmAction<Options> = (setup, random) => {
  const { nodes, faultsEndMs } = setup;
  const link = [nodes[0] as string, nodes.at(-1) as string];
  const faults: Settings[] = [{ slow: { link, by: "0ms..300ms" } }, { flaky: { link, loss: "50%" } }];
  const during = { at: "0ms", for: `${Math.max(1, faultsEndMs - 300)}ms` };
  const linkFaults = nodes.length > 1 ? [{ ...during, ...random.pick(faults) }] : [];
  return [...linkFaults, ...redrive(setup, random)];
};

/** A worker stalls for longer than its lease, and then continues with a job that another worker has taken over. */
const stallWorkers: SwarmAction<Options> = ({ options: { lease }, faultsEndMs }, random) => {
  const stallMs = Math.ceil(lease / ms(1)) + random.whole(120, 300);
  const faults: Settings[] = [];
  for (let at = random.whole(100, 400); at + stallMs < faultsEndMs; at += stallMs + random.whole(20, 150)) {
    faults.push({ at: `${at}ms`, for: `${stallMs}ms`, pause: random.pick(["c1", "c2"]) });
  }
  return faults;
};

function lightLoad(random: Parameters<SwarmAction>[1]): SwarmPlan {
  const retriesForever = { limit: MANY_ATTEMPTS, poison: 0, failures: "0%" };
  const options = { workers: random.pick([1, 2]), work: "10ms..30ms", failures: random.pick(["0%", "10%"]) };
  return {
    options: { ...options, ...(random.chance(0.6) && retriesForever) },
    workload: LIGHT_LOAD,
    without: ["skew", "upgrade"],
  };
}

/** Whether the run is easy enough that the queue must be empty at its end. */
function mustDrain({ options, workload, uses, faultsEndMs }: SwarmRun<Options>): boolean {
  // A job that waits in a client may outlast its lease every time.
  if (pollerOptions(options).length > 0) return false;

  const { workers, work, failures, poison, limit, backoff, lease } = options;
  const hasLightRate = workload["rate"] === LIGHT_LOAD.rate;
  const hasTimeToDrain = JSON.stringify(workload["final"]) === JSON.stringify(LIGHT_LOAD.final);
  if (!hasLightRate || !hasTimeToDrain) return false;

  const hasModerateLease = lease >= ms(100) && lease <= ms(1000);
  const isQuick = work[1] <= ms(30) && backoff <= ms(50) && faultsEndMs <= 5_000;
  if (!hasModerateLease || !isQuick) return false;

  const neverFails = failures === 0 && poison === 0;
  // Failing jobs must reach the dead-letter queue soon, or there must be none. `limit` is the attempts per job.
  const retriesEnd = failures <= 0.1 && (limit <= 5 || neverFails);
  return retriesEnd && workers > 0 && !uses("skew") && !uses("upgrade");
}

function drainedQueue(run: SwarmRun<Options>): Settings {
  if (!mustDrain(run)) return {};
  return { "queue.depth.last": "== 0", ...(run.options.limit >= MANY_ATTEMPTS && { "jobs.dead.count": "== 0" }) };
}

export const swarm: Swarm<Options> = {
  nodes: [1, 2, 2, 2],
  workload: { clients: [2, 2, 3] },
  options: {
    lease: ["100ms", "200ms", "400ms"],
    renew: [true, false],
    work: ["1ms..5ms", "10ms..30ms", "10ms..30ms", "10ms..150ms"],
    workers: [0, 0, 0, 1, 2],
    wait: ["0s", "50ms", "300ms"],
    limit: [1, 2, 2, 3, 5],
    limitCounts: ["attempts", "attempts", "receives"],
    backoff: ["0s", "10ms", "50ms"],
    once: [true, true, false],
    failures: ["0%", "10%", "50%"],
    poison: [0, 2, 5],
    // These need `workers`, so a hunt uses them only on request.
    prefetch: [],
    batch: [],
    batchFailure: [],
    whenBusy: [],
  },
  actions: { redrive, redriveOverBadLink, stallWorkers },
  plan({ options: { lease, workers } }, random) {
    const timing = { timescaleMs: 300, settleMs: 300 + lease / ms(1), expect: drainedQueue };
    // Jobs that outlast their leases. Without polling workers, the final reads would not have time to drain them.
    const slowJobs = random.chance(0.5) && workers > 0 && { options: { work: "20ms..400ms" } };
    const load = random.chance(0.3) && lightLoad(random);
    if (random.chance(DELIVERY_SHARE)) return { ...timing, options: CHECKS_DELIVERY };
    return { ...timing, ...slowJobs, ...load };
  },
};
