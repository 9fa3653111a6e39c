/** Checks that a module declares where a run does not look: in a part, in a later version, or for other options. */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { declaredParts, outside } from "../../protocol/parts.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { promisesUnder } from "../../scenario/protocol/promises.ts";
import type { Fields } from "../swarm/data.ts";
import { hasOwnPromises, hasOwnPromisesWith, hasOwnSwarmGuarantees } from "./ownership.ts";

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

export function partGaps(protocol: AnyProtocol, options: Fields, isEvaluated: IsEvaluated): CheckGap[] {
  if (architectureOf(protocol) !== undefined) return [];
  return Object.entries(declaredParts(protocol)).flatMap(([part, one]) => {
    const isOwn = hasOwnPromises(one) || hasOwnPromisesWith(one);
    const names = isOwn ? promisedNames(one, (options[part] ?? {}) as Fields) : [];
    return [...names, ...(hasOwnSwarmGuarantees(one) ? ["swarm.guarantees"] : [])].flatMap((name): CheckGap[] => {
      if (name === "converged" && protocol.replicated) return [{ name: outside(part, name), reason: "partState" }];
      return isEvaluated(name) || protocol.promises?.[name] ? [] : [{ name: outside(part, name), reason: "part" }];
    });
  });
}

/** A version may spread a whole definition, so only the checks that it adds count. */
export function versionGaps({ versions = {}, invariants = [] }: AnyProtocol): CheckGap[] {
  return Object.values(versions as Record<number, Partial<AnyProtocol>>).flatMap((version) => {
    const added = [version.invariants ?? []].flat().filter(({ name }) => !invariants.some((one) => one.name === name));
    const names = [...added.map(({ name }) => name), ...namesIn(version.promises ?? {})];
    return names.map((name): CheckGap => ({ name, reason: "version" }));
  });
}

function valuesOf(shape: Shape): readonly (string | boolean)[] {
  if (shape.type === "boolean") return [true, false];
  return shape.type === "choice" ? shape.of : [];
}

/** What `promisesWith` guarantees if one boolean or choice has another value. */
export function otherOptionGaps(protocol: AnyProtocol, options: Fields): CheckGap[] {
  if (!hasOwnPromisesWith(protocol)) return [];
  return Object.entries((protocol.options ?? {}) as Record<string, Shape>).flatMap(([option, shape]) =>
    valuesOf(shape).flatMap((value) => {
      const names = promisedNames(protocol, { ...options, [option]: value });
      return names.map((name): CheckGap => ({ name, reason: "otherOptions", detail: `${option}: ${value}` }));
    }),
  );
}
