/** Notes for a report, where a run depends on something that the model leaves out. Each is undefined if it does not. */
import type { InjectedFault, ModelLimit } from "../../sim/protocol.ts";
import { hasFailedOver, noteOn, SLOW_DISK } from "../presets/index.ts";
import type { Options } from "./options.ts";

const STOPS = ["crash", "powerLoss", "restart", "leave"];
const DROPS = ["isolate", "partition", "block"];

/** A message is on the wire as soon as it is sent, so a crash discards nothing that the primary has replicated. */
export const messagesSurviveCrash: ModelLimit<{ readonly replication: string }> = ({ options, faults, metrics }) => {
  if (options.replication !== "asynchronous" && options.replication !== "semi-synchronous") return undefined;
  const isPartitioned = ({ fromNs }: InjectedFault, node: string): boolean =>
    faults.some(
      (other) =>
        DROPS.includes(other.fault) &&
        other.nodes.includes(node) &&
        other.fromNs <= fromNs &&
        (other.untilNs ?? Infinity) > fromNs,
    );
  const crash = faults.find(
    (fault) =>
      STOPS.includes(fault.fault) &&
      fault.nodes.some((node) => node.startsWith("database-") && !isPartitioned(fault, node)),
  );
  if (crash === undefined || !metrics["failovers.count"]) return undefined;
  return (
    "messages in flight survive a crash, so a crashed primary's last writes still reach its backups; to lose them, as " +
    "when a region goes down, also `isolate` the same nodes at the same time"
  );
};

const PRESETS = "see `protocol: patroni` and `protocol: redis-sentinel`";

const slowHeartbeat: ModelLimit<Options> = (run) =>
  hasFailedOver(run) && 3 * run.options.heartbeat > run.options.deadAfter
    ? `a promotion waits for three more heartbeats, so this \`heartbeat\` lengthens the failover, unlike Patroni's loop_wait; ${PRESETS}`
    : undefined;

export const limits = [
  messagesSurviveCrash,
  slowHeartbeat,
  noteOn(
    SLOW_DISK,
    `heartbeats wait for the disk here, so a slow disk can cause a failover, which Patroni and Sentinel would not start; ${PRESETS}`,
    hasFailedOver,
  ),
  noteOn<Options>(
    ["block"],
    `the controllers only listen for heartbeats, so they keep a primary that receives nothing, which Patroni and Sentinel would replace; ${PRESETS}`,
    (run) => !hasFailedOver(run) && (run.metrics["unavailable.longestNs"] ?? 0) > run.options.deadAfter,
  ),
];
