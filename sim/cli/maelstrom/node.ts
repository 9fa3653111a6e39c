/** `maelstrom node`: serves a protocol on stdin and stdout until stdin closes. */
import { createInterface } from "node:readline";
import { protocols } from "../../../protocols/index.ts";
import { isModuleName } from "../../input/module-name.ts";
import { handlersFor } from "../../real/maelstrom/operations.ts";
import { MaelstromServer } from "../../real/maelstrom/server.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { loadSource } from "../../app/load/load-scenario.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { loadOptionsOf } from "../load/options.ts";

const servesAnyWorkload = (protocol: Scenario["protocol"]): boolean => Object.keys(handlersFor(protocol)).length > 0;

async function load(args: Args): Promise<Scenario> {
  const usable = Object.keys(protocols).filter((name) => servesAnyWorkload(protocols[name]!));
  const hint = "Use raft, crdt-pn-counter, crdt-g-counter, crdt-g-set, or another key-value store, counter or set.";
  const [name, surplus] = args.texts("arguments");
  if (name === undefined || surplus !== undefined) throw new UsageError("maelstrom node needs one protocol", hint);
  if (!isModuleName(name) && !Object.hasOwn(protocols, name)) {
    throw new UsageError(`there is no protocol '${name}'${didYouMean(name, usable)}`, hint);
  }
  const options = loadOptionsOf(args);
  const other = options.overrides.find(({ path }) => !path.startsWith("options."));
  if (other !== undefined) {
    throw new UsageError(`maelstrom node cannot set ${other.path}`, "Only options apply: --set options.NAME=value");
  }
  const text = `version: 1\nprotocol: ${JSON.stringify(name)}\n`;
  const { scenario } = await loadSource({ text, file: "maelstrom node", folder: ".", slug: undefined }, options);
  if (!servesAnyWorkload(scenario.protocol)) throw new UsageError(`${name} fits none of Maelstrom's workloads`, hint);
  return scenario;
}

export async function serveProtocol(args: Args, terminal: Terminal): Promise<number> {
  const { protocol, world } = await load(args);
  const code = await new Promise<number>((resolve) => {
    const server = new MaelstromServer({
      protocol,
      options: world.options,
      dataFolder: args.text("data-dir"),
      write: (line) => process.stdout.write(`${line}\n`),
      log: (level, text) => level !== "debug" && terminal.say(`${level}: ${text}`),
      onFailure(message) {
        terminal.say(`error: ${message}`);
        resolve(exitCodes.fail);
      },
    });
    createInterface({ input: process.stdin })
      // A line may start with a byte order mark.
      .on("line", (line) => server.receive(line.replace(/^\uFEFF/, "")))
      .on("close", () => void server.drain().then(() => resolve(exitCodes.pass)));
  });
  // The protocol's timers would keep the process alive.
  await new Promise((flushed) => process.stdout.write("", flushed));
  return process.exit(code);
}
