/**
 * Finds what an invariant cannot see even if it rejects some damaged states, as when half of `a && b` is always true.
 * There are four types of blind spot:
 *
 * - `absent`: it reads a field that no state or event has;
 * - `word`: it compares a field with a string that the field never had;
 * - `filter`: its `fields` lists only constants, so no change triggers it;
 * - `unlisted`: its `fields` omits a field whose change would have shown a violation.
 *
 * An invariant's `fields` lists the state fields whose changes trigger it. The evidence comes from `Trials`, which
 * calls the invariant on recorded states after damaging them on purpose. It has a *pool* for each field that the
 * invariant read: the values that the field had in the recorded runs. `isPresent`: some state had the field.
 * `isTested`: the invariant checked whether it exists. `hasChanged`: its value changed.
 */
import type { BlindSpot } from "../../explain/remarks/untested-checks.ts";
import type { Invariant, View } from "../../protocol.ts";
import { derivedFrom, recordOf } from "../../protocol/invariants/check-record.ts";
import { callHook, hooksCalling } from "../../runtime/invariants/dispatch.ts";
import { LOOKED_UP } from "../../runtime/invariants/doubts.ts";
import { sourcesOf } from "../../runtime/invariants/proxy-safety.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { rerunWith } from "./recording.ts";
import type { Trials } from "./trials.ts";

/** A comparison of a field with a string literal (a "word"), such as `role === "primary"`. */
const COMPARISON = /\b(\w+)\s*[!=]==?\s*["'`]([\w -]+)["'`]/g;

/**
 * The blind spots that the runs so far suggest. A later run may show one to be false. One of type `word` must also be
 * confirmed with `rejectingOnlyWith`. `trials.hidden` is the result of `hiddenViolation`.
 */
export const suspectedSpots = (trials: Trials): BlindSpot[] => [
  ...absentFields(trials),
  ...absentEventFields(trials),
  ...unmatchedWords(trials),
  ...constantFilter(trials),
  ...(trials.hidden === undefined ? [] : [trials.hidden]),
];

/**
 * The state fields that the invariant read without testing for them, although no recorded state had them. Two kinds
 * of invariant are skipped: one that a scenario or a test `added`, because the verdict reports its missing fields, and
 * one for an optional feature (`onceShown`).
 */
function absentFields({ invariant, statePools }: Trials): BlindSpot[] {
  if (recordOf(invariant).origin === "added" || invariant.onceShown !== undefined) return [];
  return [...statePools]
    .filter(([field, { isPresent, isTested }]) => !isPresent && !isTested && !LOOKED_UP.test(field))
    .map(([path]) => ({ type: "absent", path }));
}

const absentEventFields = (trials: Trials): BlindSpot[] =>
  trials.absentEventFields.flatMap(({ event, field }) =>
    LOOKED_UP.test(field) ? [] : { type: "absent", path: field, event },
  );

/**
 * The changing fields that the invariant reads, and that its `fields` omits. Omitting one is safe only if a listed
 * field always changes with it.
 */
export function unlistedFields({ invariant: { fields, onChange }, statePools }: Trials): string[] {
  if (onChange === undefined || !fields?.length) return [];
  return [...statePools].flatMap(([field, { hasChanged }]) => (hasChanged && !fields.includes(field) ? field : []));
}

/**
 * Looks for a violation that `fields` hid. It reruns a scenario that passed, with one unlisted field added at a time.
 * A violation counts only if the rerun with the original list does not have it.
 */
export function hiddenViolation(trials: Trials, scenario: Scenario, maxSteps: number): BlindSpot | undefined {
  const { invariant } = trials;
  const violationWith = (fields: readonly string[]) =>
    rerunWith(scenario, derivedFrom(invariant, { ...invariant, fields }), maxSteps).violations.find(
      (violation) => violation.invariant === invariant.name,
    );

  const listed = invariant.fields ?? [];
  for (const path of unlistedFields(trials)) {
    const found = violationWith([...listed, path]);
    if (found === undefined) continue;
    if (violationWith(listed) === undefined) return { type: "unlisted", path, message: found.message };
  }
  return undefined;
}

/** The fields that never had any of the words that the source compares them with. */
function unmatchedWords({ invariant, statePools, fields }: Trials): BlindSpot[] {
  const comparisons = [...sourcesOf(recordOf(invariant)).join("\n").matchAll(COMPARISON)];
  return fields.flatMap(({ path, values = [] }) => {
    const words = comparisons.filter(([, field]) => field === path).map(([, , word]) => word!);
    if (words.length === 0 || values.length === 0) return [];

    const recorded = [...(statePools.get(path)?.scalars ?? [])];
    const isText = recorded.some((value) => typeof value === "string");
    const isMatched = words.some((word) => values.includes(word));
    return isText && !isMatched ? { type: "word", path, word: words[0]!, values } : [];
  });
}

/**
 * If every name in `fields` is a constant, no change triggers the invariant. A name that no node has is different: the
 * simulator then ignores the list, and checks every change.
 */
function constantFilter(trials: Trials): BlindSpot[] {
  const { fields: listed, onChange } = trials.invariant;
  if (onChange === undefined || !listed?.length) return [];

  const isConstant = (field: string): boolean => trials.poolOf(field).isPresent && !trials.poolOf(field).hasChanged;
  const changing = [...trials.statePools].find(([, { hasChanged }]) => hasChanged);
  if (changing === undefined || !listed.every(isConstant)) return [];

  const [changingField] = changing;
  return [{ type: "filter", path: changingField, listed }];
}

/**
 * Builds an invariant that tests whether a `word` blind spot matters. Suppose that `invariant` looks for
 * `role === "primary"`, but the roles are "leader" and "follower". Two copies of it then run side by side: one on the
 * real states, and one on states in which "leader" reads as "primary". The next trial renames "follower" instead.
 * A violation is reported only if the second copy finds one and the first has not.
 *
 * So nothing is reported if the word only exempts nodes, as in `role === "arbiter" || …`.
 */
export function rejectingOnlyWith(invariant: Invariant, spot: Extract<BlindSpot, { type: "word" }>): Invariant {
  const { path, word, values } = spot;
  let trial = 0;
  const begin: Invariant["begin"] = (nodes) => ({
    real: invariant.begin?.(nodes),
    renamed: invariant.begin?.(nodes),
    value: values[trial++ % values.length],
    hasFailed: false,
  });

  const hooks = hooksCalling((memory, node, occasion, view) => {
    memory.hasFailed ||= callHook(invariant, memory.real, node, occasion, view) !== undefined;
    if (memory.hasFailed) return undefined;

    const rename = (state: any) =>
      state?.[path] === memory.value ? Object.create(state, { [path]: { value: word } }) : state;
    const renamed: View<any> = {
      ...view,
      shown: (id) => rename(view.shown(id)),
      before: (id) => rename(view.before(id)),
    };
    return callHook(invariant, memory.renamed, node, occasion, renamed);
  }, invariant);

  return derivedFrom(invariant, { name: invariant.name, summary: "", begin, ...hooks });
}
