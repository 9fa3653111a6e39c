/**
 * Follows the write that a stale read missed, to the replica whose lack of it explains the read.
 *
 * That is the node which responded, or else one that it asked, as a coordinator does.
 */
import { fateOf, pathTo } from "../../explain/causes/causes.ts";
import { coversAt, isOverwritable, type QueryOf, type ReadCourse, type Spread } from "../../explain/spread/model.ts";
import type { Write } from "../../record/copies/writes.ts";
import { defeatOf } from "./defeat.ts";
import { followWrite } from "./follow.ts";
import type { WriteHistory } from "./history.ts";
import { holdingsOf } from "./holdings.ts";
import { describeMessage } from "./trail.ts";

export function ofStaleRead(history: WriteHistory, query: QueryOf<"read">): Spread | undefined {
  const { trace } = history;
  const missed = query.write ?? history.findings?.missed?.get(query.read);
  const write = history.writes.find(({ id }) => id === missed);
  const reply = pathTo(trace, query.event).find(({ kind }) => kind === "send");
  if (write === undefined || reply === undefined) return undefined;

  const responses = [...history.sends.values()].filter((send) => {
    const isToResponder = send.operation === reply.operation && send.peer === reply.node;
    return isToResponder && fateOf(trace, send, reply.id) === undefined;
  });
  const replicas = [...history.scenario.world.nodes.keys()].filter((node) => history.isReplicaOf(node, write.key));
  const holders = replicas.filter((node) => holdingAt(history, write, node, reply.id) !== "none");
  const read: ReadCourse = {
    responder: trace.nameOf(reply.node),
    repliedNs: reply.time,
    responses: responses.filter(({ node }) => node !== reply.node).map((send) => describeMessage(history, send)),
    holders: holders.map((node) => trace.nameOf(node)),
  };

  const fromReplicas = [reply, ...responses].filter(({ node }) => replicas.includes(node));
  const lacking = fromReplicas.find(({ node, id }) => holdingAt(history, write, node, id) === "none");
  if (lacking !== undefined) return followWrite(history, write, query, { replica: trace.nameOf(lacking.node), read });

  // In a sloppy quorum, other nodes may respond in the place of all replicas.
  if (fromReplicas.length === 0) return followWrite(history, write, query, { read });

  const replica = trace.nameOf(fromReplicas[0]!.node);
  const spread = followWrite(history, write, query, { replica, read, defeat: defeatOf(history, write) });
  if (spread !== undefined && wasDefeatedBy(spread, reply.time)) return spread;

  // A register that holds a whole set drops an element with any version that had not seen it.
  const { node, id } = fromReplicas[0]!;
  const isWriteReplaced = !isOverwritable({ name: write.f }) && holdingAt(history, write, node, id) === "newer";
  return isWriteReplaced
    ? followWrite(history, write, query, { replica, read: { ...read, isWriteReplaced } })
    : undefined;
}

function holdingAt(history: WriteHistory, write: Write, node: number, event: number) {
  const changes = holdingsOf(history, write) ?? [];
  return changes.findLast((change) => change.node === node && change.event < event)?.holding ?? "none";
}

/** A node that had the write may still return an older value, from a snapshot. Only an earlier defeat explains that. */
function wasDefeatedBy({ defeat, lanes, subject }: Spread, atNs: number): boolean {
  const lane = lanes.find(({ node }) => node === subject)!;
  if (defeat === undefined || !coversAt(lane, atNs)) return false;

  const hadWinner = lane.changes.findLast(({ timeNs }) => timeNs <= atNs)?.holding === "newer";
  return hadWinner || (defeat.meeting?.timeNs ?? Infinity) <= atNs;
}
