/**
 * Finds the suspect of a failure: the first call in which the failing code acts differently from an alternative
 * (`../alternatives.ts`) that passes the same scenario. Each recorded call is repeated twice on its recorded state, with
 * the failing code and with the alternative's, and `contrast.ts` compares the two results. A variant is not compared with
 * its whole base, but only in the one function that `replacements.ts` blames.
 */
import type { SourceLine, Suspect } from "../../../explain/steps/index.ts";
import { listOf } from "../../../explain/value.ts";
import { repeatCall, type Repeated } from "../../calls/repeat.ts";
import type { State } from "../../../runtime/snapshot.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Alternative } from "../alternatives.ts";
import { codeOf, isLost, isRestart, record, type Call } from "./calls.ts";
import type { Failure } from "./start.ts";
import { contrastOf, timerContrast, type Contrast } from "./contrast.ts";
import type { Entry } from "./entries.ts";
import { stackOfSwitch } from "./lines.ts";
import { withBlamedRestored } from "./replacements.ts";
import { renamed } from "./shown.ts";
import type { Need } from "./slice.ts";
import type { AnyProtocol } from "../../../protocol.ts";

/** From `Contrast`, `own` says what the failing code does in the call, and `other` what the alternative does. */
export interface Divergence extends Contrast {
  readonly call: Call;
  readonly alternative: Alternative;
  /** Where it reads the option or calls the rule that makes the difference. */
  readonly stack?: Error | undefined;
  /** The replaced rules that make the difference. */
  readonly rules: readonly NamedRule[];
  /** A variant's own handler, if that makes the difference. */
  readonly replacedHandler?: object | undefined;
}

type NamedRule = readonly [name: string, rule: object];

type Differs = (repeated: Repeated) => boolean;

