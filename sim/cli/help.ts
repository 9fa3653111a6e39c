/** `splitbrain --help`: the commands, grouped by task. */
import type { Command } from "./command.ts";
import { fitRows, paragraph, type Terminal } from "./output/terminal.ts";

const INTRODUCTION =
  "Simulate a distributed system under faults, check its guarantees, and replay what happened. " +
  "The same scenario and seed always give the same run.";

const COMPLETION = { usage: "completion", summary: "Print a shell completion script" };

export interface Task {
  readonly title: string;
  readonly commands: readonly Command[];
}

export function formatHelp(tasks: readonly Task[], { columns, paint }: Terminal): string {
  const groups = [...tasks, { title: "Set up your shell", commands: [COMPLETION] }];
  const nameOf = (usage: string): string => `  ${usage.replace(/ \[\w+\.\.\]$/, "")}`;
  const width = Math.max(...groups.flatMap(({ commands }) => commands.map(({ usage }) => nameOf(usage).length)));
  const sections = groups.map(({ title, commands }) => {
    const rows = commands.map(({ usage, summary }) => [nameOf(usage).padEnd(width), summary]);
    return [paint.bold(`${title}:`), ...fitRows(rows, columns)].join("\n");
  });
  return [
    "splitbrain <command>",
    paragraph(INTRODUCTION, columns),
    ...sections,
    "Every command accepts --help, --version and --no-color.\nStart with: splitbrain run raft/leader-isolated",
  ].join("\n\n");
}
