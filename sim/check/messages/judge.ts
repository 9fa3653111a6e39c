/**
 * Logs of messages as Kafka has them, and the systems that speak like it: whether each acknowledged message is at one offset, and is
 * not lost, nor passed over. Source: jepsen.tests.kafka. The checkers' README lists where this differs from it.
 */
import { sumBy } from "../../data/sum.ts";
import { UNKNOWN } from "../beginnings.ts";
import { CheckError } from "../check-error.ts";
import { weigh } from "../evidence.ts";
import { mustFit, type Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { failureAt, type Verdict } from "../verdict.ts";
import { count, shown, Words } from "../words.ts";
import { type Finding, logName, rules, told as describe } from "./anomalies.ts";
import { consumerFindings } from "./consumers.ts";
import { consumption } from "./consumption.ts";
import { readCycles } from "./cycles.ts";
import { FinalPolls, type Missing } from "./final-polls.ts";
import { inSteps, misfitOf } from "./plain.ts";
import { type Partition, partitionsOf, withEarlier } from "./partitions.ts";
import { say } from "../sentence.ts";

/** Throws a {@link HistoryError} with every mistake and its place. */
export function judgeMessages(told: readonly Operation[], lines?: readonly number[], initial?: unknown, hasIdleClients = false): Verdict {
  if (initial !== undefined && initial !== UNKNOWN) throw new CheckError("the kafka model starts with empty logs; the only other initial state is `--initial unknown`");
  mustFit(told, misfitOf, lines);
  const operations = told.map(inSteps);
  const base = { consistency: "delivered", model: "kafka", algorithm: "comparison of offsets", operations: operations.length, explored: operations.length };
  const words = new Words(operations);
  const byKey = partitionsOf(operations);
  const partitions = [...byKey.values()].map((partition) => (initial === UNKNOWN ? withEarlier(partition) : partition));
  const plain = new Set(operations.filter((operation, at) => operation !== told[at]));
  const isPlain = (operation: Operation): boolean => plain.has(operation);
  const finalPolls = new FinalPolls(operations, isPlain);
  const byRules = rules.flatMap((rule) => partitions.flatMap((partition) => rule(partition, words) ?? []));
  const missing = partitions.flatMap((partition) => finalPolls.missingFrom(partition));
  const findings = [...byRules, ...unseen(missing, words), ...readCycles(partitions, operations, words), ...consumerFindings(byKey, operations, isPlain, words)];
  const [first] = findings;
  if (first === undefined) return { ...base, ...withoutAnomalies(partitions, [...plain].some(({ f }) => f === "send") ? "key" : "partition", hasIdleClients) };
  const failure = { ...failureAt(first.operations), key: "", anomaly: first.anomaly };
  return { ...base, verdict: "fail", detail: `${first.anomaly}: ${first.detail}`, anomalies: [...new Set(findings.map(({ anomaly }) => anomaly))], failure };
}

function unseen(missing: readonly Missing[], words: Words): Finding[] {
  const [first] = missing;
  if (first === undefined) return [];
  const { message, finalRead, wasPolled } = first;
  const { value, key, offset, operation } = message;
  const sent = say`${describe(message, words)} put ${shown(value)} ${offset === null ? "in" : `at offset ${offset} of`} ${logName(key)}`;
  const read = say`the final read, ${describe({ operation: finalRead }, words)},`;
  const lost = `${count(missing.length, "message")} ${missing.length === 1 ? "was" : "were"} lost`;
  const why = wasPolled ? say`${read} no longer returned it` : say`it was never polled, although ${read} reached the end of the log`;
  const committed = operation.outcome === "info" ? " (it committed, because another of its messages was polled)" : "";
  return [{ anomaly: "unseen", detail: say`${lost}: ${sent}${committed}, but ${why}`, operations: [operation, finalRead] }];
}

const NEEDS_FINAL_READ = "To decide, poll every log to its end after the last send. In a scenario, set `workload.final`.";

/** `unit`: a protocol's `send` names a key, and several keys may share a partition. */
function withoutAnomalies(partitions: readonly Partition[], unit: "key" | "partition", hasIdleClients: boolean): Pick<Verdict, "verdict" | "detail" | "hint" | "evidence"> {
  const sum = (of: (partition: Partition) => number): number => sumBy(partitions, (partition) => of(partition));
  const sent = sum(({ acknowledged }) => acknowledged.length);
  if (sent === 0) return { verdict: "unknown", detail: "no send was acknowledged, so there is nothing to check" };
  const unpolled = sum(({ acknowledged, polled }) => {
    const seen = new Set(polled.map(({ value }) => valueText(value)));
    return acknowledged.filter(({ value }) => !seen.has(valueText(value))).length;
  });
  if (unpolled === 0) {
    const evidence = consumption(partitions, hasIdleClients);
    const { verdict, reason = evidence.note } = weigh(false, evidence);
    const detail = `${count(sent, "message")} acknowledged and polled ${unit === "key" ? "on" : "in"} ${count(partitions.length, unit)}; none lost`;
    return { verdict, detail: reason === undefined ? detail : `${detail}, but ${reason}`, evidence };
  }
  const detail = `${count(unpolled, "acknowledged message")} ${unpolled === 1 ? "was" : "were"} never polled, and no final read shows whether ${unpolled === 1 ? "it is" : "they are"} still in the log`;
  return { verdict: "unknown", detail, hint: NEEDS_FINAL_READ };
}
