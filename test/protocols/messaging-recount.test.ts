/** The counts of the messaging models equal recounts from the history and the messages, without the models' events. */
import { describe, expect, it } from "vitest";
import { sampled } from "../cases.ts";
import { parse, record, type Recording } from "./wire.ts";

const seeds = Array.from({ length: sampled(1, 20) }, (_, at) => at + 1);
const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];
const repeats = <T>(values: readonly T[]): T[] => values.filter((value, at) => values.indexOf(value) < at);
const count = ({ history }: Recording, type: string, f: string): number =>
  history.filter((one) => one.type === type && one.f === f).length;

/** `exercised` names the counts that the scenario must make positive. */
function check(text: string, exercised: string[], recount: (run: Recording) => { [metric: string]: number }): void {
  const totals = exercised.map(() => 0);
  for (const seed of seeds) {
    const run = record(parse(`${text}\nseed: ${seed}\nexpect: { invariants: off }`));
    const counts = recount(run);
    const { missed: _, ...expected } = counts;
    const measured = Object.fromEntries(Object.keys(expected).map((name) => [name, run.result.metrics[name]]));
    expect(measured, `seed ${seed}`).toEqual(expected);
    exercised.forEach((name, at) => (totals[at]! += counts[name]!));
  }
  expect(exercised.filter((_, at) => totals[at] === 0)).toEqual([]);
}

describe("kafka", () => {
  function recount(run: Recording) {
    const polls = run.history.filter(
      ({ f, type, client }) => f === "poll" && type === "ok" && client.startsWith("consumer"),
    );
    const polled = polls
      .flatMap(({ value }) => Object.values<number[][]>((value as any)[0][1]).flat())
      .map(([, value]) => value);
    const sent = new Map<number, unknown>();
    const acknowledged = run.history.flatMap(({ f, type, process, value }) => {
      if (f === "send" && type === "invoke") sent.set(process, value);
      return f === "send" && type === "ok" ? [sent.get(process) as number] : [];
    });
    const missed = acknowledged.filter((value) => !polled.includes(value)).length;
    // A deposed leader's last records may count as open, if no later record has taken their offsets.
    expect(run.result.metrics["work.records.lost"]! + run.result.metrics["work.records.open"]!).toBe(missed);
    return {
      missed,
      "records.consumed.count": distinct(polled).length,
      "records.duplicated.count": repeats(polled).length,
      "work.records.accepted": acknowledged.length,
      "work.records.completed": acknowledged.length - missed,
    };
  }
  const scenario = (brokers: number, options: string, faults: string) => `version: 1\nprotocol: kafka
roles: { controller: 1, broker: ${brokers} }
options: { partitions: 2, replicationFactor: ${brokers}, requestTimeout: 500ms, brokerSessionTimeout: 1s, brokerHeartbeatInterval: 300ms,
  sessionTimeout: 1s, heartbeatInterval: 300ms, groupInitialRebalanceDelay: 0s, ${options} }
duration: 12s
workload: { clients: { producer: 1, consumer: 2 }, rate: 15/s, keys: 2, until: 8s }
faults: [${faults}]`;

  it("when a broker loses its log, and new records get old offsets", () =>
    check(scenario(1, "", "{ at: 2s, for: 300ms, crash: broker-1 }"), ["records.consumed.count"], recount));

  it("when a deposed leader truncates acknowledged records", () =>
    check(
      scenario(2, "acks: 1, enableIdempotence: false", "{ at: 2s, for: 3s, isolate: leader(orders-0) }"),
      ["missed"],
      recount,
    ));

  it("when a crash and rebalances redeliver records", () =>
    check(scenario(1, "", "{ at: 3s, for: 2s, crash: consumer-1 }"), ["records.duplicated.count"], recount));

  it("when a producer's retry stores a record at a second offset", () =>
    check(
      scenario(1, "enableIdempotence: false", "{ at: 3s, for: 1s, block: { from: broker-1, to: producer-1 } }"),
      ["records.duplicated.count"],
      recount,
    ));
});

/** A slow disk makes it likely that a crash discards something that the node has already reported. */
const crashes = (...nodes: string[]): string => `disk: { sync: 20ms }
faults: [${nodes.map((node, at) => `{ every: 700ms, between: [${300 + 250 * at}ms, 4s], for: 100ms, crash: ${node} }`).join(", ")}]`;

