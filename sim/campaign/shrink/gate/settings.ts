/**
 * Puts back the settings that a pass must not take from a scenario. The passes remove settings freely.
 *
 * A protocol's scenario keeps every setting that the user wrote. A generated setting, or one of services, may go if the
 * world is then no harsher: without `fifo`, `retry: false` or `sync: 0s`, even a correct system may fail.
 */
import { median } from "../../../kernel/distribution.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { parseDistribution } from "../../../scenario/values/distributions.ts";
import type { LinkConfig } from "../../../world/config.ts";
import { inOrderOf, scriptOf, sectionOf, withPart, type ScenarioData } from "../data.ts";
import { GENERATORS, type Generated } from "./generated.ts";

/** The keys of a scenario that have settings under them. */
export const SECTIONS = ["options", "network", "clocks", "disk", "cpu", "workload"];

/** Gives each setting that the hunt did not generate its original value, or leaves it out if it had none. */
export function withWrittenSettings(given: ScenarioData, original: ScenarioData, generated: Generated): ScenarioData {
  let candidate = given;
  for (const section of SECTIONS) {
    const isWorkload = section === "workload";
    if (isWorkload && hasNoClients(given)) continue;

    const written = sectionOf(original, section);
    const proposed = sectionOf(given, section);
    const settings = Object.keys({ ...written, ...proposed }).flatMap((key) => {
      const mayChange = generated.hasSetting(section, key) || (isWorkload && onlyRemovesOperations(key, given));
      const value = mayChange ? proposed[key] : written[key];
      return value === undefined ? [] : [[key, value]];
    });
    candidate = withPart(candidate, section, Object.fromEntries(settings));
  }
  return candidate;
}

/** Whether a pass changes this key of the workload only to have fewer operations, or to list them. */
function onlyRemovesOperations(key: string, candidate: ScenarioData): boolean {
  // With fewer clients of one kind, such as consumers, the others have more to do.
  if (key === "clients") return typeof candidate.workload?.["clients"] === "number";
  return ["script", "rate", "until", "warmup"].includes(key) || (GENERATORS.includes(key) && isScripted(candidate));
}

/** The median of the default latency, and the default time of a sync. */
const DEFAULT_DELAY_NS = 1_000_000;
const DEFAULT_INBOX = 1_000;

/** Whether `candidate` may lack a setting that the original scenario, with this `world`, has. */
type Rule = (candidate: ScenarioData, world: Scenario["world"], isStated?: boolean) => boolean;

const always: Rule = () => true;
const hasNoClients = ({ workload }: ScenarioData): boolean => workload?.["clients"] === 0;
const isScripted = (candidate: ScenarioData): boolean => scriptOf(candidate) !== undefined;
const hasNoServiceTime: Rule = (candidate) =>
  ["perMessage", "perSend", "messages"].every((key) => !(key in sectionOf(candidate, "cpu")));

type Overrides = readonly { readonly link: Partial<LinkConfig> }[];

/** Whether links that lose these overrides, and get the candidate's usual settings, are no worse off. */
function areDispensable(overrides: Overrides, candidate: ScenarioData, isStated = false) {
  const usual = sectionOf(candidate, "network");
  const latency = "latency" in usual ? parseDistribution(String(usual["latency"])) : undefined;
  const latencyNs = latency === undefined ? DEFAULT_DELAY_NS : median(latency);
  // A design may rely on a stated link that is faster than the default, or that never reorders.
  const replaces = (override: LinkConfig["latency"]): boolean =>
    isStated
      ? latencyNs <= median(override) && (override.type !== "constant" || latency?.type === "constant")
      : latencyNs <= Math.max(DEFAULT_DELAY_NS, median(override));
  const harms = ["loss", "duplicate", "corrupt", "bandwidth", "queue", "checksum"] as const;
  return overrides.every(
    ({ link }) =>
      (link.fifo !== true || usual["fifo"] === true) &&
      (link.transport === undefined || link.transport === usual["transport"]) &&
      (link.latency === undefined || replaces(link.latency)) &&
      harms.every((key) => link[key] === undefined || !(key in usual)),
  );
}

/** A key without a rule stays, so a new setting is safe until it gets one. */
const MAY_GO: { readonly [section: string]: { readonly [key: string]: Rule } } = {
  network: {
    // The default latency varies, so it reorders messages that a constant one keeps in order.
    latency: (_, { network: { latency } }) => latency.type !== "constant" && median(latency) >= DEFAULT_DELAY_NS,
    loss: always,
    duplicate: always,
    corrupt: always,
    checksum: always,
    bandwidth: always,
    nodeBandwidth: always,
    queue: (candidate) => !("bandwidth" in sectionOf(candidate, "network")),
    fifo: (_, { network }) => !network.fifo,
    links: (candidate, { network }, isStated) => areDispensable(network.links, candidate, isStated),
    zones: (candidate, { network }, isStated) => areDispensable(network.zones, candidate, isStated),
    regions: (candidate, { network }) => areDispensable(network.regions?.latencies ?? [], candidate),
  },
  clocks: { offset: always, drift: always },
  disk: { sync: (_, { disk }) => median(disk.sync) >= DEFAULT_DELAY_NS, write: always },
  cpu: {
    perMessage: always,
    perSend: always,
    messages: (candidate) => !("perMessage" in sectionOf(candidate, "cpu")),
    cores: hasNoServiceTime,
    inbox: (candidate, world) => (world.cpu?.inbox ?? 0) <= DEFAULT_INBOX || hasNoServiceTime(candidate, world),
  },
  workload: {
    ...Object.fromEntries([...GENERATORS, "inTurn", "crossShard", "from"].map((key) => [key, isScripted])),
    ...Object.fromEntries(["bursts", "hedge", "values", "until", "warmup", "final"].map((key) => [key, always])),
    network: (candidate, { workload }, isStated) => areDispensable([{ link: workload.network }], candidate, isStated),
  },
};

/** Puts back the settings without which the world is harsher. `written` is what the user wrote of `original`. */
export function withSettingsKept(original: ScenarioData, { world }: Scenario, written: ScenarioData = {}) {
  const mustRestore = (candidate: ScenarioData, section: string, key: string): boolean => {
    const isRemoved =
      sectionOf(original, section)[key] !== undefined && sectionOf(candidate, section)[key] === undefined;
    if (!isRemoved || (section === "workload" && hasNoClients(candidate))) return false;

    const isStated = key in sectionOf(written, section);
    return MAY_GO[section]?.[key]?.(candidate, world, isStated) !== true;
  };

  return (given: ScenarioData): ScenarioData => {
    let candidate = given;
    // In the order of the rules, because a later rule may read an earlier key.
    for (const [section, rules] of Object.entries(MAY_GO)) {
      const before = sectionOf(original, section);
      for (const key of Object.keys({ ...rules, ...before })) {
        if (!mustRestore(candidate, section, key)) continue;
        const restored = inOrderOf(before, { ...sectionOf(candidate, section), [key]: before[key] });
        candidate = inOrderOf(original, { ...candidate, [section]: restored });
      }
    }
    return candidate;
  };
}
