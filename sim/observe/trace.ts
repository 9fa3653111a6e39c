/** The trace and the digests. */
import { TraceEncoder } from "../trace/encode.ts";
import { fingerprintsOf } from "../trace/fingerprints.ts";
import { headerOf } from "../run/header.ts";
import { Checksum } from "../run/lean.ts";
import { OutputDigest } from "./output-digest.ts";
import type { Run } from "../run/run.ts";
import { runningOf } from "./judge.ts";
import type { Observer } from "../run/observer.ts";
import { hostingOf } from "../run/subject.ts";

export function observeTrace(run: Run): Observer {
  const { host, write } = run.options;
  const values = write && runningOf(run.scenario.protocol).secretsOf?.(run.scenario);
  const secrets = values && { secrets: fingerprintsOf(values) };
  const encoder =
    run.isLean || run.options.isClientsOnly
      ? new Checksum()
      : new TraceEncoder({ ...headerOf(run.scenario), ...(host && { host: "real" }), ...secrets }, write);
  return {
    sinks: [encoder],
    report: () => ({ digest: encoder.digest() }),
    close: (result, story) => void encoder.finish(result, run.isOver, story),
  };
}

export function observeOutput({ scenario, options, isLean }: Run): Observer | undefined {
  if (isLean || options.host !== undefined || !hostingOf(scenario.protocol).isNative(scenario)) return undefined;
  const output = new OutputDigest();
  return { sinks: [output], report: () => ({ outputDigest: output.hex() }) };
}
