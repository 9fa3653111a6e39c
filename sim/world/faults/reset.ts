import type { Selector } from "../config.ts";
import type { Direction } from "../network/tcp-faults.ts";
import { NOBODY, type FaultDefinition, type FaultWorld, type Struck } from "./fault.ts";
import { chooseLinks, linkFields } from "./links.ts";
import { select } from "./select.ts";

/** The open connections whose ends are both up: those between the two `groups` or, without any, all of `nodes`. */
function connectionsOf(world: FaultWorld, { nodes, groups }: Pick<Struck, "nodes" | "groups">): Direction[] {
  const [near = nodes, far] = groups ?? [];
  const joins = (a: number, b: number): boolean => near.includes(a) && far?.includes(b) !== false;
  const isLive = ({ from, to }: Direction): boolean => world.isUp(from) && world.isUp(to);
  return (world.post.tcp?.open ?? []).filter(
    (connection) =>
      isLive(connection) && (joins(connection.from, connection.to) || joins(connection.to, connection.from)),
  );
}

export const reset: FaultDefinition = {
  kind: "reset",
  summary:
    "Breaks the open TCP connections of services while both ends keep running. Data in flight is lost, both ends get ECONNRESET, and new connections work.",
  source: "A proxy that restarts, or a firewall that forgets its connections; Toxiproxy's `reset_peer`.",
  params: {
    type: "either",
    scalar: { type: "selector", summary: "Affects every connection of these nodes, also those with clients." },
    map: { type: "fields", fields: { link: linkFields.link }, required: ["link"] },
  },
  strikesClients: true,
  instant: true,
  choose(world, fault) {
    const value = fault.params.value as Selector | { readonly link: unknown };
    // Only a selector has a `type`.
    const ends = "type" in value ? { ...NOBODY, nodes: select(world, value, fault.stream) } : chooseLinks(world, fault);
    const connections = connectionsOf(world, ends).length;
    return { ...ends, did: connections > 0, data: { connections } };
  },
  begin(world, fault, struck) {
    for (const connection of connectionsOf(world, struck)) world.post.tcp?.reset(connection, fault.id, world.cause);
  },
  end() {},
};
