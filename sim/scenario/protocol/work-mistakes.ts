/**
 * Validates a protocol's `work`: the kinds of item that it processes, such as jobs, each with the events that accept
 * and complete an item. Only the first problem of each kind is reported. `BAD_OUTCOMES` are the fields for the other
 * ways in which an item can end. Each maps event names to the words that reports use for them.
 */
import { isRecord } from "../../data/is-record.ts";
import { BAD_OUTCOMES, WORK_METRIC, workMetric } from "../../metrics/work/balance.ts";
import type { AnyProtocol, Work } from "../../protocol.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import type { PartMistake } from "./protocol-parts.ts";

const EXAMPLE =
  'For example: work: { jobs: { noun: "job", key: "id", accepted: "job.accepted", completed: "job.done" } }';
const REQUIRED = ["noun", "key", "accepted", "completed"] as const;
const FIELDS = [...REQUIRED, ...BAD_OUTCOMES, "verb", "duplicated", "durable", "held", "within", "derivedBy"];

export const wrongWork = (protocol: AnyProtocol): PartMistake[] => [...kindErrors(protocol), ...metricErrors(protocol)];

function metricErrors({ work = {}, metrics = {} }: AnyProtocol): PartMistake[] {
  return Object.entries(metrics).flatMap(([name, { work: kind }]) => {
    if (kind === undefined || Object.hasOwn(work, kind)) return [];
    const message = `the metric \`${name}\` is about the undeclared work \`${kind}\`${didYouMean(String(kind), Object.keys(work))}`;
    return [{ message, hint: EXAMPLE, about: name }];
  });
}

function kindErrors({ work = {}, events = {} }: AnyProtocol): PartMistake[] {
  return Object.entries(work).flatMap(([name, kind]) => {
    const problem = fieldProblem(name, kind) ?? eventProblem(kind, Object.keys(events));
    return problem === undefined ? [] : [{ message: `the work \`${name}\` ${problem}`, hint: EXAMPLE, about: name }];
  });
}

const isTextTable = (value: unknown): boolean =>
  isRecord(value) && Object.values(value).every((text) => typeof text === "string");

/** The first problem, as the rest of a sentence that starts with "the work `name`". */
function fieldProblem(name: string, work: Work): string | undefined {
  // The name becomes part of metric names, so test it by building one.
  if (!new RegExp(WORK_METRIC).test(workMetric(name, "open"))) return "needs a name of letters, digits, _ and -";

  const unknown = Object.keys(work).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) return `has the unknown field \`${unknown}\`${didYouMean(unknown, FIELDS)}`;
  const missing = REQUIRED.find((field) => typeof work[field] !== "string");
  if (missing !== undefined) return `needs \`${missing}\`, a string`;

  const { verb = "", held, within, derivedBy } = work;
  const invalidOutcome = BAD_OUTCOMES.find((field) => !isTextTable(work[field] ?? {}));
  if (invalidOutcome !== undefined) {
    return `needs words by event in \`${invalidOutcome}\`, as in { "job.died": "dead-lettered" }`;
  }
  if (typeof verb !== "string") return "has a `verb` that is not a string";
  if (held !== undefined && [held?.event, held?.field].some((part) => typeof part !== "string")) {
    return "needs `event` and `field` in `held`";
  }
  if (within !== undefined && typeof within !== "function") return "needs a function of the options in `within`";
  if (derivedBy !== undefined && (typeof derivedBy?.begin !== "function" || !derivedBy.onEvent)) {
    return "needs `begin` and `onEvent` in `derivedBy`";
  }
  return undefined;
}

/** No event may be used twice. If the protocol declares any `events`, it must declare those that its work uses. */
function eventProblem(work: Work, declared: readonly string[]): string | undefined {
  const used = [work.accepted, work.completed, ...BAD_OUTCOMES.flatMap((outcome) => Object.keys(work[outcome] ?? {}))];
  if (work.duplicated !== undefined) used.push(work.duplicated);
  const repeated = used.find((event, at) => used.indexOf(event) < at);
  if (repeated !== undefined) return `uses the event \`${repeated}\` twice`;

  // With `derivedBy`, the protocol emits the events that `onEvent` handles, and the others are derived from those.
  const emitted = [
    ...(work.derivedBy ? Object.keys(work.derivedBy.onEvent) : used),
    ...(work.held ? [work.held.event] : []),
  ];
  const unknown = declared.length === 0 ? undefined : emitted.find((event) => !declared.includes(event));
  return unknown && `uses the event \`${unknown}\`, which is not in \`events\`${didYouMean(unknown, declared)}`;
}
