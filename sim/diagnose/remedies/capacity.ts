/** More capacity as a remedy for overload: cores, bandwidth, consumers, workers, shorter service times and fewer retries. */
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

/** Options do not declare that they are capacities, so their names decide. */
const IS_PARALLELISM = /partitions|workers|relays|consumers|concurrency|parallel|threads|pool|connections|slots/i;
const IS_SERVICE_TIME = /^work$|(work|process|processing|service|handling|job|task)(time|duration)/i;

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

function resourcesOf(scenario: Scenario): Resource[] {
  const { cpu, network } = scenario.world;
  const hasCpu = readData(scenario.source)["cpu"] !== undefined;
  const counts = [
    ...consumers(scenario),
    ...options(scenario, "integer", IS_PARALLELISM, (value, factor) => String(value * factor)),
  ];
  const together: Resource = (factor) => [
    ...counts.flatMap((resource) => resource(factor)),
    ...keysFor(scenario, factor),
  ];
  const resources: (Resource | false)[] = [
    retryBudget(scenario),
    hasCpu && ((factor) => [{ path: "cpu.cores", value: String(cpu.cores * factor) }]),
    ...(["bandwidth", "nodeBandwidth"] as const).map(
      (key): Resource | false =>
        network[key] !== undefined &&
        ((factor) => [{ path: `network.${key}`, value: `${(8 * network[key]! * factor) / 1e6}Mbps` }]),
    ),
    ...options(scenario, "duration", IS_SERVICE_TIME, (value, factor) => formatTime(Math.round(value / factor))),
    // More consumers may need more partitions.
    counts.length > 1 && together,
    ...counts,
  ];
  return resources.filter((resource) => resource !== false);
}

/** More partitions need more keys to fill them. A skewed distribution would change with the number of keys. */
function keysFor({ world: { options: chosen, workload } }: Scenario, factor: number): ReturnType<Resource> {
  const { count, distribution } = workload.keys;
  if (typeof chosen["partitions"] !== "number" || distribution.type !== "uniform" || workload.script !== undefined)
    return [];
  return [
    { path: "workload.keys", value: `{ count: ${count * factor} }`, label: `workload.keys.count=${count * factor}` },
  ];
}

type Shapes = { readonly [name: string]: Shape };

/** An architecture has its options under the names of its services and models. */
function optionsOf({ protocol, world }: Scenario) {
  const listed = (prefix: string, shapes: Shapes, values: any) =>
    Object.entries(shapes).map(([option, shape]) => ({
      path: `${prefix}.${option}`,
      option,
      shape,
      value: values[option],
    }));
  const shapes = (protocol.options ?? {}) as Shapes;
  if (architectureOf(protocol) === undefined) return listed("options", shapes, world.options);
  return Object.entries(shapes).flatMap(([name, shape]) =>
    shape.type === "fields" ? listed(`options.${name}`, shape.fields, world.options[name]) : [],
  );
}

/** For the services of an architecture that retry without a limit: a budget of 80% divided by the factor. */
function retryBudget({ protocol, world }: Scenario): Resource | false {
  const services = architectureOf(protocol)?.layout.boxes.filter(({ kind }) => kind === "service") ?? [];
  const unlimited = services.filter(({ name }) => {
    const { attempts, budget } = world.options[name] as { attempts: number; budget?: number };
    return attempts > 1 && budget === undefined;
  });
  return (
    unlimited.length > 0 &&
    ((factor) => unlimited.map(({ name }) => ({ path: `options.${name}.budget`, value: `${80 / factor}%` })))
  );
}

/** `scaled` is applied to a number, or to both ends of a range. */
function options(
  scenario: Scenario,
  type: "integer" | "duration",
  name: RegExp,
  scaled: (value: number, factor: number) => string,
): Resource[] {
  return optionsOf(scenario).flatMap(({ path, option, shape, value }): Resource[] => {
    // A limit on the requests in flight on one connection is not a number of connections.
    if (!shape.type.startsWith(type) || !name.test(option) || /Per[A-Z]/.test(option)) return [];
    const ends = [...new Set([value ?? 0].flat() as number[])];
    if (ends.every((end) => end === 0)) return [];
    return [(factor) => [{ path, value: ends.map((end) => scaled(end, factor)).join("..") }]];
  });
}

/** The kinds of client that invoke none of the workload's operations, and so add no load. */
function consumers({ protocol, world: { workload } }: Scenario): Resource[] {
  const counts: { [kind: string]: number } = {};
  for (const [kind, { final }] of Object.entries(kindsOf(protocol)))
    if (final !== true)
      counts[kind] = (workload.members ?? []).filter(
        ({ name, joins }) => !joins && kindOf(protocol, name) === kind,
      ).length;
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
