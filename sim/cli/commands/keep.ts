/** `splitbrain keep` and `splitbrain regressions`: failures as regression tests. */
import { budgetOptions, imageOptions, options, type Command } from "../command.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";

export const keepCommand: Command = {
  name: "keep",
  usage: "keep <failure> [name]",
  summary: "Save a hunt's failure file in the project as a regression test",
  positionals: {
    failure: { type: "string", describe: "A hunt's failure file, or any other scenario file" },
    name: { type: "string", describe: "A name for the kept file, such as double-charge" },
  },
  options: {
    out: { ...options.out, describe: "Folder for kept failures", defaultDescription: "regressions" },
    set: options.set,
    json: options.json,
  },
  examples: [["$0 keep .splitbrain/shop-seed3.failure.yaml double-charge", "Write regressions/double-charge.yaml"]],

  async run(args, terminal) {
    return (await import("../regressions/keep.ts")).keep(args, terminal);
  },
};

export const regressionsCommand: Command = {
  name: "regressions",
  usage: "regressions [paths..]",
  summary: "Run the kept failures, each also with nearby seeds and timings",
  positionals: {
    paths: { type: "string", describe: "Kept files, or folders of them (default: regressions)" },
  },
  options: {
    nearby: {
      type: "string",
      requiresArg: true,
      describe: "How many variations of each failure to run",
      defaultDescription: "6",
    },
    workers: {
      type: "string",
      requiresArg: true,
      describe: "Number of worker processes",
      defaultDescription: "one per core",
    },
    ...imageOptions,
    out: options.out,
    ...budgetOptions,
    "show-secrets": options.showSecrets,
    json: options.json,
    quiet: { ...options.quiet, describe: "Print no progress" },
  },
  examples: [["$0 regressions --nearby 20", "Check more thoroughly that the fixes hold"]],

  async run(args, terminal) {
    return (await import("../regressions/run.ts")).runRegressions(args, withPipedProgress(terminal));
  },
};
