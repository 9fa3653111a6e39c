/** `npm run bench`: ratios measured in one run. Absolute figures say something about this machine, now, alone. */
import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync, statSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { printArchitecture } from "./architecture.ts";
import { printAssess } from "./assess.ts";
import { printAsync } from "./async.ts";
import { elleRows, printElleRow } from "./check-elle.ts";
import { checkRows, firstMs, sessionRows, simulated } from "./check.ts";
import { printTransactions } from "./check-txn.ts";
import { busyness, campaignRows } from "./campaign.ts";
import { printCrdt } from "./crdt.ts";
import { printDesign } from "./design.ts";
import { printExplore } from "./explore.ts";
import { growRows, largeClusterRow, printGrowRow } from "./grow.ts";
import { printCommandGrowth } from "./growth-of-commands.ts";
import { printGrowthRow, printGrowthTable } from "./growth.ts";
import { printHunts } from "./hunts.ts";
import { printLive } from "./live.ts";
import { median } from "./median.ts";
import { growth, memoryPerEvent, printGrowth } from "./memory.ts";
import type { TransactionModel } from "../../sim/check/transactions/transaction.ts";
import { printPapers } from "./papers/index.ts";
import { printClusters } from "./clusters.ts";
import { printPrograms } from "./programs.ts";
import { printReach } from "./reach/index.ts";
import { printRealBugs } from "./real-bugs/index.ts";
import { printSavedBoots } from "./saved-boots.ts";
import { printServers } from "./servers.ts";
import { printServiceBugs } from "./service-bugs.ts";
import { longScenario, modes, modeWords, runOnce, steadyRaft, steadyScenario, type Mode } from "./steady.ts";
import { printWatch } from "./watch.ts";
import { printPresets } from "./presets.ts";

const figure = (value: number): string => Math.round(value).toLocaleString("en-GB");
const ratio = (value: number): string => value.toFixed(2);
const row = (...cells: readonly string[]): void => console.log(cells.map((cell, index) => (index === 0 ? cell.padEnd(48) : cell.padStart(14))).join(""));

function printSteady(): void {
  console.log("\nSteady five-node Raft, 10 s at 500 operations a second (goal: 0.40 of bare with history, digest and invariants, 0.25 with the trace)\n");
  row("", "events/s", "commits/s", "of bare");
  for (const { mode, eventsPerSecond, commitsPerSecond, ofBare } of steadyRaft()) row(modeWords[mode], figure(eventsPerSecond), figure(commitsPerSecond), ratio(ofBare));
}

function printPending(): void {
  console.log("\nMemory of a pending event, bytes\n");
  row("", "queue alone", "with message");
  for (const { pending, queueBytes, messageBytes } of memoryPerEvent()) row(`${figure(pending)} pending`, figure(queueBytes), figure(messageBytes));
}

function printGrown(): void {
  const rows = growth(fileURLToPath(import.meta.url));
  console.log("\nMemory of a run without trace and history, digest and metrics kept (goal: four million events take what one does)\n");
  row("", "peak, MiB", "in use, MiB");
  for (const { protocol, events, peakMiB, liveMiB } of rows) row(`${protocol === "raft" ? "raft, whose log grows" : "a protocol that keeps no log"}, ${figure(events)} events`, ratio(peakMiB), ratio(liveMiB));
}

function printGrow(rows = growRows(fileURLToPath(import.meta.url))): void {
  console.log("\nProcessor time of an event as a run grows, over that at the first size; with trace, invariants and convergence\n");
  for (const { what, sizes, ratios, goal } of rows) row(what, ...sizes.map((size, at) => `${figure(size)}: ${ratio(ratios[at] as number)}`), goal === "" ? "" : `goal: ${goal}`);
}

