/** `hunt --watch` and `sweep --watch`. The workers stay alive between campaigns, so their code stays optimized. */
import { sharingWorkers } from "../../campaign/workers/pool.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import type { Terminal } from "../output/terminal.ts";
import { repeatOnChange, watch } from "../run/watch.ts";
import { huntSettings } from "./options.ts";
import { namesProtocol, protocolSource } from "../../app/hunt/swarm.node.ts";

const CONFLICTS = {
  resume: "Each change starts a new journal.",
  shard: "Shards can be merged only if they ran the same files.",
};

/** Calls `once`, which runs one hunt or sweep, again whenever the scenario's or the protocol's files change. */
export function watchCampaign(args: Args, terminal: Terminal, once: () => Promise<number>): Promise<number> {
  // No edit can fix a wrong command line, so its errors end the command.
  const settings = huntSettings(args);
  for (const flag of ["resume", "shard"] as const) {
    if (settings[flag]) throw new UsageError(`--watch and --${flag} cannot be used together`, CONFLICTS[flag]);
  }
  const name = args.text("scenario");
  if (name === undefined || !namesProtocol(name)) return sharingWorkers(() => watch(name, args, terminal, once));
  protocolSource(name); // Called only for its errors.
  return sharingWorkers(() => repeatOnChange(name, args, terminal, once));
}
