/** `splitbrain explain`: a post-mortem of a run. */
import type { Command } from "../command.ts";
import { budgetOptions, imageOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";

export const explainCommand: Command = {
  name: "explain",
  usage: "explain <what>",
  summary: "Write a post-mortem: what failed, why, and what would have prevented it",
  positionals: {
    what: {
      type: "string",
      describe: "A trace, a scenario file, the name of a bundled scenario, or - for standard input",
    },
  },
  options: {
    format: {
      type: "string",
      requiresArg: true,
      choices: ["text", "markdown", "html"],
      describe: "Output format",
      defaultDescription: "text",
    },
    runs: {
      type: "string",
      requiresArg: true,
      describe:
        "Maximum number of reruns to find a fix and confirm it on other seeds. Each removes one fault or the mutant, or changes one option",
      defaultDescription: "24 to 400, fewer for long runs",
    },
    chances: {
      type: "string",
      requiresArg: true,
      describe:
        "Find when the failure became inevitable, by reseeding this many times from each of up to eight earlier points",
      defaultDescription: "0",
    },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    ...imageOptions,
    out: { ...options.out, describe: "Folder for the trace, if a scenario is run" },
    ...budgetOptions,
    "allow-commands": options.allowCommands,
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only the summary, without progress" },
    verbose: { type: "boolean", describe: "Print every step, even if the text is then longer than 150 lines" },
  },
  common: ["format", "runs"],
  examples: [
    ["$0 explain raft/stale-reads", "Explain a stale read and find what prevents it"],
    ["$0 explain raft/figure-8 --mutant commit-old-term --chances 10", "Also find when the failure became inevitable"],
    ["$0 explain run.trace --format markdown > post-mortem.md", "Write Markdown for a wiki or an issue"],
  ],

  async run(args, terminal) {
    const elsewhere = await ranWithLargerHeap(args);
    if (elsewhere !== undefined) return elsewhere;
    const effort = { runs: args.whole("runs", 0, 10_000), chances: args.whole("chances", 0, 10_000) };
    const { explainSubject } = await import("../explain/subject.ts");
    return explainSubject(args, effort, terminal);
  },
};
