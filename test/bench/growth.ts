/**
 * `npm run bench growth [PROTOCOL…]`: multiplies one size of a run by ten, and prints what an event then costs. Each run
 * is traced and checked as `splitbrain run` does it.
 */
import { spawnSync } from "node:child_process";
import { protocols } from "../../protocols/index.ts";
import { runAlone } from "../../sim/app/run/run.ts";
import { PRESET_MODELS } from "../../sim/explain/families.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { load } from "../../sim/scenario/load.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";

const FAMILIES = ["raft", "chain", "lww-register", "two-phase-commit", "kafka", "work-queue"];
/** The CRDTs whose state, or whose check against the specification, grows with every update. */
const GROWING_CRDTS = [
  "bounded-counter",
  "g-set",
  "2p-set",
  "or-set",
  "orswot",
  "lww-element-set",
  "rga",
  "fugue",
  "tree",
];
const EVERY_PROTOCOL = [...PRESET_MODELS.keys(), ...FAMILIES, ...GROWING_CRDTS.map((type) => `crdt-${type}`)];
const ORDINARY = { keys: 100, nodes: 1, rate: 20, duration: 30, outage: 2 };
const SIZES = Object.keys(ORDINARY) as (keyof typeof ORDINARY)[];
const GOAL = 1.5;
const REPEAT_MICROS = 2_000_000;
const LIMIT_MS = 900_000;

interface Cost {
  readonly micros: number;
  readonly microsPerEvent: number;
  readonly bytesPerEvent: number;
  readonly peakMiB: number;
}

function scenarioOf(protocol: string, size: string) {
  const { keys, nodes, rate, duration, outage } = Object.fromEntries(
    SIZES.map((name) => [name, ORDINARY[name] * (name === size ? 10 : 1)]),
  ) as typeof ORDINARY;
  const read = (more: string) =>
    load({ text: `{ version: 1, protocol: ${protocol}, ${more} }`, file: "bench", protocols });
  const usual = read("").world.nodes;
  const hasRoles = protocols[protocol]!.roles !== undefined;
  return read(
    `duration: ${duration}s, workload: { rate: ${rate}/s, keys: ${keys}, until: ${duration - 5}s }, ` +
      (nodes === 1 ? "" : `${hasRoles ? rolesOf(protocol, nodes) : `nodes: ${usual.length * nodes}`}, `) +
      `faults: [{ at: 5s, for: ${outage}s, isolate: ${"election.won" in (protocols[protocol]!.events ?? {}) ? "leader" : "random"} }]`,
  );
}

/** Only the first role grows, such as the brokers or the databases. */
function rolesOf(protocol: string, factor: number): string {
  const { roles = [] } = load({ text: `{ version: 1, protocol: ${protocol} }`, file: "bench", protocols }).world;
  return `roles: { ${roles[0]}: ${roles.filter((role) => role === roles[0]).length * factor} }`;
}

function costOfOneRun(scenario: Scenario): Cost {
  let peakMiB = 0;
  const onProgress = () => void (peakMiB = Math.max(peakMiB, process.memoryUsage().heapUsed / 2 ** 20));
  const before = process.cpuUsage();
  const { events, metrics } = runAlone(scenario, { purpose: "report", write: () => {} }, { onProgress }).result;
  const { user, system } = process.cpuUsage(before);
  onProgress();
  const micros = user + system;
  return { micros, microsPerEvent: micros / events, bytesPerEvent: (metrics["bytes.sent"] ?? 0) / events, peakMiB };
}

/**
 * The fastest of several runs. V8's compiler threads count as CPU time, and can triple that of a short run, which would
 * hide the growth.
 */
function costOf(protocol: string, size: string): Cost {
  const scenario = scenarioOf(protocol, size);
  let best = costOfOneRun(scenario);
  for (let spent = best.micros; spent < REPEAT_MICROS;) {
    const next = costOfOneRun(scenario);
    spent += next.micros;
    if (next.micros < best.micros) best = next;
  }
  return best;
}

/** Undefined if the protocol refuses that size. */
function grownCost(protocol: string, size: string): Cost | undefined {
  try {
    return costOf(protocol, size);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function cellText(grown: Cost | undefined, ordinary: Cost): string {
  if (grown === undefined) return "refused";
  const ratio = grown.microsPerEvent / ordinary.microsPerEvent;
  const bytes = ratio > GOAL ? ` (bytes ×${(grown.bytesPerEvent / ordinary.bytesPerEvent).toFixed(1)})` : "";
  return `×${ratio.toFixed(1)}${bytes}, ${grown.peakMiB.toFixed(0)} MiB`;
}

/**
 * In its own process. Compiling slows the first runs down, so the ordinary run is timed after the others, and a size
 * above the goal is timed again. A forced garbage collection would discard compiled code, so the peak includes garbage.
 */
export function printGrowthRow(protocol: string): void {
  const grown = SIZES.map((size) => grownCost(protocol, size));
  const ordinary = costOf(protocol, "");
  const cells = SIZES.map((size, at) => {
    const first = grown[at];
    if (first === undefined || first.microsPerEvent <= GOAL * ordinary.microsPerEvent) return cellText(first, ordinary);
    const second = costOf(protocol, size);
    return cellText(second.micros < first.micros ? second : first, ordinary);
  });
  console.log(`| \`${protocol}\` | ${ordinary.microsPerEvent.toFixed(0)} µs | ${cells.join(" | ")} |`);
}

export function printGrowthTable(program: string, chosen: readonly string[]): void {
  console.log(
    `CPU time per event at ten times each size, over the ordinary run's (goal: ${GOAL}), and the peak heap\n`,
  );
  console.log(`| protocol | ordinary | ${SIZES.join(" | ")} |\n${"| --- ".repeat(SIZES.length + 2)}|`);
  for (const protocol of chosen.length > 0 ? chosen : EVERY_PROTOCOL) {
    const words = [program, "--growth-row", protocol];
    if (spawnSync(process.execPath, words, { stdio: "inherit", timeout: LIMIT_MS }).status === 0) continue;
    console.log(`| \`${protocol}\` | did not finish |`);
    process.exitCode = 1;
  }
}
