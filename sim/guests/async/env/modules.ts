/** The modules of Node.js, as the user's bundle requires and imports them. Each is evaluated on first use. */
import { isSupported, supportedModules, unsupportedModules, withoutPrefix, type SupportedModule } from "../builtins.ts";
import { performance } from "./scheduling/clock.ts";
import { codedError } from "./errors.ts";
import { refuse, refusing, withRefused } from "./host.ts";
import { library } from "./node.ts";
import { assertions } from "./service/assert.ts";
import { promises, timers } from "./scheduling/timers.ts";

const small = () => require("./library/small-modules.ts") as typeof import("./library/small-modules.ts");
const streams = () => require("./library/stream.ts") as typeof import("./library/stream.ts");
const files = () => require("./files/fs.ts") as typeof import("./files/fs.ts");
const lines = () => require("./library/readline.ts") as typeof import("./library/readline.ts");

const loaders: { readonly [Name in SupportedModule]: () => any } = {
  assert: () => require("assert/"),
  "assert/strict": () => loadModule("assert").strict,
  async_hooks: () => require("./scheduling/async-hooks.ts") as typeof import("./scheduling/async-hooks.ts"),
  buffer: () => (require("./library/buffer.ts") as typeof import("./library/buffer.ts")).buffer,
  console: () => (require("./library/console.ts") as typeof import("./library/console.ts")).console,
  crypto: () => (require("./library/crypto.ts") as typeof import("./library/crypto.ts")).crypto,
  dgram: () => (require("./network/dgram.ts") as typeof import("./network/dgram.ts")).dgram,
  diagnostics_channel: () => small().diagnosticsChannel,
  dns: () => small().dns,
  "dns/promises": () => small().dns.promises,
  events: () => (require("./library/events.ts") as typeof import("./library/events.ts")).EventEmitter,
  fs: () => files().fs,
  "fs/promises": () => files().fs.promises,
  http: () => (require("./http/http.ts") as typeof import("./http/http.ts")).http,
  module: () => ({ createRequire: () => requireUnbundled, builtinModules: [...supportedModules], isBuiltin }),
  net: () => (require("./network/net.ts") as typeof import("./network/net.ts")).net,
  os: () => small().os,
  path: () => (require("./library/path.ts") as typeof import("./library/path.ts")).path,
  "path/posix": () => loadModule("path"),
  perf_hooks: () =>
    withRefused({ performance }, "perf_hooks", "PerformanceObserver createHistogram monitorEventLoopDelay"),
  process: () => (require("./library/process.ts") as typeof import("./library/process.ts")).process,
  querystring: () => small().querystring,
  readline: () => lines().readline,
  "readline/promises": () => lines().readline,
  stream: () => streams().stream,
  "stream/consumers": () => streams().consumers,
  "stream/promises": () => streams().stream.promises,
  "stream/web": () => require("web-streams-polyfill"),
  string_decoder: () => require("string_decoder/"),
  timers: () => ({ ...timers, promises }),
  "timers/promises": () => promises,
  tty: () => withRefused({ isatty: () => false }, "tty", "ReadStream WriteStream"),
  url: () => (require("./library/url.ts") as typeof import("./library/url.ts")).url,
  util: () => (require("./library/util.ts") as typeof import("./library/util.ts")).util,
  "util/types": () => loadModule("util").types,
  zlib: () => (require("./library/zlib.ts") as typeof import("./library/zlib.ts")).zlib,
};

const others = new Set("constants domain inspector path/win32 punycode repl sys trace_events v8 vm wasi".split(" "));

function isBuiltin(name: string): boolean {
  return name.startsWith("node:") || isSupported(name) || Object.hasOwn(unsupportedModules, name) || others.has(name);
}

const loaded = new Map<string, any>([
  ["splitbrain", library],
  ["splitbrain/assert", assertions],
]);

/** Packages load optional dependencies in a `try`, so a missing one is an ordinary error. */
export function loadModule(specifier: string): any {
  const name = withoutPrefix(specifier);
  if (loaded.has(name)) return loaded.get(name);
  if (!isBuiltin(specifier)) {
    const message = `Cannot find module '${specifier}'. An async node is bundled, so it can load only modules that are named by a string literal`;
    throw codedError("MODULE_NOT_FOUND", message);
  }
  const module = isSupported(name) ? loaders[name]() : unsupported(name);
  // esbuild marks the exports of the environment's own files, which would hide them from a default import.
  loaded.set(name, module.__esModule === true ? { ...module } : module);
  return loaded.get(name);
}

const requireUnbundled = Object.assign(
  (name: string): unknown =>
    isBuiltin(name) ? loadModule(name) : refuse(`createRequire(…)("${name}")`, "Use an import, which is bundled."),
  { resolve: refusing("require.resolve"), cache: {} },
);

/** What a process without threads or workers sees. */
const inertMembers: { readonly [name: string]: object } = {
  cluster: { isPrimary: true, isMaster: true, isWorker: false, worker: undefined },
  worker_threads: { isMainThread: true, threadId: 0, parentPort: null, workerData: null },
};

/** A package may import such a module. Calling anything in it is refused. */
function unsupported(name: string): object {
  const get = (target: object, member: string | symbol): unknown => {
    if (member in target || typeof member === "symbol" || /^(__esModule|then|default)$/.test(member))
      return Reflect.get(target, member);
    return refusing(`node:${name}.${member}`, unsupportedModules[name]);
  };
  // esbuild copies a module's own properties and keeps its prototype.
  return Object.create(new Proxy({ ...inertMembers[name] }, { get }));
}

/** One binding of an import statement; the namespace if `member` is undefined. */
export function importBinding(specifier: string, member?: string): unknown {
  const module = loadModule(specifier);
  if (member === "default") return module;
  if (member === undefined) return Object.create(module, { default: { value: module } });
  const value = module[member];
  if (value === undefined && !(member in module)) return refusing(`${withoutPrefix(specifier)}.${member}`);
  return value;
}
