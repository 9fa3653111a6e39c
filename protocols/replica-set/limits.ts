/** Where a run depends on something that the model leaves out. */
import { seconds, type ModelLimit } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import { hasNewLeader, noteOn, SLOW_DISK } from "../presets/index.ts";

/** The faults after which a member neither responds to a driver nor closes its connections. */
const SILENCING = ["pause", "crash", "clog", "diskStall"];
/** A driver's default `connectTimeoutMS`, which limits its monitoring too. */
const MONITOR_TIMEOUT = seconds(10);

const driverTimeout: ModelLimit<Options> = ({ options, faults, metrics, partitionsClients }) => {
  const isSilenced = partitionsClients === true || faults.some(({ fault }) => SILENCING.includes(fault));
  // The timeout matters only if another member could serve the operation.
  const hasAlternative = (metrics["leader.changes"] ?? 0) > 1 || options.readPreference !== "primary";
  const waitedNs = metrics["unavailable.worstClientNs"] ?? 0;
  if (!isSilenced || !hasAlternative || waitedNs < options.retryAfter || options.retryAfter > MONITOR_TIMEOUT) {
    return undefined;
  }
  return (
    `the driver retries after \`retryAfter\` (${options.retryAfter / 1e6}ms); a real one has no socketTimeoutMS by ` +
    "default, and can wait tens of seconds longer for a member that is frozen, partitioned or has lost power"
  );
};

export const abruptRestart: ModelLimit<unknown> = ({ faults, metrics }) =>
  faults.some(({ fault }) => fault === "restart") && (metrics["leader.changes"] ?? 0) > 1
    ? "`restart` is abrupt; for a planned restart, in which the primary hands off, use `stop`"
    : undefined;

export const limits = [
  driverTimeout,
  abruptRestart,
  noteOn(
    SLOW_DISK,
    "heartbeats wait for the disk here, so a slow disk can depose the primary; MongoDB keeps it, as `protocol: mongodb` does",
    hasNewLeader,
  ),
  noteOn<Options>(
    ["crash", "pause", "isolate", "partition"],
    "after a primary falls silent, MongoDB's secondaries take about 17 s to change their sync source, and majority writes wait for that; `protocol: mongodb` models it",
    (run) => hasNewLeader(run) && run.options.w === "majority" && run.options.electionTimeout >= seconds(2),
  ),
];
