/**
 * Finds the checks that a module declares but a run does not apply, and reports each as a gap. They are declared in a
 * part of a composed protocol, under a misspelled field, in a later version, or only for other values of the options.
 */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { declaredParts, outside } from "../../protocol/parts.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { promisesUnder } from "../../scenario/protocol/promises.ts";
import type { Fields } from "../swarm/data.ts";
import { hasOwnPromises, hasOwnSwarmGuarantees, isOwnField } from "./ownership.ts";

/** Whether the run evaluated the check with this name. */
export type IsEvaluated = (name: string) => boolean;

/** The names of the checks that are turned on, except `invariants`. */
export const namesIn = (checks: Fields): string[] =>
  Object.keys(checks).filter((name) => checks[name] && name !== "invariants");

/** The names of the checks that the protocol guarantees ("promises") with these options. */
export function promisedNames(protocol: AnyProtocol, options: Fields): string[] {
  try {
    return namesIn(promisesUnder(protocol, options));
  } catch {
    return namesIn(protocol.promises ?? {}); // `promisesWith` may read an option that has no default.
  }
}

/** A part's custom checks of the kinds that apply only to a top-level protocol. */
function uncheckedInPart(part: AnyProtocol, options: Fields): string[] {
  return [
    ...(hasOwnPromises(part) || isOwnField(part, "promisesWith") ? promisedNames(part, options) : []),
    ...(hasOwnSwarmGuarantees(part) ? ["swarm.guarantees"] : []),
    ...(["work", "unfinished"] as const).filter((field) => isOwnField(part, field)),
  ];
}

/** The checks that the parts of a composed protocol declare and the run omits, each named after its part. */
export function partGaps(protocol: AnyProtocol, options: Fields, isEvaluated: IsEvaluated): CheckGap[] {
  if (architectureOf(protocol) !== undefined) return [];
  return Object.entries(declaredParts(protocol)).flatMap(([partName, definition]) => {
    const gaps = uncheckedInPart(definition, (options[partName] ?? {}) as Fields).flatMap((name): CheckGap[] => {
      if (name === "converged" && protocol.replicated) return [{ name, reason: "partState" }];
      const isCovered = isEvaluated(name) || protocol.promises?.[name];
      return isCovered ? [] : [{ name, reason: "part" }];
    });
    const misplaced = misplacedGaps(definition).filter(({ name }) => !isEvaluated(name));
    return [...gaps, ...misplaced].map((gap) => ({ ...gap, name: outside(partName, gap.name) }));
  });
}

/** Likely mistakes: reports and scenarios use these words, and a module's types are not checked. */
const MISNAMED_FIELDS = ["guarantees", "expect", "promise", "invariant"];

/** The checks that are declared where no run reads them: under a misnamed field, or in a later version. */
export const misplacedGaps = (protocol: AnyProtocol): CheckGap[] => [
  ...MISNAMED_FIELDS.filter((name) => name in protocol).map((name): CheckGap => ({ name, reason: "unknownField" })),
  ...versionGaps(protocol),
];

/** A version may spread a whole definition, so only the checks that it adds count. */
function versionGaps({ versions = {}, invariants = [] }: AnyProtocol): CheckGap[] {
  return Object.values(versions as Record<number, Partial<AnyProtocol>>).flatMap((version) => {
    const added = [version.invariants ?? []]
      .flat()
      .filter(({ name }) => !invariants.some((invariant) => invariant.name === name));
    const names = [...added.map(({ name }) => name), ...namesIn(version.promises ?? {})];
    return names.map((name): CheckGap => ({ name, reason: "version" }));
  });
}

/** The values to try for an option. For an integer: the neighbours of its default, and its bounds. */
function sampleValuesOf(shape: Shape): readonly (string | boolean | number)[] {
  if (shape.type === "integer") {
    const { min = 0, max = Infinity, default: defaultValue = min } = shape;
    return [defaultValue + 1, defaultValue - 1, defaultValue + 2, min, max].filter(
      (value) => Number.isFinite(value) && value >= min && value <= max,
    );
  }
  if (shape.type === "boolean") return [true, false];
  return shape.type === "choice" ? shape.of : [];
}

/** What `promisesWith` guarantees if one boolean, choice or integer has another value. */
export function otherOptionGaps(protocol: AnyProtocol, options: Fields): CheckGap[] {
  if (!isOwnField(protocol, "promisesWith")) return [];
  return Object.entries((protocol.options ?? {}) as Record<string, Shape>).flatMap(([option, shape]) =>
    sampleValuesOf(shape).flatMap((value) => {
      const names = promisedNames(protocol, { ...options, [option]: value });
      return names.map((name): CheckGap => ({ name, reason: "otherOptions", detail: `${option}: ${value}` }));
    }),
  );
}
