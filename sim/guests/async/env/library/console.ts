/** `console`. It writes through `process.stdout` and `process.stderr`, so that code can intercept it there. */
import { performance } from "../scheduling/clock.ts";
import { format } from "./format.ts";
import { framesOf } from "../host.ts";
import { output, type Level } from "./output.ts";
import { perBoot } from "../reset.ts";
import { noteAssertion } from "../service/oversights.ts";
import { isCalledByPackage } from "../service/places.ts";

type Print = (level: Level, text: string) => void;

function consoleOver(print: Print, counts = new Map<string, number>(), starts = new Map<string, number>()): object {
  const at =
    (level: Level) =>
    (...values: unknown[]) =>
      print(level, `${format(...values)}\n`);
  const [log, error] = [at("info"), at("error")];
  const timeLog = (label = "default"): void =>
    log(`${label}: ${(performance.now() - (starts.get(label) ?? 0)).toFixed(3)}ms`);
  return {
    log,
    info: log,
    debug: at("debug"),
    warn: at("warn"),
    error,
    dir: (value: unknown) => log("%O", value),
    table: (value: unknown) => log(value),
    group: log,
    groupCollapsed: log,
    groupEnd() {},
    clear() {},
    dirxml: log,
    // These act only in a debugger.
    profile() {},
    profileEnd() {},
    timeStamp() {},
    trace: (...values: unknown[]) => error(`Trace: ${format(...values)}\n${framesOf(new Error())}`),
    assert: (holds: unknown, ...values: unknown[]) => {
      if (!isCalledByPackage()) noteAssertion(Boolean(holds));
      if (!holds) error(`Assertion failed: ${format(...values)}`);
    },
    count: (label = "default") => log(`${label}: ${counts.set(label, (counts.get(label) ?? 0) + 1).get(label)}`),
    countReset: (label = "default") => void counts.delete(label),
    time: (label = "default") => void starts.set(label, performance.now()),
    timeLog,
    timeEnd: timeLog,
  };
}

const isProblem = (level: Level): boolean => level === "warn" || level === "error";

function Console(first: any, second?: any): object {
  const { stdout, stderr = stdout } = "write" in first ? { stdout: first, stderr: second } : first;
  return consoleOver((level, text) => (isProblem(level) ? stderr : stdout).write(text));
}

export const console = Object.assign(
  consoleOver(
    (level, text) => output[isProblem(level) ? "stderr" : "stdout"].print(level, text),
    perBoot(new Map()),
    perBoot(new Map()),
  ),
  { Console },
);
