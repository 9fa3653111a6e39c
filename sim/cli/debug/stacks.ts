/** `debug --stacks`: where every thread is. */
import { countOf } from "../../explain/index.ts";
import type { ThreadStack } from "../../guests/programs/stacks/reader.ts";
import type { StackFrame } from "../../runtime/marks.ts";
import { exitCodes } from "../exit.ts";
import type { Paint, Terminal } from "../output/terminal.ts";
import { titleOf, type Target } from "./target.ts";

function frameLine({ file, line, name, isOwn, source }: StackFrame, paint: Paint): string {
  const text = [file === "" ? "" : `${file}${line > 0 ? `:${line}` : ""}`, name].filter(Boolean).join("  ");
  const code = source?.[line - 1]?.trim();
  return isOwn ? `  > ${paint.bold(text)}${code ? `\n        ${code}` : ""}` : `    ${paint.dim(text)}`;
}

/** A pool's idle threads have equal stacks, which are shown once. Threads in the user's code come first. */
function threadBlocks(threads: readonly ThreadStack[], paint: Paint): string[] {
  const groups = new Map<string, ThreadStack[]>();
  for (const one of threads.toSorted((a, b) => Number(a.noLine !== undefined) - Number(b.noLine !== undefined))) {
    const text = one.frames.map((frame) => frameLine(frame, paint)).join("\n") || "    its stack cannot be read";
    groups.set(text, [...(groups.get(text) ?? []), one]);
  }
  return [...groups].map(([text, all]) => {
    const { runtime, state } = all[0] as ThreadStack;
    const noun = `${runtime === "go" ? "goroutine" : "thread"}${all.length > 1 ? "s" : ""}`;
    return `  ${noun} ${all.map(({ thread }) => thread).join(", ")}${state ? ` (${state})` : ""}\n${text}`;
  });
}

function instanceBlocks(target: Target, paint: Paint): string[] {
  if (target.process?.hasStarted !== true) return [paint.bold(`${target.name} is not running`)];
  const threads = target.process.stacks();
  return target.processes().map((entry) => {
    const own = threads.filter(({ process }) => process === entry.id);
    const heading = `${target.name}${target.node.isPaused ? " (paused)" : ""}, process ${entry.id}: ${titleOf(entry)}`;
    return [`${paint.bold(heading)} (${countOf(own.length, "stack")})`, ...threadBlocks(own, paint)].join("\n");
  });
}

export function printStacks(targets: readonly Target[], terminal: Terminal): number {
  terminal.print(targets.flatMap((target) => instanceBlocks(target, terminal.paint)).join("\n\n"));
  return exitCodes.pass;
}
