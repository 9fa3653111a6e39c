/** `splitbrain logs`: the merged log of all nodes and clients. */
import type { Command } from "../command.ts";
import { budgetOptions, imageOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";

const text = { type: "string", requiresArg: true } as const;

export const logsCommand: Command = {
  name: "logs",
  usage: "logs <what>",
  summary: "Print the merged log of a run's nodes and clients",
  positionals: {
    what: {
      type: "string",
      describe: "A trace, a scenario file, the name of a bundled scenario, or - for standard input",
    },
  },
  options: {
    node: { ...text, describe: "Only these nodes or clients, such as n1,n2; simulator for faults and violations" },
    level: {
      ...text,
      choices: ["debug", "info", "warn", "error"],
      describe: "Only lines of this level or higher; debug adds each handler's call",
      defaultDescription: "info, or debug with --operation",
    },
    since: { ...text, describe: "Only lines from this virtual time on, such as 7.3s" },
    until: { ...text, describe: "Only lines up to this virtual time" },
    operation: { ...text, describe: "Only lines of these operations: a number, a name such as write, or a trace id" },
    start: { ...text, describe: "Print wall-clock times, with virtual zero at this time: 2026-03-01T09:30:00Z" },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    ...imageOptions,
    ...budgetOptions,
    json: { ...options.json, describe: "Print JSON Lines, as `export --to logs` writes them" },
    "show-secrets": options.showSecrets,
  },
  common: ["node", "level", "since", "until"],
  examples: [
    ["$0 logs raft/leader-isolated --level warn", "Print the warnings and errors of a run"],
    ["$0 logs run.trace --node n1 --since 3s --until 4s", "Print one second of a node's log"],
    ["$0 logs run.trace --operation 42", "Follow an operation across nodes"],
  ],

  async run(args, terminal) {
    return (await ranWithLargerHeap(args)) ?? (await import("../export/print-logs.ts")).printLogs(args, terminal);
  },
};
