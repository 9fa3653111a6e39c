/**
 * A protocol's contract as `describe` prints it, for its default options and cluster. The conditions of a guarantee are
 * found by asking the protocol about one other feature or option at a time.
 */
import { guaranteesWithOtherOptions } from "../campaign/checks/unapplied.ts";
import { nodeNames } from "../campaign/swarm/cluster.ts";
import { sufficienciesAtBoot } from "../campaign/swarm/liveness/tolerance.ts";
import { timeoutOf } from "../campaign/swarm/timescale.ts";
import { readOptions } from "../campaign/swarm/written-options.ts";
import type { AnyProtocol } from "../protocol.ts";
import { declaredBounds, excludedFeatures, outageOptions, survivesDiskLoss } from "../scenario/contract/assumptions.ts";
import { excusableUnder, promisesUnder } from "../scenario/contract/guarantees.ts";
import { plainSetup } from "../scenario/contract/setup.ts";
import { declaresSufficiency } from "../scenario/contract/sufficiency.ts";
import { flowText } from "../scenario/reading/written.ts";
import { formatDuration } from "../text/units.ts";
import type { Listed } from "./entry.ts";
import { type Sufficiency } from "../observe/cluster/liveness/sufficiency.ts";

/** The guarantees that hold with one more feature, or with another value of one option. */
interface Change {
  readonly setting: string;
  readonly value?: string | number | boolean;
  readonly names: readonly string[];
}

/** Such as "skew, acks: 0|1". */
function changesText(changes: readonly Change[]): string {
  const texts = [...new Set(changes.map(({ setting }) => setting))].map((name) => {
    const values = changes.flatMap(({ setting, value }) => (setting === name ? (value ?? []) : []));
    return values.length === 0 ? name : `${name}: ${[...new Set(values)].join("|")}`;
  });
  return texts.join(", ");
}

/** With default options: those that no fault or workload withdraws. */
export function unconditionalGuarantees(protocol: AnyProtocol): { readonly [name: string]: unknown } {
  const setup = plainSetup(nodeNames(protocol, {}));
  const withEverything = promisesUnder(protocol, {}, { ...setup, uses: () => true });
  return Object.fromEntries(
    Object.entries(promisesUnder(protocol, {}, setup)).filter(([name]) => name in withEverything),
  );
}

/** The guarantees, each with its conditions, and then the assumptions. */
export function contractRows(protocol: AnyProtocol): Listed[] {
  const options = readOptions(protocol, {});
  const nodes = nodeNames(protocol, {});
  const features = new Set<string>();
  const under = (used?: string) => {
    // Only the features that the protocol asks about can matter.
    const uses = (feature: string): boolean => features.add(feature) && feature === used;
    return promisesUnder(protocol, options, { ...plainSetup(nodes), uses });
  };

  const usual = under();
  const byFeature = [...features].map((feature) => ({ setting: feature, names: Object.keys(under(feature)) }));
  const changes: Change[] = [...byFeature, ...guaranteesWithOtherOptions(protocol, options, nodes)];
  const excusable = excusableUnder(protocol, options, plainSetup(nodes));
  const sufficiencies = sufficienciesAtBoot(protocol, { protocol: protocol.name });

  const rows = Object.entries(usual).map(([name, value]) => {
    const withdrawing = changes.filter(({ names }) => !names.includes(name));
    const sufficiency = sufficiencies.get(name);
    const conditions = [
      ...(sufficiency === undefined ? [] : [membersText(protocol, sufficiency)]),
      ...(withdrawing.length === 0 ? [] : [`not with ${changesText(withdrawing)}`]),
      ...(excusable.includes(name) ? ["its `unless` may excuse a violation"] : []),
    ];
    return { name: `${name}: ${flowText(value)}`, summary: conditions.join("; ") || "always" };
  });

  for (const name of new Set(changes.flatMap(({ names }) => names))) {
    const adding = changes.filter(({ names }) => names.includes(name));
    if (!(name in usual)) rows.push({ name, summary: `only with ${changesText(adding)}` });
  }
  return [...rows, { name: "assumes", summary: assumptionsOf(protocol, options).join("; ") || "nothing" }];
}

function membersText(protocol: AnyProtocol, sufficiency: Sufficiency): string {
  const { nodes } = sufficiency.setup;
  if (!declaresSufficiency(protocol)) return "with every node; without `staysLive`, unknown if one is missing";

  const spare = nodes.filter((node) => sufficiency.spareAmong([node]).length > 0);
  if (spare.length === 0) return "with every node";

  const most = Math.max(...spare.map((node) => sufficiency.spareAmong([node, ...nodes]).length));
  const needed = nodes.filter((node) => !spare.includes(node));
  const exception = needed.length > 0 ? `, but never ${needed.join(", ")}` : "";
  return `with up to ${most} of ${nodes.length} nodes down${exception}`;
}

function assumptionsOf(protocol: AnyProtocol, options: { readonly [name: string]: unknown }): string[] {
  const absent = new Set([...excludedFeatures(protocol), ...(survivesDiskLoss(protocol) ? [] : ["diskLoss"])]);
  const { clockError, outage } = declaredBounds(protocol) ?? {};
  const limiting = outageOptions(protocol.options, options, timeoutOf(protocol, options, {}));
  return [
    ...(absent.size === 0 ? [] : [`no ${[...absent].join(", ")}`]),
    ...(clockError === undefined ? [] : [`clock errors of at most ${clockError}`]),
    ...(outage === undefined ? [] : [`outages of at most ${outage}`]),
    ...limiting.map(
      ({ option, limitNs }) => `outages that together stay below \`${option}\` (${formatDuration(limitNs)})`,
    ),
  ];
}
