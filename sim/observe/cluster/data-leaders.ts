/** Which of a protocol's leaders hold the clients' data, as opposed to those of an inner part such as Patroni's etcd. */
import { ASSIGNED, ELECTED, partOf, PROMOTED, withinPart } from "../../record/leaders.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { declaredName } from "../../protocol/parts/instances.ts";
import { architectureOf } from "../../runtime/architecture.ts";

/** Whether a part's own elections decide which node serves clients. */
function servesClients(protocol: AnyProtocol, part: string): boolean {
  const { roles, instances = {}, events = {} } = protocol;
  const outer = partOf(part) === "" ? "" : `${partOf(part)}/`;
  if ([PROMOTED, ASSIGNED].some((name) => Object.hasOwn(events, outer + name))) return false;
  const declared = declaredName(protocol, part);
  if (roles === undefined || Object.hasOwn(instances, declared) || architectureOf(protocol) !== undefined) return true;
  return Object.values(roles).some(({ serves, parts = [] }) => serves === true && parts.includes(declared));
}

/** Whether this event, with its part's prefix, means that the clients' data has a new leader. */
export function isDataLeadership(protocol: AnyProtocol, event: string): boolean {
  const name = withinPart(event);
  if (name === ELECTED) return partOf(event) === "" || servesClients(protocol, partOf(event));
  return name === PROMOTED || name === ASSIGNED;
}
