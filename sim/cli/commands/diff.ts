/** `splitbrain diff`: where two runs first differ, and what led to it on each side. */
import type { Command } from "../command.ts";
import { budgetOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";
import { exitCodes } from "../exit.ts";

const text = { type: "string", requiresArg: true } as const;

export const diffCommand: Command = {
  name: "diff",
  usage: "diff <a> [b]",
  summary: "Show where two runs diverge, and why",
  positionals: {
    a: { type: "string", describe: "A trace, or a scenario to run" },
    b: { type: "string", describe: "The trace or scenario to compare with (default: a's scenario, run again)" },
  },
  options: {
    seed: { ...text, describe: "Seed for both runs, or give it twice: first for a, then for b. A scenario compared with a trace uses the trace's seed by default" },
    mutant: { ...text, describe: "Mutant for b, or give it twice: first for a, then for b" },
    set: { ...text, describe: "Override a setting in both runs, as path=value (repeatable)" },
    "set-a": { ...text, describe: "Override a setting in run a only" },
    "set-b": { ...text, describe: "Override a setting in run b only" },
    causes: { ...text, describe: "Number of causes to trace back from the first difference", defaultDescription: "6" },
    context: { ...text, describe: "Number of events to show on each side of the first difference", defaultDescription: "3" },
    out: { ...options.out, describe: "Folder for the traces of the scenarios that are run" },
    ...budgetOptions,
    "allow-commands": options.allowCommands,
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only one line, without progress" },
  },
  common: ["seed", "mutant", "set-b"],
  examples: [
    ["$0 diff a.trace b.trace", "Compare two traces"],
    ["$0 diff raft/leader-isolated --seed 1 --seed 2", "Compare two seeds"],
    ["$0 diff raft/figure-8 --mutant commit-old-term", "Compare a protocol with its mutant"],
    ["$0 diff raft/steady --set-b network.loss=1%", "Compare two settings"],
    ["$0 diff old.yaml new.yaml", "Compare two versions of a scenario"],
    ["$0 diff run.trace", "Check that a trace can still be reproduced"],
    ["$0 diff my-scenario.yaml", "Check that a scenario is deterministic"],
  ],

  async run(args, terminal) {
    const elsewhere = await ranWithLargerHeap(args);
    if (elsewhere !== undefined) return elsewhere;
    const limits = { causes: args.whole("causes", 0, 10_000), context: args.whole("context", 0, 10_000) };
    const { sidesOf } = await import("../diff/sides.ts");
    const { openSides } = await import("../diff/runs.ts");
    const sides = await openSides(sidesOf(args), args, terminal);
    if (sides === "interrupted") return exitCodes.interrupted;
    let equal = false;
    try {
      const { compare, formatComparison, jsonOf } = await import("../diff/report.ts");
      const { programName } = await import("../../platform/program.ts");
      const compared = compare(sides.a, sides.b, limits);
      equal = compared.difference === undefined;
      const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
      if (args.flag("json")) terminal.print(JSON.stringify(jsonOf(compared, style), null, 2));
      else terminal.print(formatComparison(compared, { ...style, isQuiet: args.flag("quiet") }));
      return equal ? exitCodes.pass : compared.cutSide === undefined ? exitCodes.fail : exitCodes.unknown;
    } finally {
      // Of equal runs there is nothing to look at: what was run for this leaves no traces then.
      sides.close(equal);
    }
  },
};

