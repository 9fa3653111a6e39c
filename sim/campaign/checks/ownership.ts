/**
 * Whether the user declared a check. Bundled protocols have checks for features that most scenarios do not use.
 * "Own" means the user's: the value is not the same object as that of any bundled protocol.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { bundledProtocols } from "../../protocol/invariants/bundled.ts";
import type { Scenario } from "../../scenario/scenario.ts";

const someBundled = (matches: (bundled: AnyProtocol) => unknown): boolean =>
  [...bundledProtocols.values()].some(matches);

export const hasOwnPromises = (protocol: AnyProtocol): boolean =>
  !someBundled(({ promises }) => promises === protocol.promises);

export const isOwnField = (protocol: AnyProtocol, field: keyof AnyProtocol): boolean =>
  protocol[field] !== undefined && !someBundled((bundled) => bundled[field] === protocol[field]);

export const hasOwnSwarmGuarantees = ({ swarm }: AnyProtocol): boolean =>
  swarm?.guarantees !== undefined && !someBundled((bundled) => bundled.swarm?.guarantees === swarm.guarantees);

/** A variant counts, because its changes may break what it inherits. */
export const isOwnProtocol = ({ protocolName, protocol }: Scenario): boolean =>
  !bundledProtocols.has(protocolName) || hasOwnPromises(protocol);
