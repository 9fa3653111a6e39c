/**
 * Other versions of a failing protocol that may be correct: the protocol with another value of one option, and its base,
 * which is the protocol without its mutant, or the bundled one that a user's variant is made from. If such a version
 * passes the same scenario, the first call in which it differs is the suspect (`handlers/suspect.ts`).
 */
import { protocols } from "../../../protocols/index.ts";
import type { Suspect } from "../../explain/steps/index.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import type { Registry } from "../../scenario/load.ts";
import { hasValidOptions } from "../../scenario/protocol/validate.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export interface Alternative {
  /** Such as `with fixed=true`. */
  readonly what: string;
  readonly protocol: AnyProtocol;
  readonly options?: { readonly [name: string]: unknown };
  readonly strength: Suspect["strength"];
  /** Set for the bundled protocol that a user's variant is made from. `handlers/replacements.ts` narrows it. */
  readonly isBase?: boolean;
}

interface OptionChange {
  /** Such as `with fixed=true`. */
  readonly what: string;
  readonly options: { readonly [name: string]: string | boolean };
  /** Whether the option declares that a guarantee depends on it. */
  readonly weakens: boolean;
}

/** Of a choice with more values, only the neighbours of the chosen one are tried. */
const FEW_VALUES = 4;

/**
 * Any option can make one run pass by shifting it. So an option counts only if it declares that a guarantee depends on
 * it, or if it is among the remedies that many seeds have `confirmed`.
 */
export function alternativesTo(
  scenario: Scenario,
  registry: Registry = protocols,
  confirmed: readonly string[] = [],
): Alternative[] {
  const { protocol, mutant } = scenario;

  const alternatives: Alternative[] = [];
  for (const { what, options, weakens } of otherOptions(scenario)) {
    if (confirmed.includes(what)) alternatives.push({ what, protocol, options, strength: "strong" });
    else if (weakens && mutant === undefined) alternatives.push({ what, protocol, options, strength: "moderate" });
  }

  const base = baseOf(scenario, registry);
  if (base !== undefined) {
    alternatives.push({
      what: mutant === undefined ? `with ${base.name}'s own version` : "without the mutant",
      protocol: { ...base, invariants: protocol.invariants ?? [] },
      strength: "strong",
      isBase: mutant === undefined,
    });
  }
  return alternatives;
}

function baseOf({ protocol, protocolName, mutant }: Scenario, registry: Registry): AnyProtocol | undefined {
  if (mutant !== undefined) return registry[protocolName];
  return Object.hasOwn(protocols, protocolName) ? undefined : bundledBase(protocol);
}

/** The bundled protocol with which it shares the most functions, if that is more than half of its functions. */
function bundledBase(protocol: AnyProtocol): AnyProtocol | undefined {
  const functions = new Set(functionsOf(protocol));

  let best: AnyProtocol | undefined;
  let mostShared = 0;
  for (const candidate of Object.values(protocols)) {
    const shared = functionsOf(candidate).filter((handler) => functions.has(handler)).length;
    if (shared <= mostShared) continue;
    best = candidate;
    mostShared = shared;
  }
  return 2 * mostShared > functions.size ? best : undefined;
}

function functionsOf({ boot, onMessage, onRequest, rules }: AnyProtocol): unknown[] {
  return [boot, ...Object.values(onMessage), ...Object.values(onRequest), ...Object.values(rules ?? {})];
}

/** Each valid change of one option that is a switch or a choice. */
export function otherOptions({ protocol, protocolName, world }: Scenario): OptionChange[] {
  const bundledOptions = (protocols[protocolName] ?? bundledBase(protocol))?.options ?? {};

  const changes: OptionChange[] = [];
  for (const [name, shape] of Object.entries<Shape>(protocol.options ?? {})) {
    if (shape.type !== "boolean" && shape.type !== "choice") continue;
    const current = world.options[name];
    const weakens = shape.weakens === true;
    // A bundled option that `weakens` is only reset to its default, which is safe. The default of a user's option may
    // be the bug.
    const isOnlyReset = weakens && name in bundledOptions;

    const values = shape.type === "boolean" ? [true, false] : valuesNear(String(current), shape.of);
    for (const value of values) {
      if (value === current || (isOnlyReset && value !== shape.default)) continue;
      const options = { [name]: value };
      if (!hasValidOptions(protocol, { ...world, options: { ...world.options, ...options } })) continue;
      changes.push({ what: `with ${name}=${value}`, options, weakens });
    }
  }
  return changes;
}

function valuesNear(chosen: string, values: readonly string[]): readonly string[] {
  if (values.length <= FEW_VALUES) return values;

  const index = values.indexOf(chosen);
  return values.slice(Math.max(0, index - 1), index + 2);
}
