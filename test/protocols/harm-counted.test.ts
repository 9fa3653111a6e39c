/**
 * The converse of `broken.test.ts`. For each metric that a guide tells users to limit, a scenario causes that harm, and
 * the metric equals a count from the messages and the history, without the protocol's own events.
 */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Report } from "../../protocols/workflow/state.ts";
import { seconds } from "../../sim/kernel/time.ts";
import { defineArchitecture, protocols, type AnyProtocol } from "../../sim/library.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { parse, record, type Recording } from "./wire.ts";

interface Case {
  readonly scenario: string;
  /** Default: the bundled one that the scenario names. */
  readonly protocol?: AnyProtocol;
  /** By metric: its value, counted independently. */
  readonly counts: { readonly [metric: string]: (run: Recording) => number };
}

const distinct = <Item>(items: readonly Item[]): number => new Set(items).size;
const ended = ({ history }: Recording, type: string, f?: string) =>
  history.filter((one) => one.type === type && (f === undefined || one.f === f));

/** From the first operation that had to wait until the next success. */
function waits({ history }: Recording): { readonly fromNs: number; readonly untilNs: number }[] {
  const found = [];
  let fromNs: number | undefined;
  for (const { type, time } of history) {
    if (type === "invoke") fromNs ??= time;
    if (type !== "ok") continue;
    if (fromNs !== undefined) found.push({ fromNs, untilNs: time });
    fromNs = undefined;
  }
  return found;
}

const outages: Case = {
  scenario: `protocol: raft
duration: 20s
workload: { clients: 1, rate: 5/s, arrivals: regular, from: 1s, operations: { write: 1 } }
faults: [{ at: 3.1s, for: 5s, crash: [n1, n2] }, { at: 12.1s, for: 3s, partition: [[n1], [n2], [n3]] }]
alerts: [{ name: NodeDown, expr: up == 0 }]
monitoring: { scrapeInterval: 1s, minOutage: 1s }`,
  counts: {
    availability: (run) => ended(run, "ok").length / ended(run, "invoke").length,
    "unavailable.longest": (run) => Math.max(...waits(run).map(({ fromNs, untilNs }) => untilNs - fromNs)),
    // The only rule fires while a node is down, and a node that is down sends nothing.
    "alerts.missed": (run) =>
      waits(run).filter(({ fromNs, untilNs }) => {
        const during = run.sent("AppendEntries", "RequestVote", "PreVote");
        const senders = during.filter(({ time }) => time > fromNs && time < fromNs + seconds(2.5));
        return untilNs - fromNs >= seconds(1) && distinct(senders.map(({ from }) => from)) === 3;
      }).length,
  },
};

const lostWrites: Case = {
  scenario: `protocol: primary-backup
options: { replication: asynchronous }
duration: 10s
workload: { rate: 20/s, keys: { count: 1 } }
faults: [{ at: 2s, for: 3s, isolate: role(primary) }]`,
  counts: {
    "writes.lost"(run) {
      const lastRead = ended(run, "ok", "read").at(-1)!;
      const added = ended(run, "ok", "add").filter(({ time }) => time < seconds(6));
      return added.filter(({ value }) => !(lastRead.value as unknown[]).includes(value)).length;
    },
  },
};

const receipts = (run: Recording, type: string) =>
  run.sent<{ name: string; token: number }>(type).map(({ data }) => data);

const jobs: Case = {
  scenario: `protocol: work-queue
options: { workers: 3, work: 100ms..900ms, lease: 600ms, renew: false, fencing: false, once: false, failures: 30%, limit: 2 }
duration: 20s
workload: { rate: 5/s, until: 8s, operations: { enqueue: 1 } }`,
  counts: {
    "jobs.dead.count": (run) => distinct(receipts(run, "Buried").map(({ name }) => name)),
    "jobs.duplicated.count"(run) {
      const writes = receipts(run, "Written");
      const repeated = writes.filter((one) =>
        writes.some(({ name, token }) => name === one.name && token !== one.token),
      );
      return distinct(repeated.map(({ name }) => name));
    },
    "work.jobs.accepted": (run) => ended(run, "ok", "enqueue").length,
  },
};

