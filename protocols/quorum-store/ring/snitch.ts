/** Which replicas are closest to a coordinator. Like Cassandra's dynamic snitch, it measures the round trips. */
import { seconds, type NodeId } from "../../../sim/protocol.ts";
import type { Probe, ProbeReply } from "../messages.ts";
import { dataCentreOf } from "./replication.ts";
import { zoneOf } from "./ring.ts";
import type { State, StoreCtx } from "../state.ts";

const PROBE_INTERVAL = seconds(1);

export const isInOwnDataCentre = (node: NodeId, { self, options: { N, regions } }: StoreCtx): boolean =>
  dataCentreOf(node, N, regions) === dataCentreOf(self, N, regions);

/** Orders nodes by proximity: this node, its zone, its data centre, and the rest. Round-trip times break ties. */
export function closestFirst(state: State, nodes: readonly NodeId[], ctx: StoreCtx): NodeId[] {
  const tierOf = (node: NodeId): number => {
    if (node === ctx.self) return 0;
    if (!isInOwnDataCentre(node, ctx)) return 3;
    return zoneOf(node) === zoneOf(ctx.self) ? 1 : 2;
  };
  const roundTrip = (node: NodeId): number => state.sb_roundTrips[zoneOf(node)] ?? Number.MAX_SAFE_INTEGER;
  return nodes.toSorted((a, b) => tierOf(a) - tierOf(b) || roundTrip(a) - roundTrip(b));
}

/** Probes the other zones until each has responded. With a single other zone there is nothing to compare. */
export function probeZones(state: State, ctx: StoreCtx): void {
  if (ctx.options.ask !== "enoughForReads") return;
  const others = state.members.filter((node) => zoneOf(node) !== zoneOf(ctx.self));
  const unknown = others.filter((node) => state.sb_roundTrips[zoneOf(node)] === undefined);
  if (unknown.length === 0 || new Set(others.map(zoneOf)).size < 2) return;
  for (const node of unknown) ctx.send(node, { type: "sb_Probe", sentAt: ctx.now });
  ctx.setTimer("sb_probe", PROBE_INTERVAL);
}

export const onProbe = (_state: State, { sentAt }: Probe, from: NodeId, ctx: StoreCtx): void =>
  ctx.send(from, { type: "sb_ProbeReply", sentAt });

export function onProbeReply(state: State, { sentAt }: ProbeReply, from: NodeId, ctx: StoreCtx): void {
  state.sb_roundTrips[zoneOf(from)] ??= Math.max(0, ctx.now - sentAt);
}
