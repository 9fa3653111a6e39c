/** Boots a node once, alone and outside any run, to learn what it declares and which operations it serves. */
import { Log, type Shape } from "../../protocol.ts";
import { Stream } from "../../kernel/stream.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { UnsupportedError, type GuestCtx } from "../common/guest.ts";
import { Guest, type Program } from "./guest.ts";

type Declaration = { readonly [part: string]: unknown };

/** Enough for a service to read its files and start to listen. */
const MAX_EVENTS = 100;

/** Throws an InputError if the module cannot be loaded. */
export function probe(program: Program, name: string | undefined): { declaration: Declaration; operations: string[] } {
  try {
    const declaration = declarationOf(program, name);
    const listed = "maelstrom" in declaration ? [] : (declaration["operations"] as string[] | undefined);
    return { declaration, operations: listed ?? discoverOperations(program, name, declaration) };
  } catch (error) {
    throw error instanceof UnsupportedError ? new InputError([error.diagnostic]) : error;
  }
}

function declarationOf(program: Program, name: string | undefined): Declaration {
  const guest = runAlone(program, { name, isProbe: true }, {}, ({ entries }) => entries.declaration() !== undefined);
  const declaration = guest.entries.declaration();
  if (declaration !== undefined) return declaration;
  const { message, stack } = guest.crash ?? { message: "never finished its top-level await", stack: "" };
  throw new InputError([program.sources.diagnostic(stack, `the module did not load: it ${message}`)]);
}

/** A node may wait for its peers before it registers handlers, so its source is searched as well. */
function discoverOperations(program: Program, name: string | undefined, { options = {} }: Declaration): string[] {
  const defaults = Object.entries(options as { [name: string]: Shape }).map(([key, shape]) => [
    key,
    "default" in Object(shape) ? (shape as { default?: unknown }).default : undefined,
  ]);
  const guest = runAlone(program, { name, isProbe: false }, Object.fromEntries(defaults), () => false);
  const registered = [...guest.entries.operations()];
  if (registered.length > 0) return registered;
  const calls = program.sources.own.flatMap(({ text }) => [...text.matchAll(/\.onRequest\(\s*["'`]([\w-]+)["'`]/g)]);
  return [...new Set(calls.map(([, operation]) => operation as string))];
}

/** Runs until `isDone`, or until nothing is left to do. */
export function runAlone(
  program: Program,
  boot: ConstructorParameters<typeof Guest>[3],
  options: object,
  isDone: (guest: Guest) => boolean,
  hooks: ConstructorParameters<typeof Guest>[4] = {},
): Guest {
  const pending = { now: 0, timer: undefined as number | undefined, syncs: [] as number[] };
  const guest = new Guest(program, lonelyCtx(options, pending), { shown: {}, syncs: 0 }, boot, hooks);
  guest.boot();
  guest.whileStarting(() => {
    for (let event = 0; event < MAX_EVENTS && guest.crash === undefined && !isDone(guest); event += 1) {
      if (pending.syncs.length > 0) guest.onSynced(pending.syncs.shift() as number);
      else if (pending.timer === undefined) break;
      else {
        [pending.now, pending.timer] = [pending.timer, undefined];
        guest.onTimer();
      }
    }
  });
  return guest;
}

/** The first of three nodes, whose messages go nowhere. */
function lonelyCtx(options: object, pending: { now: number; timer: number | undefined; syncs: number[] }): GuestCtx {
  const nodes = ["n1", "n2", "n3"];
  const stream = new Stream("probe");
  const ignore = (): void => undefined;
  return {
    self: "n1",
    nodes,
    options,
    get now() {
      return pending.now;
    },
    machine: {
      get steadyNow() {
        return pending.now;
      },
      lostUnsynced: false,
      diskWipes: 0,
      random: () => stream.double(),
      hasNode: () => true,
    },
    disk: {
      append: ignore,
      truncate: ignore,
      sync: (token) => pending.syncs.push(token as number),
      read: () => Log.of(),
    },
    setTimer: (_, after) => void (pending.timer = pending.now + (after as number)),
    cancelTimer: () => void (pending.timer = undefined),
    send: ignore,
    reply: ignore,
    persist: ignore,
    emit: ignore,
    sometimes: ignore,
    log: ignore,
  };
}
