/**
 * `workload.final`: the final reads of every key, which show what the system still holds. For a queue, they drain it.
 *
 *     workload and faults end ── `after` ──→ final reads start ── `READING` ──→ the run may end
 *
 * `withFinal` adds them to a scenario that needs them, `checkFinal` validates them, and `finalConfig` builds their
 * settings. Added reads come after `duration`, because readers that drain a queue would do its workers' jobs.
 */
import { seconds } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import { commandOf } from "../../runtime/process.ts";
import { finalKindOf } from "../../runtime/program.ts";
import type { FinalConfig } from "../../world/config.ts";
import { TXN } from "../../world/clients/steps.ts";
import type { ScenarioFile } from "../file.ts";
import { operationsOf } from "./operations.ts";
import { longestTime, promisesUnder, usualPromises } from "../contract/guarantees.ts";
import { formatDuration } from "../values/quantities.ts";
import type { Reader } from "../reading/reader.ts";
import { lastEnd } from "../outcome/settling.ts";
import { isTransactional, modelOfHistory, stepsOf } from "./transactions.ts";
import { clientsOf, READING, workloadUntil } from "./workload.ts";
import type { Override } from "../reading/overrides.ts";
import { FINAL_READS_FOLLOW_SINCE, isBefore, releaseOf } from "../versions/release.ts";
import { keepsGuarantee } from "../protocol/added-guarantees.ts";

/** The operations that read a key. */
const READ_OPERATIONS = ["read", "get", "poll"];
/** The operations that remove an element, and so can drain a key. */
const DRAIN_OPERATIONS = ["dequeue", "pop", "deleteMin"];

/** The operation of the final reads, or undefined if the protocol has none. */
function finalOperationOf(file: ScenarioFile, protocol: AnyProtocol): Pick<FinalConfig, "f" | "drains"> | undefined {
  if (hasOwnFinalReader(protocol)) return { f: "", drains: false };
  if (isTransactional(file, protocol)) return { f: TXN, drains: false };

  const supported = operationsOf(protocol);
  const drain = DRAIN_OPERATIONS.find((f) => supported.includes(f));
  if (drain !== undefined) return { f: drain, drains: true };
  const read = READ_OPERATIONS.find((f) => supported.includes(f));
  return read === undefined ? undefined : { f: read, drains: false };
}

/** Whether the protocol has a kind of client that does the final reads in its own way. */
const hasOwnFinalReader = (protocol: AnyProtocol): boolean => finalKindOf(protocol) !== undefined;

export const finalDrains = (file: ScenarioFile, protocol: AnyProtocol): boolean =>
  finalOperationOf(file, protocol)?.drains === true;

/** Whether a protocol supports final reads. */
export function supportsFinalReads(protocol: AnyProtocol): boolean {
  if (hasOwnFinalReader(protocol)) return true;
  return operationsOf(protocol).some((f) => READ_OPERATIONS.includes(f) || DRAIN_OPERATIONS.includes(f));
}

/** The operation that reads a key and leaves it unchanged, unless the protocol's final reads work differently. */
export function readOperationOf(protocol: AnyProtocol): string | undefined {
  if (hasOwnFinalReader(protocol)) return undefined;
  const supported = operationsOf(protocol);
  return [...READ_OPERATIONS, "peek"].find((f) => supported.includes(f));
}

/** Final reads are not added if they would leave the workload less time than this. */
const MIN_WORKLOAD_TIME = seconds(0.5);

/**
 * Estimates how long a protocol takes to settle, from its longest timer. A protocol's own final reader waits by itself.
 */
export const finalAfter = (protocol: AnyProtocol, options?: { readonly [name: string]: unknown }): number =>
  hasOwnFinalReader(protocol) ? seconds(1) : seconds(1) + longestTime(protocol, options);

/**
 * Adds final reads to a scenario that checks `delivered`. Otherwise a message that is still queued at the end would
 * count as lost. Reads inside the run are added only if there is time for them.
 */
export function withFinal(file: ScenarioFile, protocol: AnyProtocol | undefined, reader: Reader): ScenarioFile {
  if (protocol === undefined || !needsFinalReads(file, protocol, reader)) return file;

  const { workload = {}, duration = 0 } = file;
  const after = finalAfter(protocol, file.options);
  if (readsAfterRun(file, protocol)) return { ...file, workload: { ...workload, final: { after, isAfterRun: true } } };

  const extended = { ...file, workload: { ...workload, final: { after } } };

  const until = workloadUntil(extended, reader) ?? 0;
  if (until - (workload.from ?? 0) < MIN_WORKLOAD_TIME) return file;

  // A guarantee that the scenario does not name is skipped, and never makes the scenario invalid.
  const isOnlyAdded = reader.at("expect") !== undefined && file.expect?.["delivered"] === undefined;
  if (isOnlyAdded && workload.script?.some((step) => (step?.at ?? 0) >= until)) return file;

  const startsInTime = lastEnd(extended, protocol, reader).at + after < duration;
  return startsInTime ? extended : file;
}

/** The state of a program cannot be copied, so its run cannot be continued. */
function readsAfterRun({ addsReadsInRun }: ScenarioFile, protocol: AnyProtocol): boolean {
  return addsReadsInRun !== true && !isAsyncNode(protocol) && commandOf(protocol) === undefined;
}

