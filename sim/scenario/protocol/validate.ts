/**
 * Calls the `validate` hooks of a protocol and its parts, and reports their problems at the right place in the
 * scenario. A hook sees the final options: with the defaults of presets, and after the protocol's `withRegions`.
 *
 * A *part* is a protocol nested in another, with its options under its name. `reader.at(path)` is defined if the
 * user wrote that key.
 */
import { isMap } from "yaml";
import { us } from "../../kernel/time.ts";
import type { AnyProtocol, Cluster, ClusterNode, OptionProblem, Setup, Shape } from "../../protocol.ts";
import { admitsNewcomer, declaredName, optionsOfPart, placePart } from "../../protocol/parts/instances.ts";
import { regionOf } from "../../kernel/region.ts";
import { errorMessage } from "../../text/errors.ts";
import { regionsConfig } from "../regions/config.ts";
import type { WorldConfig } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import { optionsShape } from "../format/index.ts";
import { quote } from "../values/quantities.ts";
import type { Reader } from "../reading/reader.ts";
import type { FileShape } from "../reading/shape.ts";
import { found } from "../reading/spot.ts";

type Options = { readonly [name: string]: unknown };

/**
 * Fills in the defaults that depend on other options, also in parts. A choice option may declare `presets`: for
 * each of its values, a function that gives defaults for other options. What the user wrote always wins.
 */
export function withPresets(protocol: AnyProtocol, written: Options, reader: Reader, path = "options"): Options {
  const isSet = (option: string): boolean => reader.at(`${path}.${option}`) !== undefined;
  const partOptions = Object.entries(protocol.parts ?? {}).flatMap(([part, partProtocol]) =>
    written[part] === undefined
      ? []
      : [[part, withPresets(partProtocol, written[part] as Options, reader, `${path}.${part}`)]],
  );
  const given: Options = { ...written, ...Object.fromEntries(partOptions) };

  const defaults = Object.entries<Shape>(protocol.options ?? {}).flatMap(([name, shape]) =>
    shape.type === "choice" ? Object.entries(shape.presets?.[String(given[name])]?.(given, isSet) ?? {}) : [],
  );
  return { ...given, ...Object.fromEntries(defaults.filter(([option]) => !isSet(option))) };
}

/**
 * The options after the protocol's `withRegions` hook has adapted them to these regions. If the hook throws, or
 * returns something else, it is probably an unrelated function with that name. It is then ignored with a warning.
 */
export function optionsIn(
  regions: readonly string[] | undefined,
  protocol: AnyProtocol,
  options: Options,
  warnings: string[] = [],
): Options {
  if (regions === undefined || typeof protocol.withRegions !== "function") return options;

  const names = Object.keys(protocol.options ?? {});
  try {
    const result = protocol.withRegions(options, regions) ?? options;
    const isRecord = typeof result === "object" && !Array.isArray(result);
    const isOptions = isRecord && (names.length === 0 || names.some((name) => name in result));
    if (isOptions) return result;
    warnings.push("the protocol's `withRegions` is ignored, because it did not return the options");
  } catch (error) {
    warnings.push(`the protocol's \`withRegions\` is ignored, because it threw ${String(error)}`);
  }
  return options;
}

/** Records errors as diagnostics and warnings in `reader.warnings`. */
export function checkOptions(file: ScenarioFile, protocol: AnyProtocol, reader: Reader, isBundled: boolean): void {
  // A hook may rely on its options' types, so it is not called while any of them failed to parse.
  if (file.nodes === undefined || !isComplete(file.options)) return;
  const { mutant: _mutant, ...options } = file.options ?? {};
  // Only a bundled protocol is checked for tiny durations. A custom one may use them for something other than a
  // timer.
  if (isBundled && reportNanoseconds(optionsShape(protocol), options, "options", reader)) return;

  const { workload, clientNames: clients = [] } = file;
  const keyCount = workload?.script === undefined && workload?.clients !== 0 ? workload?.keys?.count : undefined;
  const setup = { isSet: (option: string) => reader.at(`options.${option}`) !== undefined, keys: keyCount, clients };
  const regions = regionsConfig(file, reader)?.names;
  const finalOptions = optionsIn(regions, protocol, withPresets(protocol, options, reader), reader.warnings);
  const problems = optionProblems(protocol, finalOptions, clusterOf(file, reader, regions), setup);

  for (const { option, severity, message, hint, since } of problems) {
    const spot = reader.spotOf(...enclosingPaths(option), "nodes", "roles", "options", "protocol");
    if (severity === "warning") reader.warnings.push(hint === undefined ? message : `${message}; ${hint}`);
    else if (since === undefined) reader.report(spot, message, hint);
    else reader.reportSince(since, spot, message, hint);
  }
}

/**
 * Rejects durations between 0 and a microsecond, which the runtime refuses as timers. Options that can be negative, or
 * whose default or minimum is that small, are meant to take nanoseconds. Returns whether it found any.
 */
