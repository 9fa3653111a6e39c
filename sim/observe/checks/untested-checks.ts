/**
 * Warns about checks that a user's protocol has lost:
 *
 * - it extends another protocol (its base), and drops some of the base's guarantees, or drops or narrows invariants;
 * - its `replicated` always returns the same value, so `converged` cannot fail.
 *
 * `replicated` is the protocol's function that returns the state on which replicas should agree. A *part* is a protocol
 * that another one is composed of. The author can silence the second warning with `knownUntested`.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { copyState, equal, type AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import { inheritanceOf } from "../../protocol/variants/inheritance.ts";
import { comparedParts, declaredParts } from "../../protocol/parts.ts";
import { promisesIn, promisesOfAncestor } from "../../scenario/contract/guarantees.ts";
import type { Keeper } from "../../world/observe/copies.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { usualPromises } from "../../scenario/contract/guarantees.ts";

/** Whether the protocol lists the check in `knownUntested`. The field is ignored unless it is an array. */
const isKnownUntested = ({ knownUntested }: AnyProtocol, name: string): boolean =>
  Array.isArray(knownUntested) && knownUntested.includes(name);

/** A remark for the protocol, and for each of its parts, that drops or narrows invariants of its base. */
function replacedInvariants(protocol: AnyProtocol): Remark[] {
  const ofParts = Object.values(declaredParts(protocol)).flatMap(replacedInvariants);
  const base = inheritanceOf(protocol);
  if (base === undefined || base.dropped.length + base.narrowed.length === 0) return ofParts;
  return [remark("checks.replaced", base.name, { names: base.dropped, narrowed: base.narrowed }), ...ofParts];
}

/** A remark if the protocol lacks guarantees that a base has in this scenario. */
function droppedGuarantees(scenario: Run["scenario"]): Remark[] {
  const base = inheritanceOf(scenario.protocol);
  if (base === undefined) return [];

  const kept = promisesIn(scenario);
  const inherited = base.ancestors.flatMap((ancestor) => Object.keys(promisesOfAncestor(scenario, ancestor)));
  const guarantees = [...new Set(inherited)].filter((name) => !(name in kept));
  return guarantees.length === 0 ? [] : [remark("checks.dropped", base.name, { guarantees })];
}

/** The parts whose `replicated` the user wrote, with "" for the protocol itself. */
function partsWithCustomReplicated({ scenario: { protocol, expect }, options }: Run): string[] {
  const isChecked = usualPromises(protocol)["converged"] || expect.some(({ type }) => type === "converged");
  if (!isChecked || options.host !== undefined || isKnownUntested(protocol, "converged")) return [];

  const candidates = [["", protocol] as const, ...comparedParts(protocol)];
  return candidates.flatMap(([part, definition]) => {
    const { replicated } = definition;
    const isCustom = replicated !== undefined && replicated !== baseChecksOf(definition)?.replicated;
    return isCustom && !isKnownUntested(definition, "converged") ? part : [];
  });
}

/** Samples `replicated` at each node's messages and timers, until it has returned two different values. */
export function observeUntestedChecks(run: Run): Observer | undefined {
  const { protocol, invariants, world: config } = run.scenario;
  const variantRemarks = droppedGuarantees(run.scenario);
  if (invariants === "on") variantRemarks.push(...replacedInvariants(protocol));
  /** The parts whose `replicated` has not changed yet, each with the first value that any node returned. */
  const constantSoFar = new Map<string, unknown>(partsWithCustomReplicated(run).map((part) => [part, undefined]));
  if (constantSoFar.size === 0) return variantRemarks.length === 0 ? undefined : { remarks: () => variantRemarks };

  let hasStarted = false;

  /** Removes from `constantSoFar` each part for which this node returns a different value. */
  const sample = (node: number): void => {
    // `acting` is the node's protocol with its state, and is undefined while the node is down.
    const acting: (Keeper & { part?(part: string): Keeper | undefined }) | undefined =
      run.world.processOf(node)?.acting;
    for (const [part, first] of constantSoFar) {
      try {
        const owner = part === "" ? acting : acting?.part?.(part);
        const value = owner?.replicated();
        if (value === undefined) continue;
        if (first === undefined) constantSoFar.set(part, copyState({ value }).value);
        else if (!equal(first, value)) constantSoFar.delete(part);
      } catch {
        constantSoFar.delete(part); // `converged` reports the exception.
      }
    }
  };

  const sampleAll = (): void => withoutMachine(() => config.nodes.forEach((_, node) => sample(node)));
  const isInput = (kind: string): boolean => kind === "deliver" || kind === "timer";

  return {
    sinks: [
      {
        event({ kind, node }) {
          if (constantSoFar.size === 0 || !hasStarted) return;
          if (isInput(kind) && node < config.nodes.length) sample(node);
        },
      },
    ],
    start() {
      hasStarted = true;
    },
    end: sampleAll,
    remarks: () => [
      ...variantRemarks,
      ...[...constantSoFar].flatMap(([part, first]) => (first === undefined ? [] : remark("checks.constant", part))),
    ],
  };
}
