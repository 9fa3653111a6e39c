/** The figures in the bundled answers equal counts made from messages and the history, without the model's events. */
import { expect, it } from "vitest";
import { bundledScenarios } from "../../../sim/scenario/bundled.ts";
import { slow } from "../../cases.ts";
import { bundled } from "../running.ts";
import { parse, record, type Recording } from "../wire.ts";

const SECOND = 1e9;

const sends = (run: Recording, type: string) => run.history.filter((one) => one.f === "send" && one.type === type);

/** What the clients whose names start like this polled, in order. */
function polled({ history }: Recording, prefix: string): { value: number; offset: number; time: number }[] {
  const polls = history.filter(({ f, type, client }) => f === "poll" && type === "ok" && client.startsWith(prefix));
  return polls.flatMap(({ value: steps, time }) =>
    Object.values<[number, number][]>((steps as any)[0][1]).flatMap((pairs) =>
      pairs.map(([offset, value]) => ({ value, offset, time })),
    ),
  );
}

const values = (run: Recording, prefix: string): number[] => polled(run, prefix).map(({ value }) => value);
const repeats = (all: readonly number[]): number => all.length - new Set(all).size;

function lost(run: Recording): number {
  const found = new Set(values(run, "final"));
  const invoked = new Map<number, number>();
  return run.history.filter(({ f, type, process, value }) => {
    if (f === "send" && type === "invoke") invoked.set(process, value as number);
    return f === "send" && type === "ok" && !found.has(invoked.get(process)!);
  }).length;
}

/** Values rise in the order in which they were sent. */
function reordered(run: Recording): number {
  const firsts = [...new Set(values(run, "final"))];
  return firsts.filter((value, at) => firsts.slice(0, at).some((earlier) => earlier > value)).length;
}

const generations = (run: Recording): number =>
  new Set(run.sent<any>("JoinGroupResponse").flatMap(({ data }) => (data.error === "" ? data.generation : []))).size;

/** Under the eager protocol a consumer owns partitions from a JoinGroup response until it joins again or shuts down. */
function unownedNs(run: Recording): number {
  const closes = run.sent<any>("OffsetCommit").filter(({ data }) => "leaves" in data);
  const packets = [...run.delivered<any>("JoinGroupResponse"), ...run.sent<any>("JoinGroup"), ...closes];
  const [owned, releasedAt] = [new Map<number, string[]>(), new Map<string, number>()];
  let total = 0;
  for (const { time, from, to, data } of packets.sort((a, b) => a.time - b.time)) {
    if (data.type !== "JoinGroupResponse") {
      for (const partition of owned.get(from) ?? []) releasedAt.set(partition, time);
      owned.delete(from);
    } else if (!owned.has(to)) {
      owned.set(to, data.assignment);
      for (const partition of data.assignment) total += time - (releasedAt.get(partition) ?? time);
    }
  }
  return total;
}

/** A server that takes so long for each record, and starts on its backlog at `resumedNs`, is first idle after this. */
function busyPeriodNs(run: Recording, pausedNs: number, resumedNs: number, serviceNs: number): number {
  let free = resumedNs;
  for (const { time } of sends(run, "ok").filter((one) => one.time > pausedNs)) {
    if (time > free) break;
    free += serviceNs;
  }
  return free - resumedNs;
}

/** Replays the fetched records through a watermark that advances every 200 ms. */
function late(run: Recording, latenessNs: number): number {
  const arrivals = run
    .delivered<any>("FetchResponse")
    .flatMap(({ time, data }) =>
      Object.values<any>(data.partitions).flatMap(({ batches }) =>
        batches.flatMap(({ records }: any) => records.map(({ timestamp }: any) => ({ time, timestamp }))),
      ),
    );
  return arrivals.filter(({ time, timestamp }) => {
    const tick = Math.floor(time / 200e6) * 200e6;
    const newest = Math.max(...arrivals.filter((one) => one.time < tick).map((one) => one.timestamp));
    return (Math.floor(timestamp / (5 * SECOND)) + 1) * 5 * SECOND + latenessNs <= newest - SECOND;
  }).length;
}

function openTransaction(run: Recording) {
  const isCrashed = ({ data }: any) => (data.transactionalId ?? data.marker.id) === "producer-2";
  const opened = run.delivered<any>("AddPartitionsToTxn").filter(isCrashed).at(-1)!.time;
  const aborted = run
    .sent<any>("WriteTxnMarker")
    .find((one) => isCrashed(one) && one.data.marker.outcome === "abort")!.time;
  const appended = new Map(
    run
      .delivered<any>("Produce")
      .flatMap(({ time, data }) => data.batches[0].records.map(({ value }: any) => [value, time])),
  );
  const waits = polled(run, "consumer").map(({ value, time }) => time - (appended.get(value) as number));
  return { "transactions.expired.maxNs": aborted - opened, "records.age.maxNs": Math.max(...waits) };
}