function printElle(transactions: number): void {
  console.log("\nTransactions judged by their dependency graph, 20 clients at a time (goal: 1,000,000 over lists in under 60 s and 4,096 MiB)\n");
  row("", "made, s", "and judged, s", "of it CPU, s", "peak, MiB", "verdict");
  for (const { model, consistency, transactions: count, madeSeconds, judgedSeconds, cpuSeconds, peakMiB, verdict } of elleRows(fileURLToPath(import.meta.url), transactions)) {
    row(`${model}, ${consistency}, ${figure(count)}`, ratio(madeSeconds), ratio(judgedSeconds), ratio(cpuSeconds), figure(peakMiB), verdict);
  }
}

function printMemory(): void {
  console.log("\nPeak memory of a process that does one such run of 40 s\n");
  row("", "peak, MiB", "trace, MiB");
  for (const mode of modes) {
    const { peak, bytes } = JSON.parse(execFileSync(process.execPath, [fileURLToPath(import.meta.url), "--memory", mode], { encoding: "utf8" })) as { peak: number; bytes: number };
    row(modeWords[mode], ratio(peak / 1024), mode === "trace" ? ratio(bytes / 2 ** 20) : "");
  }
}

function printLong(entries: number): void {
  console.log("\nPeak memory of a Raft run whose log grows, with its trace written and its history judged\n");
  const { peak } = JSON.parse(execFileSync(process.execPath, [fileURLToPath(import.meta.url), "--memory", "trace", String(entries)], { encoding: "utf8" })) as { peak: number };
  row(`${figure(entries)} entries`, `${figure((peak * 1024) / 1e6)} MB`, "  goal: 1,000 with 1,000,000");
}

function printCheck(): void {
  console.log("\nVerdicts on real histories, after a hundred rounds, when all is compiled (goals: 10 clients and 1,000 operations in 5 ms; 50 clients in 100 ms, every key of the wrong one decided)\n");
  row("", "operations", "verdict", "keys wrong", "explored", "search alone", "Porcupine", "check, ms", "all keys, ms");
  for (const { name, operations, verdict, keys, failed, explored, searched, steps, checkMs, decideMs } of checkRows()) {
    row(name, figure(operations), verdict, `${failed} of ${keys}`, figure(explored), searched === -1 ? "no end" : figure(searched), steps === undefined ? "" : figure(steps), ratio(checkMs), ratio(decideMs));
  }
}

/** Each in a process of its own, in which nothing is compiled yet. */
function printFirst(): void {
  console.log("\nThe first verdict of a process, with all that is compiled for it, ms of processor time of all threads (median of five)\n");
  for (const name of Object.keys(simulated)) {
    const times = Array.from({ length: 5 }, () => Number(execFileSync(process.execPath, [fileURLToPath(import.meta.url), "--first", name], { encoding: "utf8" })));
    row(name, ratio(median(times)));
  }
}

function printSessions(operations: number): void {
  console.log(`\nLevels of sessions on ${figure(operations)} operations over 1,000 registers (goal: 2 s of processor time)\n`);
  row("", "verdict", "explored", "layer steps", "seconds");
  for (const { name, verdict, explored, steps, seconds } of sessionRows(operations)) row(name, verdict, figure(explored), steps === -1 ? "" : figure(steps), ratio(seconds));
}

async function printCampaign(rounds = 5): Promise<void> {
  console.log(`\nA hunt in raft/random-faults (${busyness()})\n`);
  row("", "ratio", "goal");
  await campaignRows(rounds, ({ what, value, goal }) => row(what, ratio(value), goal));
}

/** In a process of its own: one run, the trace going to a file as the command line writes it. */
function measureMemory(mode: Mode, scenario = steadyScenario(40)): void {
  const folder = mkdtempSync(join(tmpdir(), "splitbrain-bench-"));
  const path = join(folder, "run.trace");
  const file = openSync(path, "w");
  runOnce(scenario, mode, (bytes) => void writeSync(file, bytes));
  closeSync(file);
  const bytes = statSync(path).size;
  rmSync(folder, { recursive: true });
  console.log(JSON.stringify({ peak: process.resourceUsage().maxRSS, bytes }));
}

