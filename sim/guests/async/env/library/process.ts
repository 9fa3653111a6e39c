/** `process`. It describes the same machine on every host, and has none of the host's environment variables. */
import type { Readable } from "node:stream";
import { uptimeNs } from "../scheduling/clock.ts";
import { EventEmitter } from "./events.ts";
import { reportFailedAddon, abort, endProcess, host, refuse } from "../host.ts";
import { output } from "./output.ts";
import { codedError } from "../errors.ts";
import { queueIo } from "../scheduling/loop.ts";
import { listeners } from "../scheduling/tasks.ts";
import { nextTick } from "../scheduling/timers.ts";
import { onReset } from "../reset.ts";

const SECOND = 1e9;
const MEMORY_BYTES = 64 * 2 ** 20;

function hrtime([seconds, nanoseconds] = [0, 0]): [number, number] {
  const elapsed = uptimeNs() - seconds * SECOND - nanoseconds;
  return [Math.floor(elapsed / SECOND), elapsed % SECOND];
}

function exit(code?: number): never {
  const status = Number(code ?? process.exitCode ?? 0);
  if (!isExiting) {
    isExiting = true;
    process.emit("exit", status);
  }
  if (status !== 0) reportFailedAddon();
  return abort({ type: "exit", code: status }, `called process.exit(${status})`);
}

let isExiting = false;
let stdin: Readable | undefined;
onReset(() => {
  isExiting = false;
  stdin = undefined;
});

/** Every value becomes a string, so `process.env.FSYNC = true` equals "true". */
const env = new Proxy<NodeJS.ProcessEnv>({}, { set: (target, name, value) => Reflect.set(target, name, `${value}`) });

const description = {
  title: "node",
  version: "v20.19.0",
  versions: { node: "20.19.0", v8: "11.3.244.8", uv: "1.46.0", modules: "115", napi: "9" },
  release: { name: "node" },
  platform: "linux",
  arch: "x64",
  pid: 1,
  ppid: 0,
  execPath: "/usr/bin/node",
  execArgv: [],
  argv: ["/usr/bin/node", "/app/main"],
  argv0: "node",
  env,
  features: {},
  allowedNodeEnvironmentFlags: { has: () => false },
  sourceMapsEnabled: false,
  // The loaders of native addons read this to choose a file.
  report: { getReport: () => ({ header: { glibcVersionRuntime: "2.36" }, sharedObjects: [] }) },
  config: { variables: {} },
  exitCode: undefined as number | undefined,
};

export const process = Object.assign(new EventEmitter(), description, {
  nextTick,
  exit,
  abort: () => abort({ type: "signal", signal: "SIGABRT" }, "called process.abort()"),
  cwd: () => "/app",
  hrtime: Object.assign(hrtime, { bigint: () => BigInt(uptimeNs()) }),
  uptime: () => uptimeNs() / SECOND,
  memoryUsage: Object.assign(
    () => ({ rss: MEMORY_BYTES, heapTotal: MEMORY_BYTES, heapUsed: MEMORY_BYTES / 2, external: 0, arrayBuffers: 0 }),
    { rss: () => MEMORY_BYTES },
  ),
  cpuUsage: () => ({ user: 0, system: 0 }),
  umask: () => 0o22,
  getuid: () => 1000,
  getgid: () => 1000,
  geteuid: () => 1000,
  getegid: () => 1000,
  getgroups: () => [1000],
  resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: MEMORY_BYTES / 1024 }),
  // Metrics libraries count these. Like the figures for memory, the list is a constant.
  getActiveResourcesInfo: () => [],
  constrainedMemory: () => 0,
  availableMemory: () => 2 ** 31,
  hasUncaughtExceptionCaptureCallback: () => false,
  emitWarning: (warning: string | Error) => host.log("warn", String(warning)),
  setSourceMapsEnabled() {},
  kill(pid: number, name: NodeJS.Signals | 0 = "SIGTERM"): true {
    if (Number(pid) !== description.pid) {
      throw Object.assign(codedError("ESRCH", "kill ESRCH"), { errno: -3, syscall: "kill" });
    }
    if (typeof name !== "string" && name !== 0) refuse("process.kill with a signal's number", "Use its name.");
    if (name === 0) return true;

    queueIo(() => {
      const isHandled = name !== "SIGKILL" && process.emit(name, name);
      if (!isHandled) endProcess({ type: "signal", signal: String(name) }, `was ended by ${name}`, null);
    });
    return true;
  },
});

Object.defineProperties(process, {
  [Symbol.toStringTag]: { value: "process" },
  stdout: { get: () => output.stdout.stream, configurable: true },
  stderr: { get: () => output.stderr.stream, configurable: true },
  // Nothing arrives on it, unless the module pushes to it.
  stdin: {
    get: () => (stdin ??= new (require("./stream.ts") as typeof import("./stream.ts")).stream.Readable({ read() {} })),
    configurable: true,
  },
});

listeners.uncaughtException = (error, origin) => {
  process.emit("uncaughtExceptionMonitor", error, origin);
  return process.emit("uncaughtException", error, origin);
};
listeners.unhandledRejection = (reason, promise) => process.emit("unhandledRejection", reason, promise);