export function firstDivergence(
  needs: ReadonlyMap<Call, Need>,
  alternatives: readonly Alternative[],
  failure: Failure,
): Divergence | undefined {
  const neededCalls = failure.calls.filter((call) => needs.has(call));
  const sameInNeededCalls: Alternative[] = [];
  const isFix = (alternative: Alternative): boolean => alternative.isBase === true || passes(alternative, failure);
  for (const candidate of alternatives) {
    const alternative = candidate.isBase ? narrowedBase(candidate, failure) : candidate;
    if (alternative === undefined) continue;

    const divergence = divergenceAmong(neededCalls, needs, alternative, failure);
    if (divergence === undefined) sameInNeededCalls.push(alternative);
    else if (isFix(alternative)) return divergence;
  }

  // A call that gave up changed nothing, so it is not among the needed ones.
  for (const alternative of sameInNeededCalls) {
    if (!isFix(alternative)) continue;
    const divergence = divergenceAmong(failure.calls, undefined, alternative, failure);
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

/** The variant with one function of its base, which is known to pass. */
function narrowedBase(base: Alternative, failure: Failure): Alternative | undefined {
  const passesWith = (protocol: AnyProtocol): boolean => passes({ ...base, protocol }, failure);
  const protocol = withBlamedRestored(failure.protocol, base.protocol, passesWith);
  return protocol && { ...base, protocol };
}

/** Reruns the scenario with the alternative, and says whether the failure is gone. */
function passes({ protocol, options }: Alternative, { scenario, subject, guard, steps }: Failure): boolean {
  const world = { ...scenario.world, options: { ...scenario.world.options, ...options } };
  const changed: Scenario = { ...scenario, protocol, world };
  try {
    const { result, isComplete } = record(changed, { maxSteps: 4 * steps + 10_000, wants: () => false, guard });
    if (!isComplete || result.violations.length > 0) return false;

    const name = subject.kind === "violation" ? "invariants" : subject.name;
    const check = result.expectations.find((expectation) => expectation.name === name);
    if (!subject.isExpected) return check?.verdict === "pass";
    // The scenario expects the failure, so a correct version lacks it.
    return name === "invariants" || check?.symptom === "absent";
  } catch {
    // A variant's other functions may not work with the one of its base.
    return false;
  }
}

function divergenceAmong(
  calls: readonly Call[],
  needs: ReadonlyMap<Call, Need> | undefined,
  alternative: Alternative,
  failure: Failure,
): Divergence | undefined {
  for (const call of calls) {
    const divergence =
      divergenceInDurability(call, alternative, failure) ??
      divergenceInHandler(call, needs?.get(call), alternative, failure);
    if (divergence !== undefined) return divergence;
  }
  return undefined;
}

/** A restart diverges if it loses a field that only the alternative declares as durable. */
function divergenceInDurability(call: Call, alternative: Alternative, { protocol }: Failure): Divergence | undefined {
  const isDurableIn = (version: AnyProtocol, field: string) => codeOf(version, call).durable?.includes(field);
  const lostFields = call.writes
    .filter((write) => isLost(write, call))
    .filter(({ field }) => isDurableIn(alternative.protocol, field) && !isDurableIn(protocol, field))
    .map((write) => renamed(protocol, call, write).field);
  if (lostFields.length === 0) return undefined;

  return { call, alternative, ...inWords(`loses ${listOf([...new Set(lostFields)])}`, "restores that"), rules: [] };
}

/** Without a `need`, this also compares the timers that the two versions set. */
function divergenceInHandler(
  call: Call,
  need: Need | undefined,
  alternative: Alternative,
  { protocol, calls, invariant }: Failure,
): Divergence | undefined {
  const failingCode = codeOf(protocol, call);
  const otherCode = codeOf(alternative.protocol, call);
  const otherHandler = handlerFor(call, otherCode);
  if (typeof otherHandler !== "function") return undefined;

  const options = { ...(call.options as State), ...(call.part === undefined && alternative.options) };
  const replacements = {
    context: { options, rules: otherCode.rules },
    handler: (args: readonly unknown[]) => otherHandler(...args),
  };
  const failing = repeatCall(call, call.booted);
  const other = repeatCall(call, call.booted, replacements);
  if (other.error !== undefined) return undefined;
  const isRepeatable = contrastOf(call, failing) === undefined;
  if (!isRepeatable) return undefined;

  const contrastInTimers = (repeated: Repeated) => (need === undefined ? timerContrast(failing, repeated) : undefined);
  // A `persist` makes no difference to a node that never restarts.
  const restartsLater = calls.some(
    (later) => later.owner === call.owner && later.index > call.index && isRestart(later),
  );
  const relevantPart = (repeated: Repeated): Repeated => (restartsLater ? repeated : withoutPersists(repeated));
  const named = (entry: Entry): Entry => renamed(protocol, call, entry);
  const checked = Object.assign({}, ...invariant.fields.values());
  const contrast =
    call.thrown === undefined
      ? (contrastOf(relevantPart(failing), relevantPart(other), need, writtenKeys(call), named, checked) ??
        contrastInTimers(other))
      : inWords("throws", undefined);
  if (contrast === undefined) return undefined;

  const differs: Differs = (repeated) => (contrastOf(failing, repeated) ?? contrastInTimers(repeated)) !== undefined;
  const rules = decidingRules(call, failingCode, otherCode, differs);
  const stack = alternative.options
    ? stackOfSwitch(call, "options", alternative.options, differs)
    : stackOfSwitch(call, "rules", otherCode.rules ?? {}, differs);
  const isInHandler = alternative.isBase && rules.length === 0 && handlerFor(call, failingCode) !== otherHandler;
  const replacedHandler = isInHandler ? handlerFor(call, failingCode) : undefined;
  return { call, alternative, ...contrast, rules, stack, replacedHandler };
}

// oxlint-disable-next-line id-denylist
const inWords = (failing: string, other: string | undefined): Contrast => ({ own: failing, other });

/** The function in `code` that would handle the call's input, such as `code.onMessage.Accept`, if there is one. */
function handlerFor({ isClient, hook, entry }: Call, code: AnyProtocol) {
  const handlerOrTable = Object(isClient ? code.client : code)[hook];
  return entry === "" ? handlerOrTable : handlerOrTable?.[entry];
}

function withoutPersists(repeated: Repeated): Repeated {
  return { ...repeated, effects: repeated.effects.filter(({ method }) => method !== "persist") };
}

function writtenKeys({ writes }: Call): string[] {
  const segments = writes.flatMap((write) => write.segments);
  return segments.filter(({ isKey }) => isKey).map(({ name }) => name);
}

/** The failing rules for which the call acts differently once that rule alone is the correct one. */
function decidingRules(call: Call, failing: AnyProtocol, correct: AnyProtocol, differs: Differs): NamedRule[] {
  const deciding: NamedRule[] = [];
  for (const [name, correctRule] of Object.entries(correct.rules ?? {})) {
    const failingRule = failing.rules?.[name];
    if (correctRule === failingRule) continue;

    const repeated = repeatCall(call, call.booted, { context: { rules: { ...failing.rules, [name]: correctRule } } });
    if (differs(repeated)) deciding.push([name, failingRule]);
  }
  return deciding;
}

/** Words a divergence. `step` is the position of its call among the steps, and `place` its source line. */
export function suspectOf(
  divergence: Divergence,
  step: number,
  place: string | undefined,
  lineOfRule: ((name: string, rule: object) => SourceLine | undefined) | undefined,
): Suspect {
  const { call, alternative } = divergence;
  const sources = divergence.rules.map(([name, rule]) => lineOfRule?.(name, rule));
  const rules = divergence.rules.map(([name], position) => {
    const source = sources[position];
    return source === undefined ? name : `${name} (${source.file}:${source.line})`;
  });

  const cited = place === undefined ? "" : ` (${place})`;
  const through = rules.length === 0 ? "" : `, through the replaced rule ${listOf(rules)}`;
  const behaviour = divergence.own ?? "omits an effect";
  const correct = `${alternative.what}, it ${divergence.other ?? "does not"}.`;
  const difference = `${call.name}${cited}${through}. Here it ${behaviour}; ${correct}`;

  // Three lines: where, what it does, and what correct code does. A rule's own line says more than that of its caller.
  const where = `${call.node}'s ${call.name}${through}${sources.some((source) => source !== undefined) ? "" : cited}`;
  const brief = [where, `Here it ${behaviour}.`, correct[0]!.toUpperCase() + correct.slice(1)].join("\n");
  return {
    step,
    handler: call.name,
    place,
    behaviour,
    passing: { runs: 1, alike: 0 },
    failing: { runs: 1, alike: 1 },
    strength: alternative.strength,
    text: `step ${step + 1}, ${difference} The failure does not occur ${alternative.what}, and this is the first step that differs.`,
    brief,
  };
}
