/**
 * Checks a scripted workload, in which the scenario lists each operation as a step: c1 reads `cart` at 3 s, from n2, and
 * should get 1. This gives:
 *
 * - the check `returns`: each step returned the value that the script expects;
 * - notes on steps that did not run as written, such as one that another node than its `to` answered.
 */
import { models } from "../../check/index.ts";
import { valueText } from "../../check/models/model.ts";
import { shown } from "../../check/words.ts";
import { familyOf, LOCAL_READS } from "../../explain/families.ts";
import { countOf, formatInstant } from "../../explain/index.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { REPLACES } from "../../protocol/observation/blind-writes.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { CALL } from "../../trace/service-names.ts";
import type { ScriptedOperation } from "../../world/config.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

/** The event that ended an operation: `ok`, `fail`, or `info` if its outcome is unknown. */
type EndEvent = Pick<TraceEvent, "id" | "kind" | "time" | "name" | "data" | "reason">;

interface StepOutcome {
  readonly step: ScriptedOperation;
  /** `c1's read of cart at 3s` */
  readonly text: string;
  /** Undefined if it never started. Its `name` differs from the step's `f` if the client ran something else instead. */
  readonly end: EndEvent | undefined;
}

const RETURNS = "returns";

/** Random or generated faults change what a script's steps return, so such a run skips the check. */
export function checksReturns({ scenario, options }: Run): boolean {
  if (scenario.random !== undefined || options.isGenerated === true) return false;
  return scenario.world.workload.script?.some(({ returns }) => returns !== undefined) === true;
}

export function observeScript(run: Run): Observer | undefined {
  const { script } = run.scenario.world.workload;
  if (script === undefined || script.every(({ f }) => f === CALL)) return undefined;

  const endByOperation = new Map<number, EndEvent>();
  function event({ id, kind, time, name, data, reason, operation }: TraceEvent): void {
    const isEnd = kind === "ok" || kind === "fail" || kind === "info";
    if (isEnd) endByOperation.set(operation, { id, kind, time, name, data, reason });
  }

  function outcomeOf(step: ScriptedOperation): StepOutcome {
    const client = run.world.clients[step.client]!;
    const action = step.key === "" ? step.f : `${step.f} of ${step.key}`;
    const text = `${client.id}'s ${action} at ${formatInstant(step.at)}`;
    return { step, text, end: endByOperation.get(client.scripted.get(step) ?? -1) };
  }

  return {
    sinks: [{ takesRoutine: false, takesAnnotations: false, event }],
    checks() {
      const checked = script.filter(({ returns }) => returns !== undefined);
      if (checked.length === 0) return {};
      if (checksReturns(run)) return { expectations: [judgeReturns(checked.map(outcomeOf), run)] };
      return { notAsked: [{ name: RETURNS, reason: "random faults change what a script's steps return" }] };
    },
    remarks() {
      const outcomes = script.map(outcomeOf);
      const notes = [noTargetNote, retryNote, redirectNote, unreadWriteNote, notRunNote];
      return notes.flatMap((note) => note(outcomes, run) ?? []);
    },
  };
}

/** The first wrong result fails the check. Otherwise, a step without a result leaves it unknown. */
function judgeReturns(outcomes: readonly StepOutcome[], run: Run): ExpectationResult {
  const isEqual = equalityOf(run);
  const result = { name: RETURNS, examined: { count: outcomes.length, noun: "step" } };

  let firstUnknown: string | undefined;
  for (const { step, text, end } of outcomes) {
    const expected = shown(step.returns);
    if (end?.name !== step.f) {
      firstUnknown ??= `${text} should return ${expected}, but it did not run.`;
    } else if (end.kind === "info") {
      firstUnknown ??= `${text} should return ${expected}, but it got no result (${end.reason}).`;
    } else if (end.kind === "fail" || !isEqual(end.data, step.returns)) {
      const actual = end.kind === "fail" ? `failed (${end.reason})` : `returned ${shown(end.data)}`;
      const detail = `${text} ${actual}, but the script expects ${expected}.`;
      return { ...result, verdict: "fail", detail, key: step.key, event: end.id, atNs: end.time };
    }
  }

  if (firstUnknown !== undefined) return { ...result, verdict: "unknown", detail: firstUnknown };
  return {
    ...result,
    verdict: "pass",
    detail: `${countOf(outcomes.length, "step")} returned what the script expects.`,
  };
}