function polledBy(run: Recording, group: string): number[] {
  const polls = ended(run, "ok", "poll").filter(({ key }) => key === group);
  const byKey = polls.map(({ value }) => (value as [["poll", { [key: string]: [number, number][] }]])[0][1]);
  return byKey.flatMap((records) => Object.values(records).flat()).map(([offset]) => offset);
}

const neverPolled = (run: Recording): number => ended(run, "ok", "send").length - distinct(polledBy(run, "group-1"));

const records: Case = {
  scenario: `protocol: kafka
options: { partitions: 1, autoOffsetReset: latest, commit: after }
duration: 30s
workload: { clients: { producer: 1, consumer: 1 }, rate: 2/s, arrivals: regular, until: 25s }
faults: [{ at: 12.2s, for: 8s, pause: consumer-1 }]`,
  counts: {
    "records.skipped.count": neverPolled,
    "work.records.lost": neverPolled,
    // The longest wait of a record, as of the last measurement before its offset was committed.
    "consumer.lagTime(group-1).max"(run) {
      const produced = run.delivered<{ batches: { records: unknown[] }[] }>("Produce");
      const appendedNs = produced.flatMap(({ time, data }) =>
        data.batches.flatMap((one) => one.records.map(() => time)),
      );
      const commits = run.delivered<{ offsets: { [partition: string]: number } }>("OffsetCommit");
      const ages = run.delivered("MeasureLag").map(({ time }) => {
        const committed = commits.findLast((one) => one.time < time)?.data.offsets["orders-0"] ?? 0;
        return time - (appendedNs[committed] ?? time);
      });
      return Math.max(...ages);
    },
  },
};

/** The workflows whose worker asked to close them in this way. */
function closed(run: Recording, outcome: string): number {
  const reports = run.delivered<{ report: Report }>("Respond").map(({ data }) => data.report);
  const closing = reports.filter((one) => one.result === "commands" && one.commands.some((c) => c.outcome === outcome));
  return distinct(closing.map((one) => one.run));
}

const stillOpen = (run: Recording): number =>
  ended(run, "ok", "start").length - closed(run, "completed") - closed(run, "dead-lettered");

const workflows: Case = {
  scenario: `protocol: workflow
nodes: [server, worker-1, payment]
options:
  steps: { pay: { service: payment, duration: 100ms..3s, startToClose: 2s, nonRetryableRate: 20% } }
duration: 60s
workload: { rate: 1/s }
faults: [{ at: 50s, isolate: worker-1 }]`,
  counts: {
    "workflows.deadLettered.count": (run) => closed(run, "dead-lettered"),
    "deadLetters.last": (run) => closed(run, "dead-lettered"),
    "work.workflows.failed": (run) => closed(run, "dead-lettered"),
    "workflows.completed.count": (run) => closed(run, "completed"),
    "workflows.open.last": stillOpen,
    "work.workflows.open": stillOpen,
    "effects.duplicated(pay).count"(run) {
      const charged = run.sent<{ key: string; error: string | null }>("Returned").filter(({ data }) => !data.error);
      const attempts = [...new Set(charged.map(({ data }) => data.key))];
      return attempts.length - distinct(attempts.map((key) => key.split("/")[0]));
    },
  },
};

/** Each instance of the leader has its own client, and a quorum with one correct node. */
const twins: Case = {
  scenario: `protocol: hotstuff
nodes: 4
duration: 1s
workload: { clients: 2, rate: 20/s, until: 500ms }
faults: [{ at: 0s, twin: [n1, n2] }, { at: 0s, partition: [[n1, n2, n3, c1], [n1-twin, n2-twin, n4, c2]] }]`,
  counts: {
    "twins.equivocations"(run) {
      const blocks = run.sent<{ block: { id: string; round: number } }>("Propose").map(({ data }) => data.block);
      return distinct(blocks.map(({ id }) => id)) - distinct(blocks.map(({ round }) => round));
    },
  },
};

