/** The context's global object. Most of Node.js's globals load on first use, which keeps a boot cheap. */
import { disguiseAsyncFunctions } from "./scheduling/async-functions.ts";
import { installClock, performance } from "./scheduling/clock.ts";
import { host, refusing } from "./host.ts";
import { loadModule } from "./modules.ts";
import { SimulatedPromise } from "./scheduling/promise.ts";
import { queueMicrotask, timers } from "./scheduling/timers.ts";
import { installStacks } from "./stacks.ts";

/** A lazy global for each of the space-separated names, which are members of the module that `load` returns. */
const members = (names: string, load: () => any): [string, () => unknown][] =>
  names.split(/\s+/).map((name) => [name, () => load()[name]]);

const WEB_STREAMS = `ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableByteStreamController ReadableStreamDefaultController TransformStream TransformStreamDefaultController
  WritableStream WritableStreamDefaultWriter WritableStreamDefaultController ByteLengthQueuingStrategy CountQueuingStrategy`;

const lazyGlobals: [string, () => unknown][] = [
  ["process", () => loadModule("process")],
  ["console", () => loadModule("console")],
  ["crypto", () => loadModule("crypto").webcrypto],
  ...members("Buffer atob btoa", () => loadModule("buffer")),
  ...members("URL URLSearchParams", () => require("./library/url.ts") as typeof import("./library/url.ts")),
  ...members(
    "TextEncoder TextDecoder TextEncoderStream TextDecoderStream",
    () => require("./library/text.ts") as typeof import("./library/text.ts"),
  ),
  ...members("structuredClone", () => require("./library/clone.ts") as typeof import("./library/clone.ts")),
  ...members("fetch", () => require("./http/fetch.ts") as typeof import("./http/fetch.ts")),
  ...members("Blob File FormData", () => require("./http/blob.ts") as typeof import("./http/blob.ts")),
  ...members(
    "Crypto CryptoKey SubtleCrypto",
    () => require("./crypto/subtle.ts") as typeof import("./crypto/subtle.ts"),
  ),
  ...members("PerformanceObserver", () => loadModule("perf_hooks")),
  ...members(
    "Headers Request Response",
    () => require("./http/fetch-types.ts") as typeof import("./http/fetch-types.ts"),
  ),
  ...members(WEB_STREAMS, () => loadModule("stream/web")),
  ...members(
    "AbortController AbortSignal CustomEvent DOMException Event EventTarget",
    () => require("./library/event-target.ts") as typeof import("./library/event-target.ts"),
  ),
];

const REFUSED = `BroadcastChannel CompressionStream DecompressionStream MessageChannel MessageEvent MessagePort Performance
  PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming`;

function define(name: string, value: unknown): void {
  Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
}

/** Loads the globals that load on first use. */
export const globalValues = (): unknown[] => lazyGlobals.map(([name]) => Reflect.get(globalThis, name));

export function installGlobals(): void {
  const eager = { ...timers, queueMicrotask, performance, global: globalThis, Promise: SimulatedPromise };
  for (const [name, value] of Object.entries(eager)) define(name, value);
  for (const name of REFUSED.split(/\s+/)) define(name, refusing(name));
  for (const [name, load] of lazyGlobals) {
    let value: unknown;
    const get = (): unknown => (value ??= load());
    Object.defineProperty(globalThis, name, { get, set: define.bind(undefined, name), configurable: true });
  }
  Math.random = () => host.random();
  installClock();
  disguiseAsyncFunctions();
  removeNondeterminism();
  installStacks();
}

/** Garbage collection, threads and background compilation do not follow the seed. */
function removeNondeterminism(): void {
  class WeakRef {
    readonly deref: () => object;
    constructor(target: object) {
      this.deref = () => target;
    }
  }
  class FinalizationRegistry {
    register(): void {}
    unregister(): void {}
  }
  define("WeakRef", WeakRef);
  define("FinalizationRegistry", FinalizationRegistry);
  Reflect.deleteProperty(globalThis, "Temporal");
  // Node.js defines these itself where the engine lacks them.
  for (const name of ["dispose", "asyncDispose"]) {
    if (!(name in Symbol)) Object.defineProperty(Symbol, name, { value: Symbol.for(`nodejs.${name}`) });
  }
  Object.assign(Atomics, { wait: refusing("Atomics.wait"), waitAsync: refusing("Atomics.waitAsync") });
  Object.defineProperty(Array, "fromAsync", { value: fromAsync, writable: true, configurable: true });
  const { Instance, Module } = WebAssembly;
  const instantiate = async (source: any, imports: WebAssembly.Imports): Promise<unknown> => {
    const module = source instanceof Module ? source : new Module(source);
    const instance = new Instance(module, imports);
    return module === source ? instance : { module, instance };
  };
  Object.assign(WebAssembly, { instantiate, compile: async (bytes: BufferSource) => new Module(bytes) });
}

async function fromAsync(items: any, map = (item: unknown, _at: number): unknown => item): Promise<unknown[]> {
  const results: unknown[] = [];
  for await (const item of Symbol.asyncIterator in Object(items) ? items : Array.from(items)) {
    results.push(await map(item, results.length));
  }
  return results;
}
