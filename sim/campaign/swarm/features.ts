/**
 * Finds the features that a scenario uses. A feature is something that varies between generated runs: a kind of fault
 * such as `crash`, a command, or a trait such as `retries`. A protocol can exclude features with `swarm.without`, and a
 * hunt reports those that it never used.
 */
import { isFields, type Fields, type SwarmData } from "./data.ts";

/** The features that are neither fault kinds nor commands. */
export const FEATURES = [
  "retries",
  "hedging",
  "repeatedValues",
  "descendingValues",
  "transactions",
  "powerLoss",
  "diskLoss",
  "clientFaults",
  "datagrams",
  "fifo",
  "cpu",
  "regions",
  "bandwidth",
  "overload",
  "sustainedLoad",
  "steadyLoad",
  "longFaults",
  "overlappingOutages",
];

/** The ways in which a node can stay down. */
export const OUTAGES = ["crash", "pause", "isolate"];

/** The keys of a fault's item that give its timing or its settings. Any other key is the kind of the fault. */
const SETTING_KEYS = [
  "at",
  "every",
  "between",
  "when",
  "nth",
  "after",
  "for",
  "name",
  "to",
  "lose",
  "amid",
  "applied",
  "pages",
  "rate",
  "bytes",
  "detected",
];

export function featuresOf({ network = {}, workload = {}, faults = [], clocks, cpu }: SwarmData): Set<string> {
  const { retry, hedge, values } = workload;
  const clientNetwork = isFields(workload["network"]) ? workload["network"] : {};
  const permanentFaults = faults.filter((item) => !("for" in item));

  const usage = {
    idleGaps: hasIdleGaps(workload),
    retries: retry !== false,
    hedging: hedge !== undefined,
    repeatedValues: isFields(values) && values["distinct"] !== undefined,
    descendingValues: isFields(values) && values["descending"] === true,
    transactions: hasTransactions(workload),
    fifo: network["fifo"] === true,
    datagrams: network["fifo"] !== true,
    flaky: isNonZero(network["loss"]) || isNonZero(clientNetwork["loss"]),
    duplicate: isNonZero(network["duplicate"]) || isNonZero(clientNetwork["duplicate"]),
    skew: isFields(clocks) && Object.values(clocks).some(isNonZero),
    cpu: cpu !== undefined,
    regions: network["zones"] !== undefined,
    bandwidth: network["bandwidth"] !== undefined,
    brokenLinks: permanentFaults.some(blocksNodes),
    permanentOutage: permanentFaults.some((item) => OUTAGES.some((kind) => kind in item)),
  };

  const features = new Set<string>();
  for (const [feature, isUsed] of Object.entries(usage)) {
    if (isUsed) features.add(feature);
  }
  for (const feature of faults.flatMap(featuresOfFault)) features.add(feature);
  return features;
}

/** The fault's kind, and what its settings add: `{ at: "1s", crash: "all" }` has `crash` and `powerLoss`. */
export function featuresOfFault(item: Fields): string[] {
  const kinds = Object.keys(item).filter((key) => !SETTING_KEYS.includes(key));

  const features = [...kinds];
  if (isFields(item["clog"]) && item["clog"]["copy"] === true) features.push("duplicate");
  if (item["lose"] === "disk") features.push("diskLoss");
  if (item["crash"] === "all") features.push("powerLoss");
  if (kinds.some((kind) => kind !== "upgrade" && namesClient(item[kind]))) features.push("clientFaults");
  return features;
}

/** Whether a name such as `c1` occurs anywhere in a fault's target. */
const namesClient = (target: unknown): boolean => /"c\d+"/.test(JSON.stringify(target));

/** Whether the item is a `block` between nodes. One with only clients on a side leaves the cluster connected. */
function blocksNodes({ block }: Fields): boolean {
  const isClient = (name: unknown): boolean => /^(c\d+|clients)$/.test(String(name));
  const hasNode = (side: unknown): boolean => !([side].flat() as unknown[]).every(isClient);
  return isFields(block) && hasNode(block["from"]) && hasNode(block["to"]);
}

/** False for an absent setting, and for a zero in any unit, such as `0%` or `0/s`. */
const isNonZero = (value: unknown): boolean => value !== undefined && !/^0[a-z%/]*$/.test(String(value));

function hasIdleGaps({ bursts, rate }: Fields): boolean {
  if (bursts !== undefined) return true;
  return Array.isArray(rate) && rate.some((stage: Fields) => !isNonZero(stage["rate"]));
}

function hasTransactions({ operations, script }: Fields): boolean {
  const hasTxnKey = (value: unknown): boolean => isFields(value) && "txn" in value;
  return hasTxnKey(operations) || (Array.isArray(script) && script.some(hasTxnKey));
}