/** The order of a collection's elements matters only if the data model is a list. */
function equalityOf({ scenario: { model } }: Run): (a: unknown, b: unknown) => boolean {
  const collection = (typeof model === "string" ? models[model] : model)?.collection;
  const ignoresOrder = collection !== undefined && collection !== "list";
  const canonical = (value: unknown): string =>
    valueText(ignoresOrder && Array.isArray(value) ? value.map(valueText).sort() : value);
  return (a, b) => canonical(a) === canonical(b);
}

// Each note is about the first step that it applies to.

/** A step was addressed to a role, such as the leader, and no node had it. */
function noTargetNote(outcomes: readonly StepOutcome[], { world }: Run): Remark | undefined {
  const first = outcomes.find(({ step }) => world.clients[step.client]!.unrouted.has(step));
  return first && remark("script.noTarget", first.text, first.step.toRole!);
}

/** A retry can cross a partition, and then the script tests something other than its `to` says. */
function retryNote(outcomes: readonly StepOutcome[], { world }: Run): Remark | undefined {
  const retried: { text: string; sentTo: string; retriedAt: string }[] = [];
  for (const { step, text } of outcomes) {
    const { routes, scripted } = world.clients[step.client]!;
    const route = routes.get(scripted.get(step) ?? -1) ?? [];
    const [sentTo, ...retries] = route.map((node) => world.nameOf(node));
    const retriedAt = retries.find((node) => node !== sentTo);
    if (sentTo !== undefined && retriedAt !== undefined) retried.push({ text, sentTo, retriedAt });
  }
  if (retried.length === 0) return undefined;

  const { text, sentTo, retriedAt } = retried[0]!;
  return remark("script.retried", text, { sentTo, retriedAt, others: retried.length - 1 });
}

/** After a redirect, a step tests another node than its `to`. A step that an option would keep there comes first. */
function redirectNote(outcomes: readonly StepOutcome[], run: Run): Remark | undefined {
  const { world } = run;
  const localReads = settingForLocalReads(run);

  const redirected: { text: string; sentTo: string; answeredBy: string; option: string | null }[] = [];
  for (const { step, text } of outcomes) {
    const client = world.clients[step.client]!;
    const operation = client.scripted.get(step) ?? -1;
    const route = client.routes.get(operation) ?? [];
    const responder = client.answeredBy.get(operation);
    // A retry has its own note.
    if (responder === undefined || route.includes(responder)) continue;

    const option = step.f === "read" ? localReads : null;
    redirected.push({ text, sentTo: world.nameOf(route[0]!), answeredBy: world.nameOf(responder), option });
  }

  const first = redirected.find(({ option }) => option !== null) ?? redirected[0];
  if (first === undefined) return undefined;
  const { text, ...details } = first;
  return remark("script.redirected", text, { ...details, others: redirected.length - 1 });
}

/** The setting with which any node answers reads itself. Null if the protocol has none, or it is in use already. */
function settingForLocalReads({ world, scenario: { protocol } }: Run): string | null {
  const { option = "", value } = LOCAL_READS.get(familyOf(protocol.name) ?? "") ?? {};
  const isAvailable = protocol.options?.[option] !== undefined && Object(world.config.options)[option] !== value;
  return isAvailable ? `${option}: ${value}` : null;
}

/** A client writes twice to a multi-value register without a read in between, and may expect one value. */
function unreadWriteNote(outcomes: readonly StepOutcome[], { scenario: { protocol } }: Run): Remark | undefined {
  if (protocol.options?.[REPLACES] === undefined) return undefined;

  const previousSteps = new Map<string, ScriptedOperation>();
  for (const { step, text } of outcomes) {
    const clientAndKey = `${step.client} ${step.key}`;
    const previous = previousSteps.get(clientAndKey);
    if (step.replacesSeen && previous?.replacesSeen) return remark("meaning.unreadWrite", text);
    previousSteps.set(clientAndKey, step);
  }
  return undefined;
}

/** A step was due before the end of the run, and its client ran nothing, or another operation. */
function notRunNote(outcomes: readonly StepOutcome[], { world }: Run): Remark | undefined {
  const notRun = outcomes.filter(({ step, end }) => step.at < world.now && end?.name !== step.f);
  const [first] = notRun;
  return first && remark("script.notRun", first.text, { instead: first.end?.name ?? null, others: notRun.length - 1 });
}
