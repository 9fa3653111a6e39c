/**
 * Node.js sends and writes files from callbacks and from a pool of threads, after the user's frames have returned. This
 * hook follows asynchronous calls, and notes the user's stack before each send and file operation.
 */
import type { Mark } from "../../../runtime/marks.ts";

export const HOOK_PATH = "/.splitbrain-hook.cjs";
/** As in `native/shim/inspect/marks.c`. */
const NOTE_FD = 4242;

/** One line of JSON. `key` says which marks it is for. With `corrects`, it is for those of an earlier note instead. */
interface Note {
  readonly id: number;
  readonly key?: string;
  readonly corrects?: number;
  readonly stack?: string;
}

export const HOOK = String.raw`"use strict";
const { createHook, executionAsyncResource } = require("async_hooks");
const { readlinkSync, writeSync } = require("fs");
const { Socket } = require("net");
const { resolve } = require("path");

const OWN_FRAME = /^\s+at (?!.*(node_modules|node:|\.splitbrain-hook|wasm:)).*:\d+:\d+\)?$/m;
// A socket or a server outlives the request that created it, so its callbacks inherit nothing.
const SHORT_LIVED = /^(PROMISE|TickObject|Microtask|Immediate|Timeout|FSREQ\w+|\w+REQ|\w+REQWRAP|TCPCONNECTWRAP)$/;
// A pool sends the next waiting statement from the call that returns a connection.
const HANDS_OVER = /^\s+at .*[rR]elease.*node_modules/m;
const origins = new WeakMap();
const promises = new Map();
const sockets = new WeakMap();
let count = 0;
let answered;
let isBusy = false;

function ownStack() {
  const { stackTraceLimit } = Error;
  const holder = {};
  Error.stackTraceLimit = 60;
  Error.captureStackTrace(holder, ownStack);
  Error.stackTraceLimit = stackTraceLimit;
  const stack = String(holder.stack);
  return OWN_FRAME.test(stack) ? stack : undefined;
}

function origin() {
  const stack = ownStack();
  if (stack === undefined) return { stack: origins.get(executionAsyncResource()) };
  return HANDS_OVER.test(stack) ? {} : { stack, isDirect: true };
}

function note(fields) {
  const wasBusy = isBusy;
  isBusy = true;
  try {
    writeSync(${NOTE_FD}, JSON.stringify({ id: ++count, ...fields }) + "\n");
  } catch {}
  isBusy = wasBusy;
  return count;
}

function before(owner, name, act) {
  const original = owner[name];
  if (typeof original !== "function") return;
  owner[name] = function (...values) {
    try {
      if (!isBusy) act(this, ...values);
    } catch {}
    return original.apply(this, values);
  };
}

createHook({
  init(id, type, trigger, resource) {
    if (isBusy || !SHORT_LIVED.test(type)) return;
    isBusy = true;
    const { stack, isDirect } = origin();
    isBusy = false;
    if (stack !== undefined) origins.set(resource, stack);
    if (isDirect && type === "PROMISE") promises.set(id, { stack, count });
  },
  // The reply settles the promise of the code that asked, whichever callback has sent the request.
  promiseResolve(id) {
    const promise = promises.get(id);
    promises.delete(id);
    if (promise === undefined || answered === undefined || promise.count >= answered) return;
    note({ corrects: answered, stack: promise.stack });
    answered = undefined;
  },
}).enable();

const stateOf = (socket) => sockets.get(socket) ?? sockets.set(socket, { written: [], sent: [] }).get(socket);
before(Socket.prototype, "write", (socket) => stateOf(socket).written.push(origin()));
before(Socket.prototype, "_writeGeneric", (socket) => {
  const state = stateOf(socket);
  if (socket.connecting) return;
  const written = state.written.splice(0);
  const { stack, isDirect } = written.find((one) => one.stack !== undefined) ?? {};
  if (socket.localPort === undefined) return;
  const id = note({ key: "send " + socket.localPort + " " + socket.remotePort, stack });
  state.sent.push(isDirect ? undefined : id);
});
const { push } = Socket.prototype;
Socket.prototype.push = function (...values) {
  const state = stateOf(this);
  const sent = state.sent.splice(0);
  if (sent.length > 0) state.asked = sent.length === 1 ? sent[0] : undefined;
  const asked = (answered = state.asked);
  try {
    return push.apply(this, values);
  } finally {
    if (asked !== undefined && answered === undefined) state.asked = undefined;
    answered = undefined;
  }
};

const KINDS = {
  write: ["writeBuffer", "writeBuffers", "writeString", "writeFileUtf8"],
  read: ["read", "readBuffers", "readFileUtf8"],
  truncate: ["open", "openFileHandle", "ftruncate", "writeFileUtf8"],
  rename: ["rename"],
  remove: ["unlink"],
  sync: ["fsync", "fdatasync"],
};
const { noDeprecation } = process;
process.noDeprecation = true;
const binding = process.binding("fs");
process.noDeprecation = noDeprecation;
for (const [kind, names] of Object.entries(KINDS))
  for (const name of names)
    before(binding, name, (_, file) => {
      const path = typeof file === "number" ? readlinkSync("/proc/self/fd/" + file) : resolve(String(file));
      if (path.startsWith("/") && !path.includes("/node_modules/")) note({ key: kind + " " + path, stack: origin().stack });
    });
process.setSourceMapsEnabled?.(true);
`;

const keyOf = ({ kind, path, port, peerPort }: Mark): string => `${kind} ${path ?? `${port} ${peerPort}`}`;

/** Pairs the hook's notes with the marks of one boot. */
export class Notes {
  readonly #onStack: (mark: Mark, text: string) => void;
  /** By process and key, the latest. */
  readonly #latest = new Map<string, Note>();
  /** By process and the id of their note. */
  readonly #marks = new Map<string, Mark[]>();
  #parts: Buffer[] = [];

  constructor(onStack: (mark: Mark, text: string) => void) {
    this.#onStack = onStack;
  }

  onBytes(process: number, bytes: Buffer): void {
    this.#parts.push(bytes);
    if (bytes.at(-1) !== "\n".charCodeAt(0)) return;
    const note = parsed(String(Buffer.concat(this.#parts.splice(0))));
    if (note?.key !== undefined) this.#latest.set(`${process} ${note.key}`, note);
    for (const mark of this.#marks.get(`${process} ${note?.corrects}`) ?? []) this.#onStack(mark, String(note?.stack));
  }

  onMark(mark: Mark): void {
    const note = this.#latest.get(`${mark.process} ${keyOf(mark)}`);
    if (note === undefined) return;
    const key = `${mark.process} ${note.id}`;
    this.#marks.set(key, [...(this.#marks.get(key) ?? []), mark]);
    if (typeof note.stack === "string") this.#onStack(mark, note.stack);
  }
}

function parsed(text: string): Note | undefined {
  try {
    return Object(JSON.parse(text)) as Note;
  } catch {
    return undefined;
  }
}
