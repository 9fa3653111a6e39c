/** Where a run depends on something that the model leaves out, or on a Kafka default that outlasts the run. */
import type { ModelLimit } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import { keySpread } from "./validate.ts";

type Limit = ModelLimit<Options>;

const isBroker = (node: string): boolean => node.startsWith("broker-");
const inSeconds = (time: number): string => `${time / 1e9}s`;
const STOPS = ["crash", "restart", "upgrade", "leave", "powerLoss"];

const uncleanShutdown: Limit = ({ faults }) =>
  faults.some(({ fault, nodes }) => ["restart", "upgrade", "leave"].includes(fault) && nodes.some(isBroker))
    ? "controlled shutdown is not modelled, so a broker that restarts or leaves keeps its partitions until its session " +
      "expires; a real rolling restart costs far less"
    : undefined;

const timeouts: Limit = ({ faults, metrics, options, hasClientConnections }) => {
  if (!metrics["producer.retries(REQUEST_TIMED_OUT).count"]) return undefined;
  const waited = `sends waited for requestTimeout (${inSeconds(options.requestTimeout)})`;
  if (faults.some(({ fault, nodes }) => STOPS.includes(fault) && nodes.some(isBroker)))
    return `${waited}, as after a power loss; a killed broker process resets its connections, which is not modelled`;
  return hasClientConnections
    ? undefined
    : `${waited}, because lost requests are not retransmitted; set \`workload.network: { fifo: true }\` to model TCP`;
};

const activeSegment: Limit = ({ options: { retention, retentionCheckInterval, segment }, metrics, endNs }) => {
  if (retention >= endNs || metrics["log.deleted.count"]) return undefined;
  if (retentionCheckInterval >= endNs)
    return `retention deleted nothing, because retentionCheckInterval (${inSeconds(retentionCheckInterval)}) outlasts the run`;
  return segment < endNs
    ? undefined
    : "retention deleted nothing: Kafka deletes whole segments, and none rolled; lower `segment` (segment.ms)";
};

const newPartitions: Limit = ({ faults, options, keys, endNs }) => {
  const last = faults.findLast(({ fault, answer }) => fault === "createPartitions" && answer?.type === "ok");
  if (last === undefined) return undefined;
  if (options.metadataMaxAge < endNs) return keySpread(keys, last.command as number, options);
  return `clients find new partitions when they refresh their metadata, and metadataMaxAge (${inSeconds(options.metadataMaxAge)}) outlasts the run`;
};

export const limits: readonly Limit[] = [uncleanShutdown, timeouts, activeSegment, newPartitions];
