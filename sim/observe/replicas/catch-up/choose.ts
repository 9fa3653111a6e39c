/** Chooses how to read a protocol's replicas, from what it declares. */
import { isReadOnly } from "../../../metrics/operations.ts";
import { comparedParts, outside } from "../../../protocol/parts.ts";
import { architectureOf } from "../../../runtime/architecture.ts";
import { observeCopies } from "../copies.ts";
import type { Run } from "../../../run/run.ts";
import { CopyReader } from "./copies.ts";
import { dataTypes } from "./key-writes.ts";
import { PositionReader } from "./positions.ts";
import type { ReplicaReader } from "./reader.ts";
import { ValueReader } from "./values.ts";

export const readerFor = (run: Run): ReplicaReader | undefined => samplerFor(run) ?? membersFor(run);

/** For a protocol that declares only `copies`. It finds the replicas, and leaves every figure to the record. */
function membersFor(run: Run): ReplicaReader | undefined {
  if (run.scenario.protocol.copies === undefined) return undefined;
  const record = () => run.observer(observeCopies)?.record;
  return {
    unit: "write",
    names: run.scenario.world.nodes,
    isMeasured: false,
    refresh: (node) => (run.world.isUp(node) ? record()?.isReplica(node) : undefined),
    mark: () => (record()?.writes.acknowledged.length ? () => Infinity : undefined),
  };
}

function samplerFor(run: Run): ReplicaReader | undefined {
  const { protocol, model, world } = run.scenario;
  const layout = architectureOf(protocol)?.layout;
  if (layout !== undefined) {
    const isCache = (box: string): boolean => layout.boxes.some(({ name, kind }) => name === box && kind === "cache");
    return new CopyReader(Object.entries(layout.sources).filter(([copy]) => !isCache(copy)));
  }
  const { replicas, partitions, log } = protocol.drawn ?? {};
  if (replicas?.seen !== undefined) return new PositionReader(run, "update", [replicas.seen]);
  if (partitions?.safe !== undefined) return new PositionReader(run, "record", [partitions.safe]);
  if (protocol.replicated === undefined) {
    const fields = comparedParts(protocol).flatMap(([part, { drawn }]) =>
      drawn?.log?.safe === undefined ? [] : outside(part, drawn.log.safe),
    );
    return fields.length === 0 ? undefined : new PositionReader(run, "log entry", fields);
  }
  const type = dataTypes.get(model);
  const operations: readonly { readonly f: string }[] = world.workload.script ?? world.workload.operations;
  if (type && operations.every(({ f }) => isReadOnly(f) || type.updates.includes(f))) return new ValueReader(run, type);
  return log?.safe === undefined ? undefined : new PositionReader(run, "log entry", [log.safe]);
}
