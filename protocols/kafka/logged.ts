/**
 * Shows the checker what a broker stores of the input topic, so that `writes.lost` can look for acknowledged sends:
 * its records (`logged`), its leader epochs (`epochs`), and its replica of each partition (`copies`).
 */
import type { Copies, CopyFiles, Epochs, LoggedWrite } from "../../sim/protocol.ts";
import { positionOf, type Batch } from "./batch.ts";
import type { State } from "./state.ts";
import { isInput } from "./topics.ts";

/** The broker's records. Undefined if it cannot list them all, as when retention has deleted some. */
export function logged({ role, logs, starts, image }: State): LoggedWrite[] | undefined {
  // A restarted broker opens its log files only when it has registered again. One may also have no replica.
  if (role === "broker" && Object.keys(logs).length + Object.keys(image.partitions).length === 0) return undefined;
  const partitions = Object.keys(logs).filter(isInput);
  if (partitions.some((partition) => starts[partition]! > 0)) return undefined;
  return partitions.flatMap((log) =>
    logs[log]!.slice().flatMap(({ records }) => records.map(({ key, value }) => ({ key, value, log }))),
  );
}

export const epochs = ({ partitions }: State): Epochs =>
  Object.fromEntries(
    Object.entries(partitions).map(([log, replica]) => [
      log,
      { epoch: replica!.leaderEpoch, leads: replica!.role === "leader" },
    ]),
  );

const writesOf = ({ records }: Batch) => records;

export function copies({ logs, partitions, starts }: State, files: CopyFiles): Copies {
  const places: Record<string, Copies[string]> = {};
  for (const name in logs) {
    if (!isInput(name)) continue;
    const log = logs[name]!;
    const replica = partitions[name];
    const expired = starts[name] && positionOf(log, starts[name]);
    places[name] = { log, writesOf, expired, epoch: replica?.leaderEpoch, leads: replica?.role === "leader" };
  }
  // A restarted broker has not opened its files yet.
  for (const name of files.keys()) {
    if (logs[name] === undefined && isInput(name) && !name.includes(".")) {
      places[name] = { log: files.get(name)!, writesOf };
    }
  }
  return places;
}
