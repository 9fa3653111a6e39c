/** `splitbrain worker`: does runs of campaigns that others have put into a queue. */
import type { Command } from "../command.ts";
import { UsageError } from "../exit.ts";

const text = { type: "string", requiresArg: true } as const;

export const workerCommand: Command = {
  name: "worker",
  usage: "worker",
  summary: "Execute runs of hunts and sweeps from a Redis queue",
  options: {
    queue: { ...text, describe: "The Redis server given to `hunt --queue` or `sweep --queue`: redis://host:6379" },
    workers: { ...text, describe: "Number of worker processes", defaultDescription: "one per core" },
    "allow-servers": { type: "boolean", describe: "Also run scenarios with a `command`, or with a real server, whose SQL can run programs" },
    quiet: { type: "boolean", describe: "Print only the summary line" },
  },
  examples: [
    ["$0 worker --queue redis://localhost:6379", "Work until Ctrl-C, then finish the runs in progress"],
    ["$0 worker --queue redis://:secret@build-7:6379/1 --workers 4", "Use a password and database 1, with four runs at a time"],
  ],

  async run(args, terminal) {
    const { queueOf } = await import("../hunt/options.ts");
    const url = queueOf(args);
    if (url === undefined) throw new UsageError("worker needs --queue", "Pass the same Redis URL as to `splitbrain hunt --queue redis://…`.");
    const { workAt } = await import("../hunt/work.ts");
    return workAt(url, args, terminal);
  },
};
