/** `debug --stacks`: where every thread is. */
import { basename } from "node:path";
import { countOf } from "../../explain/index.ts";
import type { ThreadStack } from "../../guests/programs/stacks/reader.ts";
import type { StackFrame } from "../../runtime/marks.ts";
import { exitCodes } from "../exit.ts";
import type { Paint, Terminal } from "../output/terminal.ts";
import { titleOf, type ProcessEntry, type Target } from "../../services/debug/target.node.ts";

const SHELL = /^(sh|ash|dash|bash|busybox)$/;

interface Block {
  readonly text: string;
  /** The user's own code comes first, and shells that only wait for it last. */
  readonly rank: number;
}

const RANK = { own: 0, other: 1, launcher: 2 } as const;

function frameLine({ file, line, name, isOwn, source }: StackFrame, paint: Paint): string {
  const text = [file === "" ? "" : `${file}${line > 0 ? `:${line}` : ""}`, name].filter(Boolean).join("  ");
  const code = source?.[line - 1]?.trim();
  return isOwn ? `  > ${paint.bold(text)}${code ? `\n        ${code}` : ""}` : `    ${paint.dim(text)}`;
}

/** A program without symbols, or a recursion, repeats one line many times. */
function stackText(frames: readonly StackFrame[], paint: Paint): string {
  const runs: { text: string; count: number }[] = [];
  for (const text of frames.map((frame) => frameLine(frame, paint))) {
    const last = runs.at(-1);
    if (last?.text === text) last.count += 1;
    else runs.push({ text, count: 1 });
  }
  return runs.map(({ text, count }) => (count === 1 ? text : `${text}  ${paint.dim(`(${count} frames)`)}`)).join("\n");
}

/** A pool's idle threads have equal stacks, which are shown once. Threads in the user's code come first. */
function threadBlocks(threads: readonly ThreadStack[], paint: Paint): string[] {
  const groups = new Map<string, ThreadStack[]>();
  for (const one of threads.toSorted((a, b) => Number(a.noLine !== undefined) - Number(b.noLine !== undefined))) {
    const text = stackText(one.frames, paint) || "    its stack cannot be read";
    groups.set(text, [...(groups.get(text) ?? []), one]);
  }
  return [...groups].map(([text, all]) => {
    const { runtime, state } = all[0] as ThreadStack;
    const noun = `${runtime === "go" ? "goroutine" : "thread"}${all.length > 1 ? "s" : ""}`;
    return `  ${noun} ${all.map(({ thread }) => thread).join(", ")}${state ? ` (${state})` : ""}\n${text}`;
  });
}

function instanceBlocks(target: Target, paint: Paint): Block[] {
  if (target.process?.hasStarted !== true)
    return [{ text: `${paint.bold(`${target.name} is not running`)}${target.whyDown}`, rank: RANK.other }];
  const [threads, all] = [target.process.stacks(), target.processes()];
  const isLauncher = ({ id, executable }: ProcessEntry): boolean =>
    SHELL.test(basename(executable)) && all.some(({ parent }) => parent === id);
  return all.map((entry) => {
    const own = threads.filter(({ process }) => process === entry.id);
    const heading = `${target.name}${target.node.isPaused ? " (paused)" : ""}, process ${entry.id}: ${titleOf(entry)}`;
    const hasOwnCode = own.some(({ noLine }) => noLine === undefined);
    if (!hasOwnCode && isLauncher(entry)) return { text: paint.dim(`${heading} (a shell)`), rank: RANK.launcher };
    const text = [`${paint.bold(heading)} (${countOf(own.length, "stack")})`, ...threadBlocks(own, paint)].join("\n");
    return { text, rank: hasOwnCode ? RANK.own : RANK.other };
  });
}

/** Throws a UsageError if none of the instances is running. */
export function printStacks(targets: readonly Target[], terminal: Terminal): number {
  if (!targets.some(({ process }) => process?.hasStarted === true))
    (targets.find(({ whyDown }) => whyDown !== "") ?? targets[0])?.requireProgram();
  const blocks = targets.flatMap((target) => instanceBlocks(target, terminal.paint)).sort((a, b) => a.rank - b.rank);
  terminal.print(blocks.map(({ text }) => text).join("\n\n"));
  return exitCodes.pass;
}
