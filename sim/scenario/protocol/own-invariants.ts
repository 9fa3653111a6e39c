/**
 * Adds a user's invariants to a protocol, for a scenario that has the key `invariants`. That takes two steps:
 *
 * 1. The loader calls `attachInvariants`, which stores them on each protocol under a symbol. They have no effect yet.
 * 2. When a scenario with that key is parsed, `withScenarioInvariants` adds them to the protocol's `invariants`.
 *
 * A hunt probes the protocol with scenarios that lack the key, so it generates the same runs with and without them.
 */
import { isSeq } from "yaml";
import { getOrAdd } from "../../data/maps.ts";
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { asAdded, recordOf } from "../../protocol/invariants/check-record.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { ScenarioFile } from "../file.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import { isModule } from "../reading/is-module.ts";
import type { Reader } from "../reading/reader.ts";
import { invariantMistake } from "./field-checks.ts";
import { ofInvariant } from "./unknown-fields.ts";

const ATTACHED = Symbol("attached invariants");
const IS_BUNDLED = Symbol("is bundled");
const HOOKS = ["onChange", "onClientChange", "onEvent", "onReply", "onEnd"] as const;
export const EXAMPLE = 'export default [defineInvariant("name", (node) => …)]';

type Registry = { readonly [name: string]: AnyProtocol };

export const attachedTo = (protocol: AnyProtocol): readonly Invariant[] | undefined => Reflect.get(protocol, ATTACHED);

/**
 * The copies of protocols, by list of invariants and then by original. A property test parses thousands of scenarios,
 * and other caches use the protocol object as their key, so each must get the same copy.
 */
const attachedCache = new WeakMap<readonly Invariant[], WeakMap<AnyProtocol, AnyProtocol>>();

/** A copy of the registry in which each protocol carries the invariants. */
export function attachInvariants(
  protocols: Registry,
  invariants: readonly Invariant[] | undefined,
  bundled: readonly AnyProtocol[] = [],
): Registry {
  if (invariants === undefined) return protocols;

  const known = getOrAdd(attachedCache, invariants, () => new WeakMap());
  for (const protocol of Object.values(protocols)) {
    if (!known.has(protocol)) {
      known.set(protocol, {
        ...protocol,
        [ATTACHED]: invariants,
        [IS_BUNDLED]: bundled.includes(protocol),
      } as AnyProtocol);
    }
  }

  return mapValues(protocols, (protocol) => known.get(protocol)!);
}

/**
 * The protocol with the attached invariants in effect. Services are left alone: their verdict evaluates them itself.
 */
export function withScenarioInvariants(protocol: AnyProtocol, file: ScenarioFile): AnyProtocol {
  if (file.invariants === undefined || file.services !== undefined) return protocol;
  const added = attachedTo(protocol);
  if (added === undefined) return protocol;

  const invariants = [...(protocol.invariants ?? [])];
  for (const invariant of added) {
    // `declared` is the object that the user wrote. A copy of an invariant keeps it.
    const { declared } = recordOf(invariant);
    const at = invariants.findIndex(
      (existing) => existing.name === invariant.name && recordOf(existing).declared === declared,
    );
    // An invariant that the protocol already has is replaced, so that it is not listed twice.
    const position = at < 0 ? invariants.length : at;
    // The second argument says whether the protocol is the user's own.
    invariants[position] = asAdded(invariant, !Reflect.get(protocol, IS_BUNDLED));
  }
  return { ...protocol, invariants };
}

/** Why a value is not a list of invariants; undefined if it is one. */
export function invariantsProblem(list: unknown): string | undefined {
  if (!Array.isArray(list)) return "expected a list of invariants";
  for (const [index, invariant] of (list as Invariant[]).entries()) {
    const problem = invariantMistake(invariant, index);
    if (problem !== undefined) return problem;
    // An unknown field is an error only if it looks like a misspelling of a known one.
    for (const key of Object.keys(invariant).filter((name) => !Object.hasOwn(ofInvariant, name))) {
      const suggestion = didYouMean(key, Object.keys(ofInvariant));
      if (suggestion !== "") return `the invariant “${invariant.name}” has an unknown field \`${key}\`${suggestion}`;
    }
    if (HOOKS.every((hook) => invariant[hook] === undefined)) {
      return `the invariant “${invariant.name}” checks nothing: it needs one of ${HOOKS.join(", ")}`;
    }
  }
  return undefined;
}

export function checkRequiredInvariants(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const { requiredInvariants = [] } = file;
  const checked = [...(protocol.invariants ?? []), ...((file.invariants && attachedTo(protocol)) ?? [])];
  const missing = requiredInvariants.filter((name) => name && !checked.some((invariant) => invariant.name === name));
  if (missing.length === 0) return;

  reader.report(
    reader.spotOf("requiredInvariants"),
    `this scenario checks ${missing.map((name) => `“${name}”`).join(", ")}, which ${file.invariants?.[0] ?? protocol.name} does not define`,
    "add the invariant to the module, or correct its name here if you renamed it",
  );
}

/** Validates the key `invariants`: a module's path, or the names of invariants that a test has passed as values. */
export function checkOwnInvariants(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const named = (file.invariants ?? []).filter((name) => name !== undefined);
  const [first] = named;
  if (first === undefined || file.services !== undefined) return;

  const spot = reader.spotOf("invariants");
  const knownNames = (withScenarioInvariants(protocol, file).invariants ?? []).map(({ name }) => name);
  const missing = named.filter((name) => !knownNames.includes(name));
  const isList = isSeq(spot.node);

  if (isList ? missing.some(isModule) : !isModule(first)) {
    return reader.report(spot, "`invariants` takes the path of one module, such as ./invariants.ts", EXAMPLE);
  }
  if (isList && missing.length > 0) {
    return reader.report(
      spot,
      `this scenario needs the module that defines ${missing.map((name) => `“${name}”`).join(", ")}`,
      "export your invariants as a module's default list, and add --set invariants=./invariants.ts",
    );
  }
  if (!isList && attachedTo(protocol) === undefined) {
    return reader.report(
      spot,
      `the invariants in ${first} are not loaded`,
      "use the command line, or pass them to the library: run(scenario, { invariants })",
    );
  }

  if (file.expect?.["invariants"] === "off") {
    reader.warnings.push("your invariants are not checked, because `expect.invariants` is off");
  }

  const events = Object.keys(protocol.events ?? {});
  for (const invariant of attachedTo(protocol) ?? []) {
    const { name, onEvent = {} } = invariant;
    try {
      if (file.nodes !== undefined) invariant.begin?.(file.nodes);
    } catch (error) {
      reader.report(spot, `\`begin\` of “${name}” threw ${thrownInWords(error)}`);
    }
    if (knownNames.indexOf(name) !== knownNames.lastIndexOf(name)) {
      reader.report(spot, `two invariants are named “${name}”`);
    }
    for (const event of Object.keys(onEvent).filter((handled) => !events.includes(handled))) {
      reader.report(
        spot,
        `“${name}” checks \`${event}\`, which is not an event of ${protocol.name}${didYouMean(event, events)}`,
      );
    }
  }
}