/** Sets `addsReadsInRun`. `writtenBy` is the release that wrote the trace or journal which holds the scenario. */
export function withReadsInRun(
  file: ScenarioFile,
  reader: Reader,
  { writtenBy, isReal }: { readonly writtenBy?: string | undefined; readonly isReal?: boolean | undefined },
): ScenarioFile {
  const release = releaseOf(file, reader.document.source.text) ?? writtenBy;
  const isOlder = isBefore(release, FINAL_READS_FOLLOW_SINCE);
  return isOlder || isReal ? { ...file, addsReadsInRun: true } : file;
}

/** A scenario that is derived from this one names neither its release nor its host, so it states the added reads. */
export function explicitFinalReads({ addsReadsInRun, workload, services }: ScenarioFile, reader: Reader): Override[] {
  const after = workload?.final?.after;
  const wereAdded = after !== undefined && services === undefined && reader.keyAt("workload.final") === undefined;
  if (addsReadsInRun !== true || !wereAdded) return [];
  return [{ path: "workload.final.after", value: formatDuration(after) }];
}

/** Whether the scenario checks `delivered` on a queue or a log, and says nothing about final reads. */
function needsFinalReads(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): boolean {
  const model = modelOfHistory(file, protocol);
  const carriesMessages = model === "bag" || model === "kafka";
  if (!carriesMessages || !supportsFinalReads(protocol) || file.workload === undefined) return false;

  const mentionsFinal = file.workload.final !== undefined || reader.keyAt("workload.final") !== undefined;
  if (mentionsFinal) return false;

  const checksDelivery = guaranteesDelivery(file, protocol, reader) || file.expect?.["delivered"] !== undefined;
  return checksDelivery && clientsOf(file, protocol, reader) !== 0;
}

/** Beside `expect`, the guarantee must hold under the scenario's options. */
function guaranteesDelivery(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): boolean {
  if (!usualPromises(protocol)["delivered"] || !keepsGuarantee(file, "delivered")) return false;

  // Invalid options must not reach the protocol's `promisesWith`.
  if (reader.at("expect") === undefined || reader.diagnostics.length > 0) return true;
  return promisesUnder(protocol, file.options ?? {})["delivered"] !== undefined;
}

/** The time after the workload that `withFinal` needs; 0 if it adds nothing to the run itself. */
export const timeForFinalReads = (file: ScenarioFile, protocol: AnyProtocol, reader: Reader): number =>
  needsFinalReads(file, protocol, reader) && !readsAfterRun(file, protocol)
    ? finalAfter(protocol, file.options) + READING
    : 0;

/** Reports final reads that have no clients, no operation or no time. */
export function checkFinal(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const after = file.workload?.final?.after;
  if (after === undefined || file.duration === undefined || file.workload?.final?.isAfterRun) return;
  const spot = reader.spotOf("workload.final");

  if (clientsOf(file, protocol, reader) === 0) {
    reader.report(spot, "final reads need clients, but the workload has none");
    return;
  }
  if (finalOperationOf(file, protocol) === undefined) {
    const operations = [...READ_OPERATIONS, ...DRAIN_OPERATIONS].join(", ");
    reader.report(
      spot,
      `the protocol ${protocol.name} has no operation for final reads; it needs one of ${operations}`,
    );
    return;
  }
  if (workloadUntil(file, reader) === undefined) return;

  const last = lastEnd(file, protocol, reader);
  const startsInTime = last.at >= 0 && last.at + after < file.duration;
  if (startsInTime) return;

  const lastEndNs = Math.max(0, last.at);
  const message = `the final reads start ${formatDuration(after)} after ${last.what} at ${formatDuration(lastEndNs)}, but the run ends at ${formatDuration(file.duration)}`;
  reader.report(spot, message, `set \`duration: ${formatDuration(lastEndNs + after + READING)}\` or longer`);
}

/** Builds the final reads' settings. The file must be valid, and its random faults already generated. */
export function finalConfig(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): FinalConfig | undefined {
  const after = file.workload?.final?.after;
  if (after === undefined) return undefined;
  const operation = finalOperationOf(file, protocol);
  if (operation === undefined) return undefined;

  const acknowledgedBy = operation.drains ? acknowledgementOf(operation.f, protocol) : undefined;
  const at = lastEnd(file, protocol, reader).at + after;
  return {
    ...(file.workload?.final?.isAfterRun ? { at: Math.max(at, file.duration! + 1), isAfterRun: true } : { at }),
    ...operation,
    ...(acknowledgedBy !== undefined && { acknowledgedBy }),
    keys: keysOf(file, protocol),
  };
}

/** The operation that takes the result of this one: with `takes: { ack: "dequeue" }`, `ack` for `dequeue`. */
function acknowledgementOf(operation: string, { takes }: AnyProtocol): string | undefined {
  return Object.keys(takes ?? {}).find((taker) => takes![taker] === operation);
}

/** Every key of the workload. */
function keysOf({ workload }: ScenarioFile, protocol: AnyProtocol): string[] {
  const { script, keys } = workload ?? {};
  if (script === undefined) return Array.from({ length: keys?.count ?? 0 }, (_, index) => `k${index + 1}`);

  // A script's step names its key after the operation, as in `read: x`. A transaction has a key in each of its steps.
  const supported = operationsOf(protocol);
  const named = script.flatMap((step = {}) => {
    if (step[TXN] !== undefined) return stepsOf(step).map(([, key]) => key);
    return supported.filter((f) => step[f] !== undefined).map((f) => String(step[f]));
  });
  return [...new Set(named)];
}
