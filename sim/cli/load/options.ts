/** The flags that change a scenario, or limit one run of it. */
import type { Caller } from "../../app/caller.ts";
import type { LoadOptions } from "../../app/load/load-scenario.node.ts";
import { usualMemoryMiB, type Budget } from "../../app/run/budget.node.ts";
import { callerOf } from "../caller.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { imageOptionsOf } from "./image-options.ts";
import { duration, memory } from "./quantities.ts";
import type { Terminal } from "../output/terminal.ts";
import type { Override } from "../../scenario/reading/overrides.ts";

/** Many times what the largest bundled scenario takes. */
const USUAL_EVENTS = 200_000_000;

/** Throws a UsageError where an option is wrong. */
export function budgetOf(args: Args): Budget {
  return {
    mostEvents: args.whole("run-events", 1, Number.MAX_SAFE_INTEGER) ?? USUAL_EVENTS,
    memoryMiB: memory(args) ?? usualMemoryMiB(),
    stallMs: duration(args, "run-timeout") ?? 30_000,
  };
}

export const runCallerOf = (args: Args, terminal: Terminal): Caller =>
  callerOf(terminal, args.flag("quiet") || args.flag("json"));

/** The options that also apply to a trace's scenario. With --quiet, loading prints no notes. */
export const loadSettings = (args: Args): Pick<LoadOptions, "say" | "cpuLimitMs"> => ({
  cpuLimitMs: duration(args, "run-timeout"),
  ...(args.flag("quiet") && { say: () => undefined }),
});

/** How the command line changes the scenario that it names. */
export function loadOptionsOf(args: Args): LoadOptions {
  return {
    seed: args.whole("seed", 0, Number.MAX_SAFE_INTEGER),
    mutant: args.text("mutant"),
    overrides: args.texts("set").map((text) => parseOverride(text)),
    images: imageOptionsOf(args),
    ...loadSettings(args),
  };
}

/** `path=value`; a value may hold further equals signs. */
export function parseOverride(text: string, option = "--set"): Override {
  const at = text.indexOf("=");
  if (at > 0) return { path: text.slice(0, at), value: text.slice(at + 1) };
  throw new UsageError(`${option} takes path=value, not '${text}'`, `For example: ${option} network.loss=1%`);
}
