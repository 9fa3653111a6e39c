/**
 * `debug --stacks`: prints the stack of every thread, with one block for each process of the selected instances. A
 * `Target` is one instance of a service. Its `process` is the program that it runs, and `processes()` lists the
 * operating system processes of that program.
 */
import { basename } from "node:path";
import { addTo } from "../../data/maps.ts";
import { countOf } from "../../explain/index.ts";
import type { ThreadStack } from "../../guests/programs/stacks/reader.ts";
import type { StackFrame } from "../../runtime/marks.ts";
import { exitCodes } from "../exit.ts";
import type { Paint, Terminal } from "../output/terminal.ts";
import { titleOf, type ProcessEntry, type Target } from "../../services/debug/target.node.ts";

const SHELL = /^(sh|ash|dash|bash|busybox)$/;

interface Block {
  readonly text: string;
  /** The sort order: processes in the user's code first, and shells that only started another process last. */
  readonly rank: number;
}

const RANK = { userCode: 0, other: 1, launcher: 2 } as const;

/** A frame in the user's code (`isOwn`) is marked with `>` and followed by its source line. Others are dimmed. */
function frameLine({ file, line, name, isOwn, source }: StackFrame, paint: Paint): string {
  const place = file !== "" && line > 0 ? `${file}:${line}` : file;
  const text = [place, name].filter(Boolean).join("  ");
  if (!isOwn) return `    ${paint.dim(text)}`;

  const code = source?.[line - 1]?.trim();
  return `  > ${paint.bold(text)}${code ? `\n        ${code}` : ""}`;
}

/** `noLine` is set if the stack has no line of the user's code. */
const isInUserCode = ({ noLine }: ThreadStack): boolean => noLine === undefined;

/** Collapses consecutive equal lines into one with a count. Recursion and programs without symbols produce many. */
function stackText(frames: readonly StackFrame[], paint: Paint): string {
  const repeats: { text: string; count: number }[] = [];
  for (const text of frames.map((frame) => frameLine(frame, paint))) {
    const last = repeats.at(-1);
    if (last?.text === text) last.count += 1;
    else repeats.push({ text, count: 1 });
  }
  return repeats
    .map(({ text, count }) => (count === 1 ? text : `${text}  ${paint.dim(`(${count} frames)`)}`))
    .join("\n");
}

/** A pool's idle threads have equal stacks, which are shown once. Threads in the user's code come first. */
function threadBlocks(threads: readonly ThreadStack[], paint: Paint): string[] {
  const userCodeFirst = threads.toSorted((a, b) => Number(isInUserCode(b)) - Number(isInUserCode(a)));
  const groups = new Map<string, ThreadStack[]>();
  for (const thread of userCodeFirst) {
    const text = stackText(thread.frames, paint) || "    its stack cannot be read";
    addTo(groups, text, thread);
  }

  return [...groups].map(([text, group]) => {
    const { runtime, state } = group[0] as ThreadStack;
    const noun = `${runtime === "go" ? "goroutine" : "thread"}${group.length > 1 ? "s" : ""}`;
    return `  ${noun} ${group.map(({ thread }) => thread).join(", ")}${state ? ` (${state})` : ""}\n${text}`;
  });
}

function instanceBlocks(target: Target, paint: Paint): Block[] {
  if (target.process?.hasStarted !== true) {
    return [{ text: `${paint.bold(`${target.name} is not running`)}${target.whyDown}`, rank: RANK.other }];
  }

  const threads = target.process.stacks();
  const processes = target.processes();
  const isLauncher = ({ id, executable }: ProcessEntry): boolean =>
    SHELL.test(basename(executable)) && processes.some(({ parent }) => parent === id);

  return processes.map((entry) => {
    const stacks = threads.filter(({ process }) => process === entry.id);
    const heading = `${target.name}${target.node.isPaused ? " (paused)" : ""}, process ${entry.id}: ${titleOf(entry)}`;
    const hasUserCode = stacks.some(isInUserCode);
    if (!hasUserCode && isLauncher(entry)) return { text: paint.dim(`${heading} (a shell)`), rank: RANK.launcher };

    const text = [`${paint.bold(heading)} (${countOf(stacks.length, "stack")})`, ...threadBlocks(stacks, paint)].join(
      "\n",
    );
    return { text, rank: hasUserCode ? RANK.userCode : RANK.other };
  });
}

/** Throws a UsageError if none of the instances is running. */
export function printStacks(targets: readonly Target[], terminal: Terminal): number {
  const isAnyRunning = targets.some(({ process }) => process?.hasStarted === true);
  if (!isAnyRunning) {
    // `requireProgram` throws. Prefer an instance whose `whyDown` says how its process exited.
    const targetToReport = targets.find(({ whyDown }) => whyDown !== "") ?? targets[0];
    targetToReport?.requireProgram();
  }

  const blocks = targets.flatMap((target) => instanceBlocks(target, terminal.paint)).sort((a, b) => a.rank - b.rank);
  terminal.print(blocks.map(({ text }) => text).join("\n\n"));
  return exitCodes.pass;
}
