/**
 * Finds the features that a scenario uses. A feature is something that varies between generated runs: a kind of fault
 * such as `crash`, a command, or a trait such as `retries`. A protocol can exclude features with `swarm.without`, and a
 * hunt reports those that it never used.
 */
import { isRecord } from "../../data/is-record.ts";

type Fields = { readonly [key: string]: unknown };

/** A scenario as plain data, written as its file would be. */
interface ScenarioData extends Fields {
  readonly network?: Fields;
  readonly workload?: Fields;
  readonly faults?: readonly Fields[];
}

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

/** The features that random faults can have besides their kinds. */
export const FORMS_OF_FAULTS = ["powerLoss", "clientFaults"];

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

export function featuresOf({ network = {}, workload = {}, faults = [], clocks, cpu }: ScenarioData): Set<string> {
  const { retry, hedge, values } = workload;
  const clientNetwork = isRecord(workload["network"]) ? workload["network"] : {};
  const permanentFaults = faults.filter((item) => !("for" in item));

  const usage = {
    idleGaps: hasIdleGaps(workload),
    retries: retry !== false,
    hedging: hedge !== undefined,
    repeatedValues: isRecord(values) && values["distinct"] !== undefined,
    descendingValues: isRecord(values) && values["descending"] === true,
    transactions: hasTransactions(workload),
    fifo: network["fifo"] === true,
    datagrams: network["fifo"] !== true,
    flaky: isNonZero(network["loss"]) || isNonZero(clientNetwork["loss"]),
    duplicate: isNonZero(network["duplicate"]) || isNonZero(clientNetwork["duplicate"]),
    skew: isRecord(clocks) && Object.values(clocks).some(isNonZero),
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
  if (isRecord(item["clog"]) && item["clog"]["copy"] === true) features.push("duplicate");
  if (item["lose"] === "disk") features.push("diskLoss");
  if (item["crash"] === "all") features.push("powerLoss");
  if (kinds.some((kind) => kind !== "upgrade" && namesClient(item[kind]))) features.push("clientFaults");
  return features;
}

/** A protocol that excludes loss also excludes the loss of one message, and likewise for delays. */
const IMPLIED: { readonly [kind: string]: string } = { dropMessage: "flaky", clog: "slow" };

/** The features that a fault uses. `clients` are the names of the run's clients. */
export function featuresNeededBy(fault: Fields, clients: readonly string[]): string[] {
  const features = featuresOfFault(fault);
  const implied = features.flatMap((feature) => IMPLIED[feature] ?? []);

  const { clog } = fault;
  const namesClient = (target: unknown): boolean => [target].flat().some((name) => clients.includes(String(name)));
  const targets = Object.values(fault).flatMap((value) => (isRecord(value) ? Object.values(value) : [value]));
  if (!("upgrade" in fault) && targets.some(namesClient)) implied.push("clientFaults");
  // A node cannot distinguish a second copy of a request from a retry.
  if (isRecord(clog) && clog["copy"] === true && namesClient(clog["from"])) implied.push("retries");

  return [...new Set([...features, ...implied])];
}

/** Whether a name such as `c1` occurs anywhere in a fault's target. */
export const namesClient = (target: unknown): boolean => /"c\d+"/.test(JSON.stringify(target));

/** Whether the item is a `block` between nodes. One with only clients on a side leaves the cluster connected. */
function blocksNodes({ block }: Fields): boolean {
  const isClient = (name: unknown): boolean => /^(c\d+|clients)$/.test(String(name));
  const hasNode = (side: unknown): boolean => !([side].flat() as unknown[]).every(isClient);
  return isRecord(block) && hasNode(block["from"]) && hasNode(block["to"]);
}

/** False for an absent setting, and for a zero in any unit, such as `0%` or `0/s`. */
const isNonZero = (value: unknown): boolean => value !== undefined && !/^0[a-z%/]*$/.test(String(value));

function hasIdleGaps({ bursts, rate }: Fields): boolean {
  if (bursts !== undefined) return true;
  return Array.isArray(rate) && rate.some((stage: Fields) => !isNonZero(stage["rate"]));
}

function hasTransactions({ operations, script }: Fields): boolean {
  const hasTxnKey = (value: unknown): boolean => isRecord(value) && "txn" in value;
  return hasTxnKey(operations) || (Array.isArray(script) && script.some(hasTxnKey));
}