/** The offsets that a group committed in the end, which with `commit: after` trail by at most a poll for each member. */
const committed = (run: Recording, untilNs = Infinity): number =>
  Object.values<number>(
    Object.assign({}, ...run.sent<any>("OffsetCommit").map(({ time, data }) => time < untilNs && data.offsets)),
  ).reduce((a, b) => a + b, 0);

type Counts = { readonly [metric: string]: number | readonly [min: number, max: number] };

const counts: { readonly [name: string]: (run: Recording, isChanged: boolean) => Counts } = {
  "kafka/acks-all-loses-data": (run) => ({ "writes.lost": lost(run), "operations.ok": sends(run, "ok").length }),
  "kafka/retries-reorder": (run) => ({
    "log.reordered.count": reordered(run),
    "log.duplicates.count": repeats(values(run, "final")),
    "operations.invoked": sends(run, "invoke").length,
  }),
  "kafka/duplicates-after-crash": (run) => ({
    "records.duplicated.count": repeats(values(run, "consumer")),
    "records.consumed.count": new Set(values(run, "consumer")).size,
  }),
  "kafka/rolling-restart": (run) => ({
    "rebalances.count": generations(run),
    "partitions.unowned.sumNs": unownedNs(run),
  }),
  "kafka/more-consumers-more-lag": (run) => ({
    "records.consumed.count": [committed(run), values(run, "consumer").length],
    "operations.ok": sends(run, "ok").length,
    "partitions.unowned.sumNs": unownedNs(run),
    // Lag is measured once a second, and the workload ends a second before the run.
    "group.lag.last": [sends(run, "ok").length - committed(run), sends(run, "ok").length - committed(run, 49 * SECOND)],
  }),
  "kafka/backlog-drains": (run, isChanged) => ({
    "backlog.drainTime.maxNs": busyPeriodNs(run, 5 * SECOND, 15 * SECOND, isChanged ? 50e6 : 100e6),
  }),
  "kafka/open-transaction": openTransaction,
  "kafka/late-event": (run, isChanged) => ({
    "records.late.count": late(run, isChanged ? 10 * SECOND : 0),
    "records.consumed.count": values(run, "consumer").length,
  }),
};

const questions = bundled("kafka").filter((name) => parse(bundledScenarios[name]!).question !== undefined);

it("every Kafka question has an independent count", () =>
  expect(questions.toSorted()).toEqual(Object.keys(counts).sort()));

it.each(questions)("%s quotes true figures, with and without its change", slow, (name) => {
  const scenario = parse(bundledScenarios[name]!);
  const { answer, changed } = scenario.question!;
  const quoted = [...answer.matchAll(/\{([\w.]+)/g)].map(([, metric]) => metric);
  const figures = [scenario, changed!].map((one, at) => {
    const run = record(one);
    if (at === 0) expect(run.result.verdict).toBe("pass");
    const counted = counts[name]!(run, at === 1);
    expect(
      Object.keys(counted)
        .map((metric) => metric.replace(/Ns$/, ""))
        .sort(),
    ).toEqual([...new Set(quoted)].sort());
    for (const [metric, count] of Object.entries(counted)) {
      // The two ends of a duration are seen a message's latency apart.
      const slack = metric.endsWith("Ns") ? 0.02 : 0;
      const [min, max] = typeof count === "number" ? [count * (1 - slack), count * (1 + slack)] : count;
      expect(run.result.metrics[metric], metric).toBeGreaterThanOrEqual(min);
      expect(run.result.metrics[metric], metric).toBeLessThanOrEqual(max);
    }
    return counted;
  });
  expect(figures[1]).not.toEqual(figures[0]);
});

it("outages/kafka-2013 loses what the final reads lack, and nothing with its fix", () => {
  const scenario = parse(bundledScenarios["outages/kafka-2013"]!);
  const [run, cured] = [record(scenario), record(scenario.incident!.cured)];
  expect(run.result.metrics["writes.lost"]).toBe(lost(run));
  expect(lost(run)).toBeGreaterThan(400);
  expect([run.result.verdict, lost(cured), cured.result.verdict]).toEqual(["pass", 0, "pass"]);
});
