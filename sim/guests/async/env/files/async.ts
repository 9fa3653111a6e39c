/** The callback and promise forms of `node:fs`. */
import { Buffer, toBuffer } from "../library/buffer.ts";
import { abortError, requireFunction } from "../errors.ts";
import * as calls from "./calls.ts";
import { host } from "../host.ts";
import { sync } from "./journal.ts";
import { Reference, setAlarm } from "../scheduling/loop.ts";
import { current, taskOf } from "../scheduling/tasks.ts";

export type Callback = (error: unknown, ...results: any[]) => void;
type Call = (...parameters: any[]) => unknown;

/** A call takes a random time in the thread pool, so concurrent calls can overtake each other, as in Node.js. */
const MIN_CALL_NS = 20_000;
const MAX_CALL_NS = 100_000;

function later(call: () => unknown, callback: Callback): void {
  const reference = new Reference();
  reference.isActive = true;
  const done: Callback = (...outcome) => {
    reference.isActive = false;
    callback(...outcome);
  };
  const run = (): void => {
    const { scope } = current;
    const syncs = (calls.deferred.syncs = []);
    let outcome: Parameters<Callback>;
    try {
      const result = call();
      outcome = result === undefined ? [null] : [null, result];
    } catch (error) {
      outcome = [error];
    }
    calls.deferred.syncs = undefined;
    const [inode] = syncs;
    if (inode === undefined) return done(...outcome);
    sync(inode, (error) => {
      current.scope = scope;
      if (error === undefined) done(...outcome);
      else done(error);
    });
  };
  setAlarm("fs", MIN_CALL_NS + host.random() * (MAX_CALL_NS - MIN_CALL_NS), taskOf(run));
}

const withCallback =
  (call: Call) =>
  (...parameters: any[]): void => {
    const done = parameters.pop();
    requireFunction(done, "cb");
    later(() => (throwIfAborted(parameters[1]), call(...parameters)), done);
  };

function throwIfAborted(options: any): void {
  if (options?.signal?.aborted) throw abortError(options.signal);
}

/** Opening and writing are separate steps, so a reader or a crash can meet the truncated file. */
const writing =
  (usualFlag: string) =>
  (file: unknown, data: unknown, ...rest: any[]): void => {
    const done: Callback = rest.pop();
    requireFunction(done, "cb");
    const options = calls.optionsOf(rest[0]);
    const bytes = toBuffer(data, options.encoding);
    if (typeof file === "number") return later(() => calls.writeFile(file, bytes, options), done);
    const write = (fd: number): void => {
      try {
        throwIfAborted(options);
        calls.writeFile(fd, bytes, options);
      } finally {
        calls.close(fd);
      }
    };
    later(
      () => (throwIfAborted(options), calls.open(file, options.flag ?? usualFlag, options.mode)),
      (error, fd) => (error ? done(error) : later(() => write(fd), done)),
    );
  };

/** `read` and `write` also pass their buffer to the callback. */
function transferring(call: Call, count: string): Call {
  const transfer = (fd: number, ...parameters: any[]): void => {
    const done: Callback = parameters.pop();
    const [first] = parameters;
    const hasData = typeof first === "string" || Array.isArray(first) || ArrayBuffer.isView(first);
    const all = hasData ? parameters : [first?.buffer ?? Buffer.alloc(16_384), first];
    later(
      () => call(fd, ...all),
      (error, bytes) => done(error, bytes ?? 0, all[0]),
    );
  };
  const promised = (...parameters: [number, ...unknown[]]): Promise<object> =>
    new Promise((resolve, reject) =>
      transfer(...parameters, (error: unknown, bytes: number, buffer: unknown) =>
        error ? reject(error) : resolve({ [count]: bytes, buffer }),
      ),
    );
  return Object.assign(transfer, { [PROMISED]: promised });
}

const PROMISED = Symbol.for("nodejs.util.promisify.custom");

export const pathCalls =
  "access chmod chown copyFile cp lchown link lstat lutimes mkdir mkdtemp opendir readFile readdir readlink realpath rename rm rmdir stat truncate unlink utimes".split(
    " ",
  );
const simpleCalls = [...pathCalls, ..."fchmod fchown fdatasync fstat fsync ftruncate futimes open".split(" ")];

export const callbackCalls: { readonly [name: string]: any } = {
  ...Object.fromEntries(simpleCalls.map((name) => [name, withCallback(Reflect.get(calls, name))])),
  close: (fd: number, done: Callback = () => undefined) => later(() => calls.close(fd), done),
  writeFile: writing("w"),
  appendFile: writing("a"),
  read: transferring(calls.read, "bytesRead"),
  readv: transferring(calls.readv, "bytesRead"),
  write: transferring(calls.write, "bytesWritten"),
  writev: transferring(calls.writev, "bytesWritten"),
};

export const syncCalls = Object.fromEntries(
  [...Object.keys(callbackCalls), "exists"].map((name) => [`${name}Sync`, Reflect.get(calls, name)]),
);

export const promised = (name: string, ...parameters: unknown[]): Promise<any> =>
  callbackCalls[name][PROMISED]?.(...parameters) ??
  new Promise((resolve, reject) =>
    callbackCalls[name](...parameters, (error: unknown, result: unknown) => (error ? reject(error) : resolve(result))),
  );
