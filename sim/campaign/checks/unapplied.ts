/** Checks that a module declares where a run does not look: in a part, in a later version, or for other options. */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { declaredParts, outside } from "../../protocol/parts.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { promisesUnder } from "../../scenario/protocol/promises.ts";
import type { Fields } from "../swarm/data.ts";
import { hasOwnPromises, hasOwnSwarmGuarantees, isOwnField } from "./ownership.ts";

export type IsEvaluated = (name: string) => boolean;

export const namesIn = (checks: Fields): string[] =>
  Object.keys(checks).filter((name) => checks[name] && name !== "invariants");

export function promisedNames(protocol: AnyProtocol, options: Fields): string[] {
  try {
    return namesIn(promisesUnder(protocol, options));
  } catch {
    return namesIn(protocol.promises ?? {}); // `promisesWith` may read an option that has no default.
  }
}

/** What only a whole protocol is checked for. */
function ownChecksOf(part: AnyProtocol, options: Fields): string[] {
  return [
    ...(hasOwnPromises(part) || isOwnField(part, "promisesWith") ? promisedNames(part, options) : []),
    ...(hasOwnSwarmGuarantees(part) ? ["swarm.guarantees"] : []),
    ...(["work", "unfinished"] as const).filter((field) => isOwnField(part, field)),
  ];
}

export function partGaps(protocol: AnyProtocol, options: Fields, isEvaluated: IsEvaluated): CheckGap[] {
  if (architectureOf(protocol) !== undefined) return [];
  return Object.entries(declaredParts(protocol)).flatMap(([part, one]) => {
    const gaps = ownChecksOf(one, (options[part] ?? {}) as Fields).flatMap((name): CheckGap[] => {
      if (name === "converged" && protocol.replicated) return [{ name, reason: "partState" }];
      return isEvaluated(name) || protocol.promises?.[name] ? [] : [{ name, reason: "part" }];
    });
    const misplaced = misplacedGaps(one).filter(({ name }) => !isEvaluated(name));
    return [...gaps, ...misplaced].map((gap) => ({ ...gap, name: outside(part, gap.name) }));
  });
}

/** A module's types are not checked, and reports and scenarios use these words. */
const MISNAMED_FIELDS = ["guarantees", "expect", "promise", "invariant"];

export const misplacedGaps = (protocol: AnyProtocol): CheckGap[] => [
  ...MISNAMED_FIELDS.filter((name) => name in protocol).map((name): CheckGap => ({ name, reason: "unknownField" })),
  ...versionGaps(protocol),
];

/** A version may spread a whole definition, so only the checks that it adds count. */
function versionGaps({ versions = {}, invariants = [] }: AnyProtocol): CheckGap[] {
  return Object.values(versions as Record<number, Partial<AnyProtocol>>).flatMap((version) => {
    const added = [version.invariants ?? []].flat().filter(({ name }) => !invariants.some((one) => one.name === name));
    const names = [...added.map(({ name }) => name), ...namesIn(version.promises ?? {})];
    return names.map((name): CheckGap => ({ name, reason: "version" }));
  });
}

function valuesOf(shape: Shape): readonly (string | boolean | number)[] {
  if (shape.type === "integer") {
    const { min = 0, max = Infinity, default: usual = min } = shape;
    return [usual + 1, usual - 1, usual + 2, min, max].filter(
      (one) => Number.isFinite(one) && one >= min && one <= max,
    );
  }
  if (shape.type === "boolean") return [true, false];
  return shape.type === "choice" ? shape.of : [];
}

/** What `promisesWith` guarantees if one boolean, choice or integer has another value. */
export function otherOptionGaps(protocol: AnyProtocol, options: Fields): CheckGap[] {
  if (!isOwnField(protocol, "promisesWith")) return [];
  return Object.entries((protocol.options ?? {}) as Record<string, Shape>).flatMap(([option, shape]) =>
    valuesOf(shape).flatMap((value) => {
      const names = promisedNames(protocol, { ...options, [option]: value });
      return names.map((name): CheckGap => ({ name, reason: "otherOptions", detail: `${option}: ${value}` }));
    }),
  );
}
