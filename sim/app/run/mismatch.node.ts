/** The warning about a run with real programs that did not repeat. */
import { readFileSync } from "node:fs";
import { release } from "node:os";
import { formatCount } from "../../text/units.ts";
import { formatCall } from "../../guests/programs/traced-calls.ts";
import type { Divergence, Step } from "../../services/cause/reruns/divergence.ts";
import type { Mismatch } from "../../services/cause/reruns/servers.ts";

const MAX_LENGTH = 200;
const CAUSES =
  "A program probably reads something of the real machine, such as a file that changes or a hardware random number.";

const RDRAND = " This processor cannot hide RDRAND and RDSEED from a program that uses them directly.";

/** Hiding it takes a processor that traps `cpuid`, which most of AMD's do not. */
const showsRdrand = (cpuinfo: string): boolean => /\brdrand\b/.test(cpuinfo) && !/\bcpuid_fault\b/.test(cpuinfo);

const COUNTER = " On arm64 before Linux 6.12, a program that reads the counter register (CNTVCT_EL0) sees real time.";

/** What this machine cannot hide from a program, as a further sentence of the warning. */
export function hardwareHint(arch: string, kernel: string, cpuinfo: string): string {
  if (arch === "arm64") return kernel.localeCompare("6.12", "en", { numeric: true }) < 0 ? COUNTER : "";
  return showsRdrand(cpuinfo) ? RDRAND : "";
}

/** A long line is shown from shortly before the place where it differs from `other`. */
function excerpt(line: string, other: string): string {
  let same = 0;
  while (same < line.length && line[same] === other[same]) same += 1;
  const start = line.length <= MAX_LENGTH ? 0 : Math.max(0, same - MAX_LENGTH / 2);
  const end = start + MAX_LENGTH;
  return `${start > 0 ? "…" : ""}${line.slice(start, end)}${end < line.length ? "…" : ""}`;
}

function stepText(step: Step | undefined, other: Step | undefined): string {
  if (step === undefined) return "the run had ended";
  if ("line" in step) {
    const otherLine = other !== undefined && "line" in other ? other.line : "";
    return `${step.instance} printed ${JSON.stringify(excerpt(step.line, otherLine))}`;
  }
  const { call } = step;
  return `${step.instance} (thread ${call.thread}, at ${(call.timeNs / 1e9).toFixed(6)} s) had \`${formatCall(call)}\``;
}

function divergenceText(divergence: Divergence): string {
  if (divergence.kind === "none") {
    return "Two further runs had the same system calls and output, so the machine may have changed in between, as it does when a package is installed.";
  }
  if (divergence.kind === "beyondLimit") {
    return `Two further runs agreed in their first ${formatCount(divergence.limit)} system calls and lines of output.`;
  }
  const { first, second } = divergence;
  return `Two further runs first differed where ${stepText(first, second)} in one, and ${stepText(second, first)} in the other.`;
}

export function mismatchText({ digest, again, divergence }: Mismatch): string {
  const what = again === digest ? "the same digest, but other output" : `the digest ${again}, not ${digest}`;
  const hint =
    process.platform === "linux" ? hardwareHint(process.arch, release(), readFileSync("/proc/cpuinfo", "utf8")) : "";
  return `this run is not repeatable: a rerun had ${what}. ${divergenceText(divergence)} ${CAUSES}${hint}`;
}
