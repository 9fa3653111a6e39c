/** Runs one cell, such as `etcd crash`, on the preset or on the real program, and compares the figures. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { packagePath } from "../../../sim/platform/package.node.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { Loader } from "../../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../../sim/services/host/protocol.ts";
import type { TraceSink } from "../../../sim/trace/event.ts";
import { pairs, scenarioOf, type Pair } from "./pairs.ts";

/**
 * `changed`: another node led before the fault's usual length had passed. `outage`: the most seconds without an
 * acknowledged write. `reads`: c1 completed a read late in the fault. `lost`: acknowledged writes that are missing at
 * the end. `late`: the percentage of writes that succeeded late in the fault.
 */
export const FIGURES = ["changed", "outage", "reads", "lost", "late"] as const;
export type Figures = { readonly [Figure in (typeof FIGURES)[number]]: number };

/** By cell and seed. */
export const RECORDINGS = packagePath("test/outside/presets/real.json");
export const recorded: { [cell: string]: { [seed: string]: Figures } } = JSON.parse(readFileSync(RECORDINGS, "utf8"));

/** The folder that prepare.sh has filled. */
export const PROGRAMS = process.env["SPLITBRAIN_PRESET_PROGRAMS"];

export const pairOf = (cell: string): Pair => pairs[cell.split(" ")[0]!]!;

function realProtocol({ preset, options }: Pair): AnyProtocol {
  const folder = join(PROGRAMS!, preset);
  cpSync(packagePath("test/outside/presets/programs"), folder, { recursive: true });
  writeFileSync(join(folder, "settings.js"), `export default ${JSON.stringify(options)};`);
  const patroni = parse(readFileSync(join(folder, "patroni.yml"), "utf8"));
  const { members, ...shared } = options;
  Object.assign(patroni.bootstrap.dcs, shared);
  for (const index of [1, 2, 3]) {
    const tags = members?.[`database-${index}`] ?? {};
    writeFileSync(join(folder, `patroni-${index}.yml`), JSON.stringify({ ...patroni, tags }));
  }
  return servicesProtocol(new Loader(folder));
}

interface Operation {
  readonly isRead: boolean;
  readonly client: number;
  readonly fromNs: number;
  okNs?: number;
}

export function measure(cell: string, side: "real" | "model", seed: number): Figures {
  const pair = pairOf(cell);
  const fault = cell.split(" ")[1]!;
  const protocol = side === "real" ? realProtocol(pair) : protocols[pair.preset]!;
  const scenario = loadFor(protocol, JSON.stringify({ ...scenarioOf(pair, side, fault), seed }));
  const { nodes, workload } = scenario.world;
  const operations = new Map<number, Operation>();
  const leaders = [{ time: 0, node: nodes.indexOf(pair[side].leader) }];
  let nowNs = 0;
  const sink: TraceSink = {
    event({ kind, name, time, node, operation }) {
      nowNs = time;
      const client = node - nodes.length + 1;
      if (kind === "invoke" && client <= workload.clients)
        operations.set(operation, { isRead: name === "read", client, fromNs: time });
      if (kind === "ok" && operations.has(operation)) operations.get(operation)!.okNs = time;
      if (side === "model" && kind === "emit" && ["election.won", "primary.promoted"].includes(name))
        leaders.push({ time, node });
    },
    annotation(one) {
      if (one.type === "log" && pair.takeover?.test(one.text)) leaders.push({ time: nowNs, node: one.node });
    },
  };
  const { faults, metrics, violations, expectations } = run(scenario, { sinks: [sink], isClientsOnly: true }).result;
  if (violations.length > 0) throw new Error(`${cell}: ${violations[0]!.message}`);
  if (!faults[0]?.did) throw new Error(`${cell} had no fault: ${JSON.stringify(expectations)}`);
  const since = (time: number): number => (time - faults[0]!.fromNs) / 1e9;
  const isLate = ({ fromNs }: Operation): boolean =>
    since(fromNs) > 0.6 * pair.length && since(fromNs) < 0.83 * pair.length;
  // In a split, c1 is on the old leader's side.
  const writes = [...operations.values()].filter(
    ({ isRead, client }) => !isRead && (fault !== "split" || client === 2),
  );
  const times = [0, ...writes.map(({ okNs = 0 }) => since(okNs)), since(writes.at(-1)!.fromNs)]
    .filter((time) => time >= 0)
    .sort((a, b) => a - b);
  const before = leaders.findLast(({ time }) => since(time) < 0)!.node;
  return {
    changed: Number(leaders.some(({ time, node }) => since(time) >= 0 && since(time) < pair.length && node !== before)),
    outage: Number(Math.max(...times.slice(1).map((time, at) => time - times[at]!)).toFixed(2)),
    reads: Number([...operations.values()].some((one) => one.isRead && one.client === 1 && one.okNs && isLate(one))),
    lost: metrics["writes.lost"] ?? NaN,
    late: Math.round((100 * writes.filter((one) => isLate(one) && one.okNs).length) / writes.filter(isLate).length),
  };
}

/** The median of each figure. */
export function typical(runs: readonly Figures[]): Figures {
  const median = (values: number[]): number =>
    (values.sort((a, b) => a - b)[(values.length - 1) >> 1]! + values[values.length >> 1]!) / 2;
  return Object.fromEntries(FIGURES.map((figure) => [figure, median(runs.map((one) => one[figure]))])) as Figures;
}

export const presetFigures = (cell: string): Figures => typical([1, 2, 3].map((seed) => measure(cell, "model", seed)));

/** Outages agree within a factor of 1.5, and losses if both or neither have some. `late` is only reported. */
export function differences(cell: string, real: Figures, model: Figures): string[] {
  const outages = [real, model].map(({ outage }) => Math.max(outage, pairOf(cell).floor));
  return [
    ...(["changed", "reads"] as const).filter((figure) => Math.abs(real[figure] - model[figure]) === 1),
    ...(Math.max(...outages) > 1.5 * Math.min(...outages) ? ["outage"] : []),
    ...(Math.sign(real.lost) === Math.sign(model.lost) ? [] : ["lost"]),
  ];
}
