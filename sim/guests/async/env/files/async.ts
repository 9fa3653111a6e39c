/**
 * The callback and promise forms of `node:fs`. Each one runs a synchronous call from `calls.ts` after a random delay.
 *
 * Not modelled: the size of libuv's thread pool (calls never queue for a thread), and a duration that depends on the
 * amount of data. A call takes effect atomically at the end of its delay; `writeFile` and `appendFile` take two steps.
 */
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

/**
 * Runs `call` after a random delay, and passes its result or error to `callback`. The pending call keeps the event loop
 * alive. If the call requested an fsync, the callback waits until the disk has completed it.
 */
function inThreadPool(call: () => unknown, callback: Callback): void {
  const reference = new Reference();
  reference.isActive = true;
  const done: Callback = (...outcome) => {
    reference.isActive = false;
    callback(...outcome);
  };

  const run = (): void => {
    const { scope } = current;
    // While `deferred.syncs` is set, an fsync only adds its inode to that list, and is carried out below.
    const syncs: NonNullable<typeof calls.deferred.syncs> = [];
    calls.deferred.syncs = syncs;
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

/** Converts a synchronous call to its callback form. */
const withCallback =
  (call: Call) =>
  (...parameters: any[]): void => {
    const done = parameters.pop();
    requireFunction(done, "cb");
    inThreadPool(() => {
      throwIfAborted(parameters[1]);
      return call(...parameters);
    }, done);
  };

function throwIfAborted(options: any): void {
  if (options?.signal?.aborted) throw abortError(options.signal);
}

/**
 * `writeFile` and `appendFile`. Opening and writing are separate steps, so a reader or a crash can see an empty file.
 */
const writing =
  (defaultFlag: string) =>
  (file: unknown, data: unknown, ...rest: any[]): void => {
    const done: Callback = rest.pop();
    requireFunction(done, "cb");
    const options = calls.optionsOf(rest[0]);
    const bytes = toBuffer(data, options.encoding);
    if (typeof file === "number") return inThreadPool(() => calls.writeFile(file, bytes, options), done);

    const write = (fd: number): void => {
      try {
        throwIfAborted(options);
        calls.writeFile(fd, bytes, options);
      } finally {
        calls.close(fd);
      }
    };

    inThreadPool(
      () => {
        throwIfAborted(options);
        return calls.open(file, options.flag ?? defaultFlag, options.mode);
      },
      (error, fd) => (error ? done(error) : inThreadPool(() => write(fd), done)),
    );
  };

/** The callback form of a read or write, which also passes its buffer on. The promise form resolves to an object. */
function transferring(call: Call, countField: string): Call {
  const transfer = (fd: number, ...parameters: any[]): void => {
    const done: Callback = parameters.pop();
    const [first] = parameters;
    const hasData = typeof first === "string" || Array.isArray(first) || ArrayBuffer.isView(first);
    // `fs.read` may be called with options or nothing in place of its buffer.
    const transferArguments = hasData ? parameters : [first?.buffer ?? Buffer.alloc(16_384), first];
    inThreadPool(
      () => call(fd, ...transferArguments),
      (error, bytes) => done(error, bytes ?? 0, transferArguments[0]),
    );
  };

  const promised = (...parameters: [number, ...unknown[]]): Promise<object> =>
    new Promise((resolve, reject) =>
      transfer(...parameters, (error: unknown, bytes: number, buffer: unknown) =>
        error ? reject(error) : resolve({ [countField]: bytes, buffer }),
      ),
    );
  return Object.assign(transfer, { [PROMISED]: promised });
}

const PROMISED = Symbol.for("nodejs.util.promisify.custom");

/** The calls on a path that need no special handling in their callback and promise forms. */
export const pathCalls =
  "access chmod chown copyFile cp lchown link lstat lutimes mkdir mkdtemp opendir readFile readdir readlink realpath rename rm rmdir stat truncate unlink utimes".split(
    " ",
  );
const simpleCalls = [...pathCalls, ..."fchmod fchown fdatasync fstat fsync ftruncate futimes open".split(" ")];

export const callbackCalls: { readonly [name: string]: any } = {
  ...Object.fromEntries(simpleCalls.map((name) => [name, withCallback(Reflect.get(calls, name))])),
  close: (fd: number, done: Callback = () => undefined) => inThreadPool(() => calls.close(fd), done),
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

/** Makes the call of that name in its promise form. */
export const promised = (name: string, ...parameters: unknown[]): Promise<any> =>
  callbackCalls[name][PROMISED]?.(...parameters) ??
  new Promise((resolve, reject) =>
    callbackCalls[name](...parameters, (error: unknown, result: unknown) => (error ? reject(error) : resolve(result))),
  );
