/**
 * A scenario's `invariants`. Whoever loads them attaches them to the protocols, and they take effect when a scenario with
 * that key is parsed. So a hunt's probes of the protocol do not see them, and it generates the same runs without them.
 */
import { isSeq } from "yaml";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { asAdded, recordOf } from "../../protocol/invariants/check-record.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { ScenarioFile } from "../file.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import { isModule } from "../reading/leaves.ts";
import type { Reader } from "../reading/reader.ts";
import { invariantMistake } from "./field-checks.ts";
import { ofInvariant } from "./unknown-fields.ts";

const ATTACHED = Symbol("attached invariants");
const IS_BUNDLED = Symbol("is bundled");
const HOOKS = ["onChange", "onClientChange", "onEvent", "onReply", "onEnd"] as const;
export const EXAMPLE = 'export default [defineInvariant("name", (node) => …)]';

type Registry = { readonly [name: string]: AnyProtocol };

export const attachedTo = (protocol: AnyProtocol): readonly Invariant[] | undefined => Reflect.get(protocol, ATTACHED);

/** A property parses thousands of scenarios, and much is cached by the protocol's identity. */
const attached = new WeakMap<readonly Invariant[], WeakMap<AnyProtocol, AnyProtocol>>();

export function attachInvariants(
  protocols: Registry,
  invariants: readonly Invariant[] | undefined,
  bundled: readonly AnyProtocol[] = [],
): Registry {
  if (invariants === undefined) return protocols;
  const known = attached.get(invariants) ?? new WeakMap();
  attached.set(invariants, known);
  for (const protocol of Object.values(protocols))
    if (!known.has(protocol))
      known.set(protocol, {
        ...protocol,
        [ATTACHED]: invariants,
        [IS_BUNDLED]: bundled.includes(protocol),
      } as AnyProtocol);
  return Object.fromEntries(Object.entries(protocols).map(([name, protocol]) => [name, known.get(protocol)!]));
}

/** The protocol that the scenario runs. The verdict on services evaluates their invariants itself. */
export function withScenarioInvariants(protocol: AnyProtocol, file: ScenarioFile): AnyProtocol {
  const added = file.invariants === undefined || file.services !== undefined ? undefined : attachedTo(protocol);
  if (added === undefined) return protocol;
  const all = [...(protocol.invariants ?? [])];
  for (const invariant of added) {
    const { declared } = recordOf(invariant);
    const at = all.findIndex((one) => one.name === invariant.name && recordOf(one).declared === declared);
    all[at < 0 ? all.length : at] = asAdded(invariant, !Reflect.get(protocol, IS_BUNDLED));
  }
  return { ...protocol, invariants: all };
}

/** Why a value is not a list of invariants; undefined if it is one. */
export function invariantsProblem(list: unknown): string | undefined {
  if (!Array.isArray(list)) return "expected a list of invariants";
  for (const [index, one] of (list as Invariant[]).entries()) {
    const mistake = invariantMistake(one, index);
    if (mistake !== undefined) return mistake;
    for (const key of Object.keys(one).filter((name) => !Object.hasOwn(ofInvariant, name))) {
      const meant = didYouMean(key, Object.keys(ofInvariant));
      if (meant !== "") return `the invariant “${one.name}” has an unknown field \`${key}\`${meant}`;
    }
    if (HOOKS.every((hook) => one[hook] === undefined))
      return `the invariant “${one.name}” checks nothing: it needs one of ${HOOKS.join(", ")}`;
  }
  return undefined;
}

/** The key is a module's path, or the names of invariants that a test has passed as values. */
export function checkOwnInvariants(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const named = (file.invariants ?? []).filter((name) => name !== undefined);
  const [first] = named;
  if (first === undefined || file.services !== undefined) return;
  const spot = reader.spotOf("invariants");
  const all = (withScenarioInvariants(protocol, file).invariants ?? []).map(({ name }) => name);
  const missing = named.filter((name) => !all.includes(name));
  if (isSeq(spot.node) ? missing.some(isModule) : !isModule(first))
    return reader.report(spot, "`invariants` takes the path of one module, such as ./invariants.ts", EXAMPLE);
  if (isSeq(spot.node) && missing.length > 0)
    return reader.report(
      spot,
      `this scenario needs the module that defines ${missing.map((name) => `“${name}”`).join(", ")}`,
      "export your invariants as a module's default list, and add --set invariants=./invariants.ts",
    );
  if (!isSeq(spot.node) && attachedTo(protocol) === undefined)
    return reader.report(
      spot,
      `the invariants in ${first} are not loaded`,
      "use the command line, or pass them to the library: run(scenario, { invariants })",
    );
  if (file.expect?.["invariants"] === "off")
    reader.warnings.push("your invariants are not checked, because `expect.invariants` is off");
  const events = Object.keys(protocol.events ?? {});
  for (const invariant of attachedTo(protocol) ?? []) {
    const { name, onEvent = {} } = invariant;
    try {
      if (file.nodes !== undefined) invariant.begin?.(file.nodes);
    } catch (error) {
      reader.report(spot, `\`begin\` of “${name}” threw ${thrownInWords(error)}`);
    }
    if (all.indexOf(name) !== all.lastIndexOf(name)) reader.report(spot, `two invariants are named “${name}”`);
    for (const event of Object.keys(onEvent).filter((one) => !events.includes(one)))
      reader.report(
        spot,
        `“${name}” checks \`${event}\`, which is not an event of ${protocol.name}${didYouMean(event, events)}`,
      );
  }
}
