/** Flags that are durations or sizes. */
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { parseDuration, parseSize, QuantityError } from "../../scenario/values/quantities.ts";

const NS_PER_MS = 1_000_000;
const BYTES_PER_MIB = 1024 * 1024;

/** A duration of wall time, in milliseconds. */
export function duration(args: Args, name: string): number | undefined {
  const ns = quantity(args, name, parseDuration);
  if (ns === undefined) return undefined;
  if (ns < NS_PER_MS) throw new UsageError(`--${name} must be at least 1ms, not '${args.text(name)}'`);
  return Math.round(ns / NS_PER_MS);
}

/** Node itself does not start with less. */
const LEAST_MIB = 32;

/** A size of memory, in MiB. */
export function memory(args: Args, name = "run-memory"): number | undefined {
  const bytes = quantity(args, name, parseSize);
  if (bytes === undefined) return undefined;
  if (bytes < LEAST_MIB * BYTES_PER_MIB) {
    throw new UsageError(`--${name} must be at least ${LEAST_MIB}MiB, not '${args.text(name)}'`);
  }
  return Math.floor(bytes / BYTES_PER_MIB);
}

function quantity(args: Args, name: string, parse: (text: string) => number): number | undefined {
  const text = args.text(name);
  if (text === undefined) return undefined;
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    throw new UsageError(`--${name}: ${error.message}`, error.hint);
  }
}
