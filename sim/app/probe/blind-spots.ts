/** What an invariant cannot see, although it may reject some damaged states, as when half of `a && b` is always true. */
import type { BlindSpot } from "../../explain/remarks/untested-checks.ts";
import type { Invariant, View } from "../../protocol.ts";
import { derivedFrom, recordOf } from "../../protocol/invariants/check-record.ts";
import { callHook, hooksCalling } from "../../runtime/invariants/dispatch.ts";
import { LOOKED_UP } from "../../runtime/invariants/doubts.ts";
import { sourcesOf } from "../../runtime/invariants/proxy-safety.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { rerunWith } from "./recording.ts";
import type { Trials } from "./trials.ts";

/** Such as `role === "primary"`. */
const COMPARISON = /\b(\w+)\s*[!=]==?\s*["'`]([\w -]+)["'`]/g;

/** A later run may clear each of these, and a `word` also needs `rejectingOnlyWith`. */
export const suspectedSpots = (trials: Trials): BlindSpot[] => [
  ...absentFields(trials),
  ...absentEventFields(trials),
  ...unmatchedWords(trials),
  ...idleFilter(trials),
  ...(trials.hidden === undefined ? [] : [trials.hidden]),
];

/** For an added invariant, the verdict reports them. */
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

/** The changing fields that it reads, and that its `fields` omits. That is safe if they only change with a listed one. */
export function unlistedFields({ invariant: { fields, onChange }, statePools }: Trials): string[] {
  if (onChange === undefined || !fields?.length) return [];
  return [...statePools].flatMap(([field, { hasChanged }]) => (hasChanged && !fields.includes(field) ? field : []));
}

/** Reruns a scenario that passed, and checks the changes that `fields` skipped. */
export function hiddenViolation(trials: Trials, scenario: Scenario, maxSteps: number): BlindSpot | undefined {
  const { invariant } = trials;
  const violationWith = (fields: readonly string[]) =>
    rerunWith(scenario, derivedFrom(invariant, { ...invariant, fields }), maxSteps).violations.find(
      (one) => one.invariant === invariant.name,
    );
  const listed = invariant.fields ?? [];
  for (const path of unlistedFields(trials)) {
    const found = violationWith([...listed, path]);
    if (found !== undefined && violationWith(listed) === undefined)
      return { type: "unlisted", path, message: found.message };
  }
  return undefined;
}

/** The fields that never had any of the words that the source compares them with. */
function unmatchedWords({ invariant, statePools, fields }: Trials): BlindSpot[] {
  const comparisons = [...sourcesOf(recordOf(invariant)).join("\n").matchAll(COMPARISON)];
  return fields.flatMap(({ path, values = [] }) => {
    const words = comparisons.filter(([, field]) => field === path).map(([, , word]) => word!);
    const isText = [...(statePools.get(path)?.scalars ?? [])].some((value) => typeof value === "string");
    const isUnmatched = words.length > 0 && values.length > 0 && !words.some((word) => values.includes(word));
    return isText && isUnmatched ? { type: "word", path, word: words[0]!, values } : [];
  });
}

/** `fields` makes a run skip every change, if it lists only constants. A name that no node has skips nothing. */
function idleFilter(trials: Trials): BlindSpot[] {
  const { fields: listed, onChange } = trials.invariant;
  if (onChange === undefined || !listed?.length) return [];
  const isConstant = (field: string): boolean => trials.poolOf(field).isPresent && !trials.poolOf(field).hasChanged;
  const changing = [...trials.statePools].find(([, { hasChanged }]) => hasChanged);
  return changing !== undefined && listed.every(isConstant) ? [{ type: "filter", path: changing[0], listed }] : [];
}

/**
 * Rejects what `invariant` accepts, but would reject if the word took the place of one of the field's values. It rejects
 * nothing if the word only exempts nodes, as in `role === "arbiter" || …`.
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
      shown: (one) => rename(view.shown(one)),
      before: (one) => rename(view.before(one)),
    };
    return callHook(invariant, memory.renamed, node, occasion, renamed);
  }, invariant);
  return derivedFrom(invariant, { name: invariant.name, summary: "", begin, ...hooks });
}
