/** Whether the user declared a check. Bundled protocols have checks for features that most scenarios do not use. */
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { isBareSearch } from "../../protocol/bare-search.ts";
import { bundledProtocols } from "../../protocol/bundled.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { addedInvariants } from "../../runtime/invariants/evidence.ts";
import type { Scenario } from "../../scenario/scenario.ts";

const someBundled = (matches: (one: AnyProtocol) => unknown): boolean => [...bundledProtocols.values()].some(matches);

export const hasOwnPromises = (protocol: AnyProtocol): boolean =>
  !someBundled(({ promises }) => promises === protocol.promises);

export const isOwnField = (protocol: AnyProtocol, field: keyof AnyProtocol): boolean =>
  protocol[field] !== undefined && !someBundled((one) => one[field] === protocol[field]);

export const hasOwnSwarmGuarantees = ({ swarm }: AnyProtocol): boolean =>
  swarm?.guarantees !== undefined && !someBundled((one) => one.swarm?.guarantees === swarm.guarantees);

/** A variant counts, because its changes may break what it inherits. */
export const isOwnProtocol = ({ protocolName, protocol }: Scenario): boolean =>
  !bundledProtocols.has(protocolName) || hasOwnPromises(protocol);

export function isOwnInvariant(invariant: Invariant, protocol: AnyProtocol): boolean {
  if (addedInvariants.has(invariant)) return true;
  const isGenerated = architectureOf(protocol) !== undefined || isBareSearch(protocol.bareSearch);
  // A system wraps the invariants of its parts, and prefixes their names.
  const isSame = ({ name, summary }: Invariant): boolean =>
    summary === invariant.summary && name.split("/").at(-1) === invariant.name.split("/").at(-1);
  return !isGenerated && !someBundled((one) => one.invariants?.some(isSame));
}
