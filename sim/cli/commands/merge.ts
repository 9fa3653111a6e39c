/** `splitbrain merge`: what the shards of a hunt come to together. */
import type { Command } from "../command.ts";
import { options } from "../command.ts";
import { reporters } from "../hunt/choices.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";

export const mergeCommand: Command = {
  name: "merge",
  usage: "merge <journals..>",
  summary: "Print the report of a hunt or sweep from its journal or its shards",
  positionals: { journals: { type: "string", array: true, describe: "One journal of a hunt or sweep, or the journals written by `hunt --shard`, or folders that contain them" } },
  options: {
    reporter: { type: "string", requiresArg: true, choices: reporters, describe: "Output format", defaultDescription: "text" },
    out: options.out,
    "allow-commands": options.allowCommands,
    json: { ...options.json, describe: "Print the result as JSON; same as --reporter json" },
    verbose: { type: "boolean", describe: "Also print a hunt's coverage" },
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only the summary line" },
  },
  examples: [
    ["$0 merge .splitbrain", "Merge all shard journals in this folder and its subfolders"],
    ["$0 merge a.shard1of2.hunt.jsonl b.shard2of2.hunt.jsonl --reporter junit", "Merge two shards and print JUnit XML"],
    ["$0 merge raft-seed1.hunt.jsonl", "Print the report of a stored hunt, from any release"],
  ],

  async run(args, terminal) {
    const { mergeJournals } = await import("../merge/shards.ts");
    return mergeJournals(args, withPipedProgress(terminal));
  },
};
