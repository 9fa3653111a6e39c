/**
 * Proposes more capacity as a remedy for overload. A *resource* is a function from a factor to scenario overrides. With
 * the factor 2, it doubles the cores, the bandwidth, the consumers or the workers, or halves a service time or a retry
 * budget. The caller reruns the scenario with each.
 */
import { readData } from "../../campaign/shrink/data.ts";
import { formatTime } from "../../explain/index.ts";
import type { Shape } from "../../protocol.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { kindOf, kindsOf } from "../../runtime/program.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Scaling } from "./scaling.ts";
import type { Rerunnable } from "../rerunnable.ts";

/** The settings that multiply one kind of capacity by a factor. */
type Resource = (factor: number) => readonly (Override & { readonly label?: string })[];

/** A protocol does not declare which of its options are capacities, so they are recognized by their names. */
const IS_PARALLELISM = /partitions|workers|relays|consumers|concurrency|parallel|threads|pool|connections|slots/i;
const IS_SERVICE_TIME = /^work$|(work|process|processing|service|handling|job|task)(time|duration)/i;

/** One `Scaling` for each resource: a function from a factor to the changed scenario. */
export function capacityScalings(loaded: Rerunnable): Scaling[] {
  return resourcesOf(loaded.scenario).map((resource) => ({
    async by(factor) {
      const settings = resource(factor);
      const scenario = await loaded.withSettings(settings);
      const labels = settings.map(({ path, value, label = `${path}=${value}` }) => label.replace(/^options\./, ""));
      return scenario && { what: `with ${labels.join(" and ")}`, scenario };
    },
  }));
}

/** The resources that this scenario has, in the order in which they are tried. */
function resourcesOf(scenario: Scenario): Resource[] {
  const { cpu, network } = scenario.world;
  const hasCpu = readData(scenario.source)["cpu"] !== undefined;
  // Numbers of workers, consumers and the like. They are tried all at once (`together`), and one by one.
  const counts = [
    ...consumerResources(scenario),
    ...optionResources(scenario, "integer", IS_PARALLELISM, (value, factor) => String(value * factor)),
  ];
  const together: Resource = (factor) => [
    ...counts.flatMap((resource) => resource(factor)),
    ...keysFor(scenario, factor),
  ];

  const resources = retryBudget(scenario);
  if (hasCpu) resources.push((factor) => [{ path: "cpu.cores", value: String(cpu.cores * factor) }]);
  for (const key of ["bandwidth", "nodeBandwidth"] as const) {
    const bytesPerSecond = network[key];
    if (bytesPerSecond === undefined) continue;
    resources.push((factor) => [{ path: `network.${key}`, value: `${(8 * bytesPerSecond * factor) / 1e6}Mbps` }]);
  }
  resources.push(
    ...optionResources(scenario, "duration", IS_SERVICE_TIME, (value, factor) =>
      formatTime(Math.round(value / factor)),
    ),
  );
  // More consumers may need more partitions.
  if (counts.length > 1) resources.push(together);
  return [...resources, ...counts];
}

/**
 * More partitions need more keys to fill them, so this multiplies the keys too. It does so only for uniform keys,
 * because a skewed distribution would change with their number.
 */
function keysFor({ world: { options: chosen, workload } }: Scenario, factor: number): ReturnType<Resource> {
  const { count, distribution } = workload.keys;
  const hasUniformKeys = distribution.type === "uniform" && workload.script === undefined;
  if (typeof chosen["partitions"] !== "number" || !hasUniformKeys) return [];
  return [
    { path: "workload.keys", value: `{ count: ${count * factor} }`, label: `workload.keys.count=${count * factor}` },
  ];
}

type Shapes = { readonly [name: string]: Shape };

/** Lists the options with their paths. An architecture has them under the names of its services and models. */
function optionsOf({ protocol, world }: Scenario) {
  const entriesOf = (prefix: string, shapes: Shapes, values: any) =>
    Object.entries(shapes).map(([option, shape]) => ({
      path: `${prefix}.${option}`,
      option,
      shape,
      value: values[option],
    }));

  const shapes = (protocol.options ?? {}) as Shapes;
  if (architectureOf(protocol) === undefined) return entriesOf("options", shapes, world.options);
  return Object.entries(shapes).flatMap(([name, shape]) =>
    shape.type === "fields" ? entriesOf(`options.${name}`, shape.fields, world.options[name]) : [],
  );
}

/** For the services of an architecture that retry without a budget: a budget of 80% divided by the factor. */
function retryBudget({ protocol, world }: Scenario): Resource[] {
  const services = architectureOf(protocol)?.layout.boxes.filter(({ kind }) => kind === "service") ?? [];
  const unlimited = services.filter(({ name }) => {
    const { attempts, budget } = world.options[name] as { attempts: number; budget?: number };
    return attempts > 1 && budget === undefined;
  });
  if (unlimited.length === 0) return [];
  return [(factor) => unlimited.map(({ name }) => ({ path: `options.${name}.budget`, value: `${80 / factor}%` }))];
}

/**
 * A resource for each non-zero option of this type and name. `scaled` is applied to a number, or to both ends of a
 * range.
 */
function optionResources(
  scenario: Scenario,
  type: "integer" | "duration",
  name: RegExp,
  scaled: (value: number, factor: number) => string,
): Resource[] {
  return optionsOf(scenario).flatMap(({ path, option, shape, value }): Resource[] => {
    if (!shape.type.startsWith(type) || !name.test(option)) return [];
    // Skip names such as `maxInFlightPerConnection`: a limit per connection is not a number of connections.
    if (/Per[A-Z]/.test(option)) return [];

    const bounds = [...new Set([value ?? 0].flat() as number[])];
    if (bounds.every((end) => end === 0)) return [];
    return [(factor) => [{ path, value: bounds.map((end) => scaled(end, factor)).join("..") }]];
  });
}

/**
 * A resource for each kind of client that only consumes. Such a kind invokes none of the workload's operations, so
 * more of its clients add no load.
 */
function consumerResources({ protocol, world: { workload } }: Scenario): Resource[] {
  const counts: { [kind: string]: number } = {};
  for (const [kind, { final }] of Object.entries(kindsOf(protocol))) {
    if (final === true) continue;
    const initial = (workload.members ?? []).filter(({ name, joins }) => !joins && kindOf(protocol, name) === kind);
    counts[kind] = initial.length;
  }

  return Object.entries(counts)
    .filter(([kind, count]) => count > 0 && kindsOf(protocol)[kind]?.operations.length === 0)
    .map(([kind, count]) => (factor) => [
      {
        path: "workload.clients",
        value: JSON.stringify({ ...counts, [kind]: count * factor }),
        label: `workload.clients.${kind}=${count * factor}`,
      },
    ]);
}
