/**
 * The entry of the script that every context evaluates. `install` sets up the simulated Node.js, and returns the
 * functions through which the host delivers events: a boot, a message, a request, a timer or a completed fsync.
 * After an event the host calls `finish`, which runs the event loop. A context can be reset and used for another boot.
 *
 * A context is a JavaScript realm in which one process of the user's runs. The host is the simulator outside it, and
 * `boot` is the host's description of this boot.
 */
import { socketTypes, type Entries, type Install, type LoadBundle } from "../bridge.ts";
import { copyIn } from "./copy-in.ts";
import { installGlobals } from "./globals.ts";
import { boot, connect, endProcess, status } from "./host.ts";
import { onTimerFired, queueIo, runLoop, wait } from "./scheduling/loop.ts";
import { helpers } from "./loader.ts";
import { connectStreams } from "./maelstrom.ts";
import { importBinding, loadModule } from "./modules.ts";
import {
  createNode,
  definitions,
  onUserMessage,
  publishFields,
  requestHandlers,
  serve,
  type Definition,
} from "./node.ts";
import { receivePacket } from "./network/packets.ts";
import { prepareForReuse } from "./reuse.ts";
import { startClock } from "./scheduling/clock.ts";
import { runAsyncGenerator } from "./scheduling/async-generator.ts";
import { runAsync } from "./scheduling/promise.ts";
import { beginEvent, onUncaught } from "./scheduling/tasks.ts";
import { serviceEntries } from "./service/entries.ts";
import { exitIfDone, loadProgram, prepareProcess } from "./service/life-cycle.ts";
import { watchCode } from "./service/places.ts";
import { loadTest } from "./service/test.ts";
import { onReset } from "./reset.ts";

export { runAsync, runAsyncGenerator };

const socketMessages = new Set(socketTypes);
let definition: Definition | undefined;
onReset(() => (definition = undefined));

/** Besides the helpers, a bundle of version 0.3 needs these. All its files appear to be in `/app`. */
function bundleScope(): object {
  const filename = `/app/${boot.file}`;
  return {
    require: (name: string) => loadModule(name),
    __import: importBinding,
    __meta: {
      url: `file://${filename}`,
      dirname: "/app",
      filename,
      get main() {
        return loadModule("process").argv[1] === filename;
      },
    },
    ...helpers,
    __dirname: "/app",
    __filename: filename,
  };
}

/** Loads the user's code: a service's program or test, or else a file that calls `defineNode`. */
async function start(load: LoadBundle): Promise<void> {
  // As in an ES module, the top level runs in a microtask.
  await undefined;
  watchCode();

  if (boot.service !== undefined) {
    prepareProcess(boot.service);
    const loadEntry = boot.service.isTest ? loadTest : loadProgram;
    await loadEntry(() => load(bundleScope()));
    return;
  }

  const exports = (await load(bundleScope())) as { default?: Definition } | undefined;
  definition = chosenDefinition(exports?.default);
  if (definition !== undefined) {
    // A probe only reads the node's declaration, and does not run it.
    if (!boot.isProbe) await runMain(definition);
    return;
  }

  const problem =
    definitions.length === 0
      ? "does not call defineNode at its top level"
      : "defines several nodes; make one of them the default export, or give each a `name`";
  endProcess(problem, problem, null);
}

function runMain({ main, declaration }: Definition): unknown {
  const node = createNode();
  if (declaration["maelstrom"] !== undefined) connectStreams(node);
  return main(node);
}

/** Of several definitions, the one with the requested name, or else the default export. */
function chosenDefinition(exported: Definition | undefined): Definition | undefined {
  if (definitions.length === 1) return definitions[0];
  if (boot.name !== undefined) return definitions.find(({ declaration }) => declaration["name"] === boot.name);
  return definitions.find((candidate) => candidate === exported);
}

function onMessage(message: any, from: string): void {
  if (!socketMessages.has(message.type)) return onUserMessage(message, from);
  const packet = copyIn(message);
  queueIo(() => receivePacket(packet, from));
}

/** Runs the event loop. Returns true if there is more to run, so that the host must call it again. */
function finishEvent(): boolean {
  if (status.hasEnded) return false;
  if (runLoop() || exitIfDone()) return true;

  try {
    publishFields();
    wait();
  } catch (error) {
    onUncaught(error, "uncaughtException");
  }
  beginEvent();
  return false;
}

type Journal = typeof import("./files/journal.ts");
let journal: Journal | undefined;
let isInstalled = false;
let reset: (() => boolean) | undefined;

/** Returns undefined if the context was used before and cannot be reset. */
export const install: Install = (bridge, bootJson, isReusable): Entries | undefined => {
  if (isInstalled && reset?.() !== true) return undefined;

  connect(bridge, JSON.parse(bootJson));
  if (!isInstalled) {
    installGlobals();
    if (isReusable) reset = prepareForReuse();
  }
  isInstalled = true;
  startClock();

  return {
    boot: (load) => queueIo(() => void start(load)),
    message: onMessage,
    request(number, request) {
      // The host's `token` is not passed to the user's handler.
      const { token: _, ...copy } = copyIn(request);
      queueIo(() => serve(number, copy));
    },
    timer: onTimerFired,
    synced: (token) =>
      queueIo(() => {
        journal ??= require("./files/journal.ts") as Journal;
        journal.onSynced(token);
      }),
    finish: finishEvent,
    service: serviceEntries,
    declaration: () => definition?.declaration,
    operations: () => [...requestHandlers.keys()],
  };
};