it.each(["", "batch: 3, prefetch: 4"])("work-queue, with crashes and redeliveries { %s }", (options) =>
  check(
    `version: 1\nprotocol: work-queue
options: { workers: 2, work: 10ms..60ms, lease: 300ms, renew: false, once: false, failures: 30%, limit: 2, wait: 1s, ${options} }
nodes: 2
duration: 8s
workload: { clients: 2, rate: 15/s, keys: 2, operations: [enqueue], until: 4s, timeout: 3s }
${crashes("n1", "n2")}`,
    ["jobs.redelivered.count", "jobs.dead.count"],
    (run) => {
      const names = (type: string): string[] =>
        distinct(run.sent<any>(type).map(({ data }) => `${data.name} ${data.token}`)).map((one) => one.split(" ")[0]!);
      const dead = names("Buried").length;
      const jobs = count(run, "ok", "enqueue");
      return {
        "messaging.client.sent.messages.count": count(run, "invoke", "enqueue"),
        "messaging.client.consumed.messages.count": names("Renew").length,
        "jobs.accepted.count": jobs,
        "jobs.time.count": jobs - dead,
        "jobs.dead.count": dead,
        "jobs.redelivered.count": repeats(
          distinct(
            run
              .delivered<any>("Renew", "Settle")
              .filter(({ data }) => data.outcome !== "returned")
              .map(({ data }) => `${data.name} ${data.token}`),
          ).map((one) => one.split(" ")[0]),
        ).length,
        "jobs.duplicated.count": distinct(repeats(names("Written"))).length,
        "effects.repeated.count": repeats(names("Written")).length,
        "work.jobs.accepted": jobs,
        "work.jobs.completed": jobs - dead,
        "work.jobs.failed": dead,
      };
    },
  ),
);

it("outbox, with crashes and republished events", () =>
  check(
    `version: 1\nprotocol: outbox
options: { inbox: false }
nodes: 2
duration: 7s
workload: { clients: 3, rate: 30/s, keys: 3, operations: [write], until: 4s, timeout: 3s }
${crashes("n1", "n2")}`,
    ["events.repeated.count"],
    (run) => {
      const writes = count(run, "ok", "write");
      const published = run
        .delivered<any>("Publish")
        .flatMap(({ data }) => data.events.map(({ number }: any) => number));
      const acknowledged = run.sent<any>("Published").flatMap(({ data }) => data.numbers);
      return {
        "events.committed.last": writes,
        "events.undelivered.last": writes - distinct(published).length,
        "transactions.count": writes,
        "events.repeated.count": repeats(acknowledged).length,
        "work.events.accepted": writes,
        "work.events.completed": distinct(acknowledged).length,
      };
    },
  ));

it("outbox-saga, with crashes and compensations", () =>
  check(
    `version: 1\nprotocol: outbox-saga
options: { refusals: 20% }
nodes: 3
duration: 9s
workload: { clients: 5, rate: 30/s, until: 4s, timeout: 4s }
${crashes("n1", "n2")}`,
    ["sagas.done.count", "sagas.undone.count"],
    (run) => {
      const [done, undone] = [count(run, "ok", "order"), count(run, "fail", "order")];
      expect(count(run, "info", "order")).toBe(0);
      return {
        "sagas.done.count": done,
        "sagas.undone.count": undone,
        "work.orders.accepted": done + undone,
        "work.orders.completed": done,
        "work.orders.failed": undone,
      };
    },
  ));

it("workflow, with crashes and repeated attempts", () =>
  check(
    `version: 1\nprotocol: workflow
nodes: [server, worker-1, pay]
options:
  steps: { pay: { service: pay, duration: 50ms..400ms, startToClose: 300ms, idempotent: false, retry: { initialInterval: 100ms } } }
duration: 2m
workload: { clients: 3, rate: 8/s, until: 4s, timeout: 30s }
${crashes("server")}`,
    ["effects.duplicated.count"],
    (run) => {
      const started = run.history.filter(({ type }) => type === "ok").length;
      const effects = distinct(
        run.sent<any>("Returned").flatMap(({ data }) => (data.error === null ? data.key : [])),
      ).length;
      return {
        "workflows.started.count": started,
        "workflows.completed.count": started,
        "effects.count": effects,
        "effects.duplicated.count": effects - started,
        "work.workflows.accepted": started,
        "work.workflows.completed": started,
      };
    },
  ));
