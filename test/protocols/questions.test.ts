/** Every number in a bundled answer equals a count made from the run's messages or history, with and without the change. */
import { describe, expect, it } from "vitest";
import { bundledScenarios } from "../../sim/scenario/bundled.ts";
import { withAnswer } from "../../sim/scenario/outcome/question.ts";
import { bundled, runFile } from "./running.ts";
import { parse, record, type Recording } from "./wire.ts";
import { isNightly, slow, slowCases } from "../cases.ts";

type Receipt = { name: string; token: number };
type Change = { key: string; version: number };
/** A duration in nanoseconds. Answers round it, and percentiles come from a histogram. */
type Figure = number | { readonly ns: number };

const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];
const operations = ({ history }: Recording, type: string, f: string) =>
  history.filter((event) => event.type === type && event.f === f);

const jobs = (run: Recording): number => operations(run, "ok", "enqueue").length;
const receipts = (run: Recording, type: string): string[] =>
  distinct(run.sent<Receipt>(type).map(({ data }) => `${data.name} ${data.token}`)).map((text) => text.split(" ")[0]!);
const repeats = <T>(values: readonly T[]): T[] => values.filter((value, index) => values.indexOf(value) < index);
const duplicateWrites = (run: Recording): number => repeats(receipts(run, "Written")).length;
const duplicatedJobs = (run: Recording): number => distinct(repeats(receipts(run, "Written"))).length;
const deadLetters = (run: Recording): number => receipts(run, "Buried").length;
const redeliveries = (run: Recording): number =>
  repeats(operations(run, "ok", "dequeue").flatMap(({ value }) => value ?? [])).length;

/** Writes that the store acknowledged after it had responded to a later lease of the same job. */
function staleWrites(run: Recording): number {
  const highest = new Map<string, number>();
  const firstAcks = new Map<number, boolean>();
  for (const { data } of run.sent<Receipt>("Opened", "Written")) {
    highest.set(data.name, Math.max(data.token, highest.get(data.name) ?? 0));
    if (data.type === "Written" && !firstAcks.has(data.token))
      firstAcks.set(data.token, data.token < highest.get(data.name)!);
  }
  return [...firstAcks.values()].filter(Boolean).length;
}

/** When each completed job reached the queue, and when its deletion did. */
function lifetimes(run: Recording): { key: string; start: number; end: number }[] {
  const enqueues = run.delivered<{ key: string; value: number }>("Enqueue");
  const leased = run.sent<{ held: Receipt & { value: number } }>("Leased");
  const valueOf = new Map(leased.map(({ data }) => [data.held.name, data.held.value]));
  const deletes = run.delivered<Receipt & { outcome: string }>("Settle").filter(({ data }) => data.outcome === "done");
  return [...new Map(deletes.toReversed().map(({ data, time }) => [data.name, time]))].map(([name, end]) => {
    const { data, time } = enqueues.find((enqueue) => enqueue.data.value === valueOf.get(name))!;
    return { key: data.key, start: time, end };
  });
}

function percentile(run: Recording, share: number): Figure {
  const times = lifetimes(run).map(({ start, end }) => end - start);
  return { ns: times.sort((a, b) => a - b)[Math.ceil(share * times.length) - 1]! };
}

/** The p99 including jobs that have waited longer than the median at the end; then their number and longest wait. */
function tailWithBacklog(run: Recording): Figure[] {
  const done = lifetimes(run);
  const times = done.map(({ start, end }) => end - start).sort((a, b) => a - b);
  const enqueues = run.delivered<{ value: number }>("Enqueue").toReversed();
  const waits = [...new Map(enqueues.map(({ data, time }) => [data.value, time])).values()]
    .filter((time) => !done.some(({ start }) => start === time))
    .map((time) => run.result.virtualTimeNs - time)
    .filter((wait) => wait > times[times.length >> 1]!);
  const all = [...times, ...waits].sort((a, b) => a - b);
  return [{ ns: all[Math.ceil(0.99 * all.length) - 1]! }, waits.length, { ns: Math.max(...waits) }];
}

function outOfOrder(run: Recording): number {
  const all = lifetimes(run);
  return all.filter((job) => all.some(({ key, start, end }) => key === job.key && start < job.start && end > job.end))
    .length;
}

const changes = (run: Recording): number => operations(run, "ok", "write").length;
const published = (run: Recording): string[] =>
  run
    .delivered<{ events: Change[] }>("Publish")
    .flatMap(({ data }) => data.events.map(({ key, version }) => `${key} ${version}`));
const undelivered = (run: Recording): number => changes(run) - distinct(published(run)).length;
const republished = (run: Recording): number => repeats(published(run)).length;

function lateEvents(run: Recording): number {
  const arrivals = distinct(published(run)).map((text) => text.split(" "));
  return arrivals.filter(([key, version], index) =>
    arrivals.slice(0, index).some((earlier) => earlier[0] === key && Number(earlier[1]) > Number(version)),
  ).length;
}

const cancelled = (run: Recording): number => operations(run, "fail", "order").length;

/** Orders that the payment service (n3) was asked to refund, and whose last response from it confirms a charge. */
function stillCharged(run: Recording): number {
  const responses = run.sent<{ saga: number; isDone?: boolean }>("Did", "Undid").filter(({ from }) => from === 2);
  const last = new Map(responses.map(({ data }) => [data.saga, data]));
  const refunded = distinct(responses.filter(({ data }) => data.type === "Undid").map(({ data }) => data.saga));
  return refunded.filter((saga) => last.get(saga)!.isDone === true).length;
}