function reportNanoseconds(shape: FileShape, value: unknown, path: string, reader: Reader): boolean {
  if (value === undefined || reader.at(path) === undefined) return false;
  if (shape.type === "either") {
    return reportNanoseconds(isMap(reader.at(path)?.node) ? shape.map : shape.scalar, value, path, reader);
  }
  if (shape.type === "fields" || shape.type === "map") {
    const shapeOf = (key: string): FileShape =>
      (shape.type === "map" ? shape.values : shape.fields[key]) ?? { type: "anything" };
    // Not `some`, which would stop at the first error.
    const reported = Object.entries(value as object).filter(([key, item]) =>
      reportNanoseconds(shapeOf(key), item, `${path}.${key}`, reader),
    );
    return reported.length > 0;
  }

  if (shape.type !== "duration" && shape.type !== "durationRange") return false;
  const isTiny = (time: unknown): boolean => {
    const longest = Math.max(...([time ?? 0].flat() as number[]));
    return longest > 0 && longest < us(1);
  };
  if (!isTiny(value)) return false;
  // A minimum of 1 ns only says that the duration is positive, and not that nanoseconds make sense.
  const hasTinyMinimum = isTiny(shape.min) && shape.min !== 1;
  const takesNanoseconds = shape.signed === true || isTiny(shape.default) || hasTinyMinimum;
  if (takesNanoseconds) return false;

  const allowed = (shape.min ?? 0) > 0 ? "at least 1us" : "0 or at least 1us";
  const message = `${quote(path.slice("options.".length))} must be ${allowed}, found ${found(reader.spotOf(path))}`;
  reader.report(reader.spotOf(path), message, "check the unit: ns is nanoseconds, ms is milliseconds");
  return true;
}

/** Whether `validate` accepts a configuration that was changed after parsing. */
export function hasValidOptions(protocol: AnyProtocol, world: WorldConfig): boolean {
  const cluster = clusterOf(
    { nodes: world.nodes, roleOf: world.roles, newcomers: world.newcomers, twins: world.twins },
    world,
    world.network.regions?.names,
  );
  const clients = (world.workload.members ?? []).map(({ name }) => name);
  const setup = { isSet: () => false, keys: world.workload.keys.count, clients };
  return optionProblems(protocol, world.options, cluster, setup).every(({ severity }) => severity !== "error");
}

/**
 * What the hooks of the protocol and of its parts report. A part's options are named by their path:
 * `config.preVote`.
 */
function optionProblems(protocol: AnyProtocol, options: Options, cluster: Cluster, setup: Setup): OptionProblem[] {
  const partProblems = Object.entries(protocol.parts ?? {}).flatMap(([part, partProtocol]) => {
    const pathOf = (option: string): string => `${declaredName(protocol, part)}.${option}`;
    const partSetup: Setup = { ...setup, isSet: (option) => setup.isSet(pathOf(option)) };
    const problems = callHook(
      partProtocol,
      optionsOfPart(protocol, options, part),
      clusterOfPart(protocol, part, cluster),
      partSetup,
    );
    return problems.map((problem) => ({
      ...problem,
      option: pathOf(problem.option),
      message: `in the part \`${part}\`: ${problem.message}`,
    }));
  });
  return [...callHook(protocol, options, cluster, setup), ...partProblems];
}

/** A hook that throws or returns an invalid value yields one error. */
function callHook(protocol: AnyProtocol, options: Options, cluster: Cluster, setup: Setup): readonly OptionProblem[] {
  if (typeof protocol?.validate !== "function") return [];
  const hookError = (what: string): OptionProblem[] => [
    {
      option: "",
      severity: "error",
      message: `\`validate\` of the protocol ${protocol.name} ${what}`,
      hint: 'it must return a list of { option, severity: "error" or "warning", message }',
    },
  ];
  try {
    const problems: unknown = protocol.validate(options, cluster, setup);
    return Array.isArray(problems) && problems.every(isProblem) ? problems : hookError("returned an invalid value");
  } catch (error) {
    return hookError(`threw: ${errorMessage(error)}`);
  }
}

function isProblem(value: unknown): value is OptionProblem {
  const { option, severity, message } = (value ?? {}) as Partial<OptionProblem>;
  return typeof option === "string" && typeof message === "string" && (severity === "error" || severity === "warning");
}

/** Whether a value has no `undefined` at any depth, which is what a parse error leaves. */
function isComplete(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.values(value).every(isComplete);
  return value !== undefined;
}

interface Nodes {
  readonly nodes?: readonly string[] | undefined;
  readonly roleOf?: readonly string[] | undefined;
  readonly newcomers?: number | undefined;
  readonly twins?: readonly string[] | undefined;
}

/**
 * The cluster as a hook sees it. `nodes` lists the initial nodes, then those that join, then the twins (Byzantine
 * copies of nodes). `newcomers` counts the last two groups. The twins are left out.
 */
function clusterOf(
  { nodes = [], roleOf, newcomers = 0, twins = [] }: Nodes,
  { zones }: Pick<WorldConfig, "zones">,
  regions: readonly string[] | undefined,
): Cluster {
  const members = nodes.map((name, index): ClusterNode => {
    const zone = zones[index] || undefined;
    return { name, zone, region: zone && regionOf(zone, regions), role: roleOf?.[index] };
  });

  return {
    nodes: members.slice(0, members.length - newcomers),
    joining: members.slice(members.length - newcomers, members.length - twins.length),
  };
}

/** Without roles, every node runs every part. */
function clusterOfPart(protocol: AnyProtocol, part: string, { nodes, joining }: Cluster): Cluster {
  return {
    nodes: placePart(protocol, part, nodes, ({ role = "" }) => role),
    joining: joining.filter(({ role = "" }) => admitsNewcomer(protocol, part, role)),
  };
}

/** The option's path, and then those of its parents: `options.N.eu` and `options.N` for `N.eu`. */
function enclosingPaths(option: string): string[] {
  const segments = option.split(".");
  return segments.map((_, dropped) => ["options", ...segments.slice(0, segments.length - dropped)].join("."));
}
