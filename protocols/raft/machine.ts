/** The replicated state machine: a map of keys, and the sessions that apply each command once (§8, dissertation §6.3). */
import type { Reply, Request, Step, Value } from "../../sim/protocol.ts";
import { nobody } from "./state.ts";
import type { Command, Remembered, State } from "./state.ts";
import { valueOf, versionOf, write } from "./store.ts";
import { runSteps, TXN } from "./transactions.ts";

export const done: Reply = Object.freeze({ type: "ok" });
const mismatch: Reply = Object.freeze({ type: "fail", error: "mismatch" });

/**
 * Applies a command once, and says what its client is to be told. Undefined: the session has stopped waiting for it, so
 * nobody is, and it must not be applied, because whether it was is not remembered any more.
 */
export function applyCommand(state: State, command: Command): Reply | undefined {
  const { client, sequence } = command;
  const open = stillOpen(state, command);
  const known = replyAmong(open, sequence);
  const reply = known ?? (sequence < state.sessions[client]! ? undefined : execute(state, command));
  if (known === undefined && reply !== undefined) open.push({ sequence, reply });
  state.replies[client] = Object.freeze(open);
  return reply;
}

/** The reply to a command that was applied before, and that its session still waits for. */
export const remembered = (state: State, { client, sequence }: Command): Reply | undefined => replyAmong(state.replies[client] ?? nobody, sequence);

function replyAmong(replies: readonly Remembered[], wanted: number): Reply | undefined {
  // By index, here and below: `for … of` over a frozen array takes several times as long.
  for (let at = 0; at < replies.length; at += 1) if (replies[at]!.sequence === wanted) return replies[at]!.reply;
  return undefined;
}

/** A client has many operations open at once: every reply that it may still ask for is kept, and no other. */
function stillOpen(state: State, { client, sequence: own, firstOpen }: Command): Remembered[] {
  // What it asks for is open itself; a number that was changed on its way must not have us count to it.
  const first = Math.max(state.sessions[client] ?? 1, Math.min(firstOpen, own));
  state.sessions[client] = first;
  const open: Remembered[] = [];
  const replies = state.replies[client] ?? nobody;
  for (let at = 0; at < replies.length; at += 1) {
    const one = replies[at]!;
    if (one.sequence >= first) open.push(one);
  }
  return open;
}

/** Does what the command says, whether it was done before or not. */
export function execute(state: State, command: Command): Reply {
  const { f, key, value } = command;
  if (f === "read" || f === TXN) return look(state, command);
  if (f === "write") return put(state, key, value);
  const [expected, next] = value as readonly [Value, Value];
  return sameValue(valueOf(state, key), expected) ? put(state, key, next) : mismatch;
}

/** What a read is told, or a transaction; one that only reads leaves everything as it is. */
export function look(state: State, { f, key, value }: Pick<Request, "f" | "key" | "value">): Reply {
  if (f === TXN) return runSteps(state, value as readonly Step[]);
  return Object.freeze({ type: "ok", value: valueOf(state, key), version: versionOf(state, key) });
}

function put(state: State, key: string, value: Value): Reply {
  return Object.freeze({ type: "ok", version: write(state, key, value) });
}

function sameValue(a: Value, b: Value): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object") return false;
  return JSON.stringify(a) === JSON.stringify(b);
}

/** What must be equal on all nodes in the end. */
export const replicated = (state: State): State["kv"] => state.kv;
