/**
 * Finds the checks that a user's module declares but a run does not apply, and reports each as a *gap*. Such a check is
 * declared in a part of a composed protocol, under a misspelled field, in a later version, or only for other values of
 * the options.
 *
 * A protocol's guarantees are its `promises`, or the result of `promisesWith` if they depend on its options. "Own", as
 * in `isOwnDeclaration`, means written by the user and not taken from a bundled protocol.
 */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { declaredParts, outside } from "../../protocol/parts.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import {
  promisesUnder,
  hasOwnGuarantees,
  isOwnDeclaration,
  usualPromises,
} from "../../scenario/contract/guarantees.ts";
import type { Fields } from "../swarm/data.ts";
import { plainSetup } from "../../scenario/contract/setup.ts";
import { shapesOf } from "../swarm/written-options.ts";

/** Whether the run evaluated the check with this name. */
export type IsEvaluated = (name: string) => boolean;

/** The names of the checks that are turned on, except `invariants`. */
export const namesIn = (checks: Fields): string[] =>
  Object.keys(checks).filter((name) => checks[name] && name !== "invariants");

/** The names of the checks that the protocol guarantees ("promises") with these options. */
export function promisedNames(protocol: AnyProtocol, options: Fields, nodes?: readonly string[]): string[] {
  try {
    return namesIn(promisesUnder(protocol, options, plainSetup(nodes)));
  } catch {
    return namesIn(usualPromises(protocol)); // `promisesWith` may read an option that has no default.
  }
}

/** The user's checks in a part that would apply only if the part ran as a protocol by itself. */
function uncheckedInPart(part: AnyProtocol, options: Fields): string[] {
  return [
    ...(hasOwnGuarantees(part) ? promisedNames(part, options) : []),
    ...(["work", "unfinished"] as const).filter((field) => isOwnDeclaration(part, field)),
  ];
}

/** The checks that the parts of a composed protocol declare and the run omits, each named after its part. */
export function partGaps(protocol: AnyProtocol, options: Fields, isEvaluated: IsEvaluated): CheckGap[] {
  if (architectureOf(protocol) !== undefined) return [];
  return Object.entries(declaredParts(protocol)).flatMap(([partName, definition]) => {
    const gaps = uncheckedInPart(definition, (options[partName] ?? {}) as Fields).flatMap((name): CheckGap[] => {
      // If the whole protocol declares `replicated`, only that state is compared, and the part's is not.
      if (name === "converged" && protocol.replicated) return [{ name, reason: "partState" }];
      const isCovered = isEvaluated(name) || usualPromises(protocol)[name];
      return isCovered ? [] : [{ name, reason: "part" }];
    });
    const misplaced = misplacedGaps(definition).filter(({ name }) => !isEvaluated(name));
    // `outside` qualifies a name with its part's.
    return [...gaps, ...misplaced].map((gap) => ({ ...gap, name: outside(partName, gap.name) }));
  });
}

/** Likely wrong field names: reports and scenarios use these words, and a module's types are not checked. */
const MISNAMED_FIELDS = ["guarantees", "expect", "promise", "invariant"];

/** The checks that are declared where no run reads them: under a misnamed field, or in a later version. */
export const misplacedGaps = (protocol: AnyProtocol): CheckGap[] => [
  ...MISNAMED_FIELDS.filter((name) => name in protocol).map((name): CheckGap => ({ name, reason: "unknownField" })),
  ...versionGaps(protocol),
];

/**
 * The checks that only a later version declares. A version may copy a whole definition (`...protocol`), so invariants
 * that the protocol already has are left out.
 */
function versionGaps({ versions = {}, invariants = [] }: AnyProtocol): CheckGap[] {
  return Object.values(versions as Record<number, Partial<AnyProtocol>>).flatMap((version) => {
    const added = [version.invariants ?? []]
      .flat()
      .filter(({ name }) => !invariants.some((invariant) => invariant.name === name));
    const names = [...added.map(({ name }) => name), ...namesIn(usualPromises(version))];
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

/**
 * The guarantees that `promisesWith` returns if one boolean, choice or integer option has another value. Each names
 * that setting, as in `acks: all`.
 */
export function otherOptionGaps(protocol: AnyProtocol, options: Fields): CheckGap[] {
  if (!isOwnDeclaration(protocol, "promisesWith")) return [];
  return guaranteesWithOtherOptions(protocol, options).flatMap(({ setting, value, names }) =>
    names.map((name): CheckGap => ({ name, reason: "otherOptions", detail: `${setting}: ${value}` })),
  );
}

export function guaranteesWithOtherOptions(protocol: AnyProtocol, options: Fields, nodes?: readonly string[]) {
  return Object.entries(shapesOf(protocol)).flatMap(([option, shape]) =>
    sampleValuesOf(shape).map((value) => {
      return { setting: option, value, names: promisedNames(protocol, { ...options, [option]: value }, nodes) };
    }),
  );
}