/** `chosen`: protocols, or `commands` for the second table. Without any, everything is measured. */
function printGrowthTables(chosen: readonly string[]): void {
  const protocols = chosen.filter((word) => word !== "commands");
  if (chosen.length === 0 || protocols.length > 0) printGrowthTable(fileURLToPath(import.meta.url), protocols);
  if (chosen.length === 0 || chosen.includes("commands")) {
    printCommandGrowth(fileURLToPath(new URL("../..", import.meta.url)));
  }
}

const memoryMode = process.argv[2] === "--memory" ? (process.argv[3] as Mode) : undefined;
if (memoryMode !== undefined) measureMemory(memoryMode, process.argv[4] === undefined ? undefined : longScenario(Number(process.argv[4])));
else if (process.argv[2] === "long") printLong(Number(process.argv[3] ?? 1_000_000));
else if (process.argv[2] === "elle") printElle(Number(process.argv[3] ?? 1_000_000));
else if (process.argv[2] === "--elle") printElleRow(process.argv[3] as TransactionModel, process.argv[4] as string, Number(process.argv[5]));
else if (process.argv[2] === "steady") printSteady();
else if (process.argv[2] === "async") await printAsync(fileURLToPath(new URL("../..", import.meta.url)));
else if (process.argv[2] === "programs") await printPrograms(fileURLToPath(new URL("../..", import.meta.url)));
else if (process.argv[2] === "service-bugs") printServiceBugs(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "real-bugs")
  await printRealBugs(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "reach")
  await printReach(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "papers")
  await printPapers(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "servers") printServers(fileURLToPath(new URL("../..", import.meta.url)));
else if (process.argv[2] === "saved-boots")
  await printSavedBoots(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "presets") await printPresets(process.argv.slice(3));
else if (process.argv[2] === "clusters") printClusters(fileURLToPath(new URL("../..", import.meta.url)));
else if (process.argv[2] === "hunts") await printHunts(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "live") await printLive(fileURLToPath(new URL("../..", import.meta.url)), row);
else if (process.argv[2] === "design")
  printDesign(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "crdt") printCrdt(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "explore") printExplore();
else if (process.argv[2] === "grow") printGrow();
else if (process.argv[2] === "growth") printGrowthTables(process.argv.slice(3));
else if (process.argv[2] === "--growth-row") printGrowthRow(process.argv[3]!);
else if (process.argv[2] === "nodes") printGrow([largeClusterRow()]);
else if (process.argv[2] === "watch") await printWatch(fileURLToPath(new URL("../..", import.meta.url)), process.argv[3]);
else if (process.argv[2] === "--grow") printGrowRow(Number(process.argv[3]));
else if (process.argv[2] === "--first") console.log(firstMs(process.argv[3] as string));
else if (process.argv[2] === "check") {
  printCheck();
  printFirst();
  printSessions(Number(process.argv[3] ?? 100_000));
}
else if (process.argv[2] === "architecture") printArchitecture();
else if (process.argv[2] === "assess") printAssess(fileURLToPath(new URL("../..", import.meta.url)), process.argv.slice(3));
else if (process.argv[2] === "txn") printTransactions(Number(process.argv[3] ?? 100_000), row);
else if (process.argv[2] === "campaign") await printCampaign(process.argv[3] === undefined ? undefined : Number(process.argv[3]));
else if (process.argv[2] === "--growth") printGrowth(process.argv[3] as string, Number(process.argv[4]));
else {
  printSteady();
  printPending();
  printMemory();
  printGrown();
  printLong(1_000_000);
  printGrow();
  await printWatch(fileURLToPath(new URL("../..", import.meta.url)));
  printCheck();
  printSessions(100_000);
  printArchitecture();
  await printCampaign();
}
