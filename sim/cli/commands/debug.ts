/** `splitbrain debug`: a debugger in a protocol's handler, or a shell, a command or a debugger inside an instance. */
import { imageOptions, options, type Command } from "../command.ts";

const text = { type: "string", requiresArg: true } as const;

export const debugCommand: Command = {
  name: "debug",
  usage: "debug <what> [command..]",
  summary: "Stop a run, and open a debugger in your handler, or a shell in an instance",
  positionals: {
    what: { type: "string", describe: "A failure file, another scenario file, or a trace" },
    command: { type: "string", describe: "After --: a command to run in place of a shell, or arguments for gdb" },
  },
  options: {
    on: { ...text, describe: "The node or instance, such as n2 or api-1" },
    at: {
      ...text,
      describe: "Stop at this event or virtual time, such as 412 or 7.3s",
      defaultDescription: "the failure or hang; for a real program's debugger, the start of the workload",
    },
    stacks: { type: "boolean", describe: "Print the stack of every thread" },
    gdb: { type: "boolean", describe: "Attach gdb, and continue the run" },
    inspect: { type: "boolean", describe: "Start the inspector of Node.js, and wait for a debugger" },
    debugpy: { type: "boolean", describe: "Load debugpy into Python, and wait for a debugger" },
    process: { ...text, describe: "The id of the process to debug, if the instance has several" },
    port: {
      ...text,
      describe: "The port on 127.0.0.1 for the debugger; 0 takes a free one",
      defaultDescription: "9229, or 5678 with --debugpy",
    },
    timeout: { ...text, describe: "Stop a command after this much virtual time", defaultDescription: "60s" },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    ...imageOptions,
    "allow-commands": options.allowCommands,
    "run-timeout": options.runTimeout,
    quiet: { ...options.quiet, describe: "Do not print where the run has stopped" },
  },
  common: ["on", "at"],
  unknownOptionHint: "Put `--` before a command that has options, or before those of gdb: `debug FILE -- ls -l`.",
  examples: [
    ["$0 debug store.failure.yaml --at 412", "Debug your protocol's handler of event 412"],
    ["$0 debug shop.failure.yaml --on api-1", "Open a shell at the failure"],
    ["$0 debug shop.failure.yaml --at 5.2s --on db -- psql -c 'table orders'", "Run one command"],
    ["$0 debug shop.failure.yaml --stacks", "Show where every thread is"],
    ["$0 debug shop.failure.yaml --on api-1 --debugpy", "Debug Python from the first request on"],
  ],

  async run(args, terminal) {
    return (await import("../debug/debug.ts")).debug(args, terminal);
  },
};