/** Each request takes the only node's CPU for 50 ms. Of 20 latencies, the 99th percentile is the longest. */
const load: Case = {
  scenario: `protocol: lww-register
nodes: 1
duration: 2s
network: { latency: 1ms }
cpu: { perMessage: 50ms }
workload: { clients: 1, rate: 10/s, arrivals: regular, operations: { write: 1 } }`,
  counts: {
    "utilization.cpu": (run) => (ended(run, "ok").length * 50) / 2000,
    "latency.p99": (run) => Math.max(...waits(run).map(({ fromNs, untilNs }) => untilNs - fromNs)),
  },
};

const shop = defineArchitecture({
  name: "shop",
  uses: { ledger: "cache", jobs: "work-queue" },
  services: {
    api: {
      *pay({ key }, { db }) {
        yield* db.charge!(key);
      },
      *submit({ key }, { jobs: queue }) {
        yield* queue.send(key, null);
      },
    },
    db: {
      *charge({ key }, { ledger, sleep }) {
        yield* ledger.add(key, 1);
        yield* sleep(seconds(1));
      },
    },
    worker: {
      *jobs(_, { crash }) {
        yield* crash();
      },
    },
  },
});

/** One payment is attempted three times while the first is in progress, and one job crashes its worker each time. */
const handlers: Case = {
  protocol: shop,
  scenario: `protocol: shop
duration: 3s
options: { api: { timeout: 100ms, attempts: 3 }, jobs: { lease: 500ms, limit: 100 }, worker: { restartDelay: 100ms } }
workload: { clients: 2, script: [{ at: 0s, client: c1, pay: k }, { at: 0s, client: c2, submit: j }] }`,
  counts: {
    // Each handler that writes then sleeps for 1 s.
    "handlers.open(db).max": (run) => run.sent("ledger/add").filter(({ time }) => time < seconds(1)).length,
    "ledger.repeated.count": (run) => run.delivered("ledger/add").length - 1,
    "handlers.crashes.count": (run) => run.sent("jobs/Open").length,
    // The job is never finished.
    "jobs.queue.age.last": (run) => seconds(3) - run.delivered("jobs/Enqueue")[0]!.time,
  },
};

/** n2 misses one write, which n1's first message after the partition brings. Its sync ends after the next sample. */
const catchUp: Case = {
  scenario: `protocol: lww-register
nodes: 2
disk: { sync: 5ms }
duration: 5s
workload: { clients: 1, script: [{ at: 1500ms, client: c1, write: k, value: 777, to: n1 }] }
faults: [{ at: 1s, for: 1s, partition: [[n1], [n2]] }]`,
  counts: {
    "catchUp.time": (run) =>
      run
        .delivered(...Object.keys(protocols["lww-register"]!.onMessage))
        .find(({ data }) => /\b777\b/.test(JSON.stringify(data)))!.time - seconds(2),
  },
};

const cases = { catchUp, handlers, load, twins, outages, lostWrites, jobs, records, workflows };

test.each(Object.entries(cases))("%s: each metric equals an independent count", (_, { scenario, protocol, counts }) => {
  const text = `version: 1\n${scenario}\nexpect: { invariants: off }`;
  const context = { file: "test", protocols: () => protocol, protocolNames: ["shop"] };
  const run = record(protocol ? parseScenario(text, context) : parse(text));
  const { metrics } = run.result;
  const names = Object.keys(counts);
  const counted = Object.fromEntries(names.map((name) => [name, counts[name]!(run)]));
  expect(Object.fromEntries(names.map((name) => [name, metrics[name] ?? metrics[`${name}Ns`]]))).toEqual(counted);
  expect(names.filter((name) => !(counted[name]! > 0))).toEqual([]);
});

test("every metric that a guide limits has a case", () => {
  const folder = new URL("../../scenarios/manual/experiments/", import.meta.url);
  const guides = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), "utf8"));
  const limited = guides.flatMap((text) =>
    [...text.matchAll(/([\w.()/-]+)(?:@[\w.]+)?: "[<>=]=? ?\d/g)].map(([, name]) => name!),
  );
  const known = Object.values(cases).flatMap(({ counts }) => Object.keys(counts));
  expect(limited).toContain("writes.lost");
  expect(limited.filter((name) => !known.includes(name))).toEqual([]);
});
