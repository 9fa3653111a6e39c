/** `splitbrain shrink`: continues from a hunt's failure file, or shrinks any other failing scenario. */
import { imageOptions, options, type Command } from "../command.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";

export const shrinkCommand: Command = {
  name: "shrink",
  usage: "shrink <scenario>",
  summary: "Shrink a failing scenario, or continue where a hunt stopped shrinking",
  positionals: {
    scenario: { type: "string", describe: "A hunt's failure file, which is replaced, or any other failing scenario" },
  },
  options: {
    time: {
      type: "string",
      requiresArg: true,
      describe: "Stop after this much wall time",
      defaultDescription: "no limit",
    },
    workers: {
      type: "string",
      requiresArg: true,
      describe: "Number of worker processes for services",
      defaultDescription: "one per core",
    },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    ...imageOptions,
    out: { ...options.out, defaultDescription: "the failure file's folder, or .splitbrain" },
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print no progress" },
  },
  examples: [["$0 shrink .splitbrain/raft-seed7.failure.yaml", "Continue shrinking a hunt's failure"]],

  async run(args, terminal) {
    const { shrinkScenario } = await import("../hunt/scenario.ts");
    return shrinkScenario(args, withPipedProgress(terminal));
  },
};