/** The figures that each answer must quote, in order. `isChanged` is true for the run with the question's change. */
const figures: { readonly [scenario: string]: (run: Recording, isChanged: boolean) => Figure[] } = {
  "work-queue/consumer-dies-before-acknowledging": (run) => [percentile(run, 1)],
  "work-queue/dies-after-the-work": (run) => [redeliveries(run), duplicateWrites(run)],
  "work-queue/lease-shorter-than-the-work": (run) => [duplicatedJobs(run), jobs(run)],
  "work-queue/new-field-breaks-old-workers": (run) => [deadLetters(run), jobs(run)],
  "work-queue/one-failure-repeats-the-batch": (run) => [duplicatedJobs(run), jobs(run), deadLetters(run)],
  "work-queue/prefetched-messages-expire": (run) => [duplicatedJobs(run), jobs(run)],
  "work-queue/throttled-consumer": (run, isChanged) => [
    ...(isChanged ? [] : [run.sent("Leased").length - receipts(run, "Renew").length]),
    deadLetters(run),
    jobs(run),
  ],
  "work-queue/one-poison-message": (run) => [percentile(run, 1), percentile(run, 0.5)],
  "work-queue/order-by-key-with-retries": (run, isChanged) => [
    outOfOrder(run),
    jobs(run),
    ...(isChanged ? tailWithBacklog(run) : [percentile(run, 0.99)]),
  ],
  "work-queue/sqs-visibility-timeout": (run) => [duplicatedJobs(run), jobs(run), deadLetters(run)],
  "work-queue/worker-wakes-up": (run) => [staleWrites(run), duplicatedJobs(run)],
  "outbox/crash-between-two-writes": (run) => [undelivered(run), changes(run)],
  "outbox/every-event-twice": (run, isChanged) => [republished(run), isChanged ? 0 : changes(run)],
  "outbox/refund-before-charge": (run) => [stillCharged(run), cancelled(run)],
  "outbox/several-relays": (run) => [lateEvents(run), changes(run)],
  "outbox/who-skipped-my-event": (run) => [undelivered(run), changes(run)],
};

const NS: { readonly [unit: string]: number } = { ms: 1e6, s: 1e9 };

function expectFigures(answer: string, wanted: readonly Figure[]): void {
  const quoted = [...answer.matchAll(/\b(\d[\d,]*(?:\.\d+)?)(ms|s)?\b/g)].map(([, digits = "", unit], index) => {
    const value = Number(digits.replaceAll(",", ""));
    const figure = wanted[index];
    if (unit === undefined || typeof figure !== "object") return value;
    return Math.abs((value * NS[unit]!) / figure.ns - 1) < 0.02 ? figure : { ns: value * NS[unit]! };
  });
  expect(quoted, answer).toEqual(wanted);
}

/** Runs a question with and without its change, and checks the figures of both answers. */
function checkedAnswers(name: string, ...settings: string[]): { verdict: string; answer: string; changed: string } {
  const scenario = parse(bundledScenarios[name]!, ...settings);
  const [first, second] = [record(scenario), record(scenario.question!.changed!)];
  const { answer, changed = "" } = withAnswer(first.result, scenario.question!, second.result).question!;
  expectFigures(answer, figures[name]!(first, false));
  expectFigures(changed, figures[name]!(second, true));
  return { verdict: first.result.verdict, answer, changed };
}

const all = ["work-queue", "outbox"].flatMap(bundled);
const questions = all.filter((name) => parse(bundledScenarios[name]!).question !== undefined);

/** CI runs these once, without their change. The first and the third are also counted below, in shorter runs. */
const LONG = [
  "outbox/crash-between-two-writes",
  "work-queue/sqs-visibility-timeout",
  "work-queue/dies-after-the-work",
  "work-queue/new-field-breaks-old-workers",
  "work-queue/one-poison-message",
  "work-queue/order-by-key-with-retries",
];
const counted = questions.filter((name) => isNightly || !LONG.includes(name));

describe("the bundled questions", () => {
  it("all have an independent count", () => expect(questions.toSorted()).toEqual(Object.keys(figures).sort()));

  it.each(counted)("%s quotes true figures, and its change gives a different answer", slow, (name) => {
    const { verdict, answer, changed } = checkedAnswers(name);
    expect(verdict).toBe("pass");
    expect(changed).not.toBe(answer);
  });

  it.each([
    ["work-queue/dies-after-the-work", "faults=[] workload.until=8s duration=18s", /^It did in this run/],
    ["work-queue/worker-wakes-up", "options.fencing=true", /^It did none in this run/],
    ["outbox/crash-between-two-writes", "faults=[] workload.until=5s duration=10s", /^No event was lost/],
    ["outbox/refund-before-charge", "seed=2", /^The customer\./],
  ])("%s stays true with %s", slow, (name, settings, opening) => {
    expect(checkedAnswers(name, ...settings.split(" ")).answer).toMatch(opening);
  });
});

// primary-backup/questions.test.ts runs the questions of that protocol, the second only in the nightly.
const checkedElsewhere = ["primary-backup/one-backup-stops-all", ...slowCases("primary-backup/what-a-failover-costs")];
const others = [...all, ...bundled("primary-backup")].filter(
  (name) => ![...counted, ...checkedElsewhere].includes(name),
);

it.each(others)("%s passes", slow, (name) => {
  const { verdict, expectations } = runFile(`scenarios/${name}.yaml`);
  expect([verdict, expectations.filter((one) => one.verdict !== "pass")]).toEqual(["pass", []]);
});
