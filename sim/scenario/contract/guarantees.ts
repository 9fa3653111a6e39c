/**
 * Resolves a protocol's guarantees. With assumptions.ts and sufficiency.ts, this is the protocol's *contract*, and no
 * other code reads the declarations (`test/house/contract.test.ts`).
 *
 *     promises: { linearizable: true, converged: { within: "3s" } }
 *
 * `promisesWith(options, setup)` adds or withdraws those that depend on the scenario. The result has the form of a
 * scenario's `expect`. A scenario checks those that it keeps (`protocol/added-guarantees.ts`) and that its run can test
 * (`protocol/judge-promises.ts`). Only after a violation is a guarantee's `unless` called.
 */
import { NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol, Guarantee, Guarantees, GuaranteeSetup, RecordedRun, Shape } from "../../protocol.ts";
import { errorMessage } from "../../text/errors.ts";
import { defaultOf } from "../reading/collections.ts";
import { ScenarioDocument } from "../reading/document.ts";
import { checkExpect, expectations } from "../outcome/expect.ts";
import type { ScenarioFile } from "../file.ts";
import { CONVERGED_WITHIN, expect, PROGRESS_WITHIN } from "../format/expect.ts";
import { formatDuration, parseDuration } from "../values/quantities.ts";
import { checkKnownOperations } from "../workload/known-operations.ts";
import { Reader } from "../reading/reader.ts";
import { readers } from "../reading/readers.ts";
import type { Expectation, Promised, Scenario } from "../scenario.ts";
import { baseChecksOf, bundledProtocols } from "../../protocol/invariants/bundled.ts";
import { plainSetup, setupOf, underRandomFaults } from "./setup.ts";
import { inputError } from "../reading/diagnostics.ts";
import { isRecord } from "../../data/is-record.ts";
import { upperBoundOf } from "./assumptions.ts";
import { misspeltFeature, unknownGuaranteeField } from "./names.ts";

type Options = { readonly [name: string]: unknown };
/** Checks in the form of a scenario's `expect`. */
type Checks = { readonly [name: string]: unknown };
type Declarations = Pick<AnyProtocol, "promises" | "promisesWith">;
type Loaded = Pick<Scenario, "protocol" | "world">;

/** Calls one of the protocol's declarations, which is the user's code. */
export function callDeclaration<Answer>({ name }: AnyProtocol, field: string, call: () => Answer, advice = ""): Answer {
  try {
    return call();
  } catch (error) {
    const message = errorMessage(error);
    throw inputError(`the protocol ${name}`, `\`${field}\` threw: ${message}`, advice || undefined);
  }
}

export const declaresGuarantees = ({ promises, promisesWith }: AnyProtocol): boolean =>
  (promises ?? promisesWith) !== undefined;

/** The guarantees in `promises`. They describe the design, although some options may withdraw them. */
export const usualPromises = ({ promises = {} }: Pick<AnyProtocol, "promises">): Checks =>
  Object.fromEntries(
    Object.entries(promises).flatMap(([name, value]) => (value ? [[name, checkOf(value, 1, name)]] : [])),
  );

/** The guarantees of a loaded scenario. */
export const promisesIn = ({ protocol, world }: Loaded): Checks =>
  promisesUnder(protocol, world.options, setupOf(world));

/** Those that it would have with the declarations of a protocol that its own extends. */
export function promisesOfAncestor({ protocol, world }: Loaded, ancestor: Declarations): Checks {
  const { promises = {}, promisesWith = () => ({}) } = ancestor;
  return promisesIn({ protocol: { ...protocol, promises, promisesWith }, world });
}

/** Those that also hold whichever random faults are added. */
export const promisesUnderRandomFaults = ({ protocol, world }: Loaded): Checks =>
  promisesUnder(protocol, world.options, underRandomFaults(setupOf(world)));

/** The names of those that added faults may withdraw or excuse. */
export function conditionalPromises(scenario: Loaded): string[] {
  const { protocol, world } = scenario;
  const remaining = promisesUnderRandomFaults(scenario);
  const withdrawn = Object.keys(promisesIn(scenario)).filter((name) => !(name in remaining));
  return [...withdrawn, ...excusableUnder(protocol, world.options, underRandomFaults(setupOf(world)))];
}

/**
 * The guarantees under these options. A deadline is declared for the default options, and scales with them: an election
 * timeout that is ten times longer allows ten times as long to recover.
 */
export function promisesUnder(protocol: AnyProtocol, options: Options = {}, setup = plainSetup()): Checks {
  const slowness = slownessOf(protocol, options).factor;

  const checks: [name: string, value: unknown][] = [];
  for (const [name, value] of Object.entries(declaredUnder(protocol, options, setup))) {
    if (!value) continue;
    const factor = Math.max(slowness, inheritedSlowness(protocol, name, options, setup));
    checks.push([name, checkOf(value, factor, name)]);
  }
  return Object.fromEntries(checks);
}

function declaredUnder(protocol: AnyProtocol, options: Options, setup: GuaranteeSetup): Guarantees {
  return { ...protocol.promises, ...dependentPromises(protocol, options, setup) };
}

function dependentPromises(protocol: AnyProtocol, options: Options, setup: GuaranteeSetup): Guarantees | undefined {
  return callDeclaration(protocol, "promisesWith", () =>
    protocol.promisesWith?.(withDefaults(protocol, options), withCheckedFeatures(protocol, setup)),
  );
}

function withCheckedFeatures<Setup extends GuaranteeSetup>(protocol: AnyProtocol, setup: Setup): Setup {
  function uses(feature: string): boolean {
    const problem = misspeltFeature(protocol, feature);
    if (problem !== undefined) throw new RangeError(problem);
    return setup.uses(feature);
  }
  return { ...setup, uses };
}

export function withDefaults(protocol: AnyProtocol, options: Options): Options {
  const defaults = Object.fromEntries(optionShapesOf(protocol).map(([name, shape]) => [name, defaultOf(shape)]));
  return { ...defaults, ...options };
}

/** Every form of a guarantee has these fields, of which a short one has none set. */
const longFormOf = (value: unknown): Guarantee => (isRecord(value) ? value : {});

/** The names of the guarantees that have an `unless`. */
export function excusableUnder(protocol: AnyProtocol, options: Options, setup: GuaranteeSetup): string[] {
  const declared = declaredUnder(protocol, options, setup);
  return Object.keys(declared).filter((name) => longFormOf(declared[name]).unless !== undefined);
}

/** The reason for which a violation of this guarantee is none, if its `unless` has one. */
export function excuseFor(
  protocol: AnyProtocol,
  options: Options,
  setup: GuaranteeSetup,
  name: string,
  record: () => RecordedRun,
): string | undefined {
  const { unless } = longFormOf(declaredUnder(protocol, options, setup)[name]);
  const reason: unknown =
    unless && callDeclaration(protocol, `${name}.unless`, () => unless(withCheckedFeatures(protocol, record())));
  if (!reason || typeof reason === "string") return (reason as string) || undefined;

  const hint = 'It must return a reason or false: unless: (run) => run.uses("skew") && "leases need accurate clocks".';
  throw inputError(`the protocol ${protocol.name}`, `\`${name}.unless\` returned ${String(reason)}`, hint);
}

/** Whether the protocol gives this guarantee with the scenario's options and nodes, but not with its features. */
export function isWithdrawnIn(scenario: Loaded, name: string): boolean {
  const { protocol, world } = scenario;
  if (protocol.promisesWith === undefined || name in promisesIn(scenario)) return false;
  return name in promisesUnder(protocol, world.options, plainSetup(setupOf(world).nodes));
}

/** The deadline of `converged` in nanoseconds, if the protocol computes it for these options and nodes. */
export function computedConvergenceNs(protocol: AnyProtocol, options: Options, nodes: readonly string[]) {
  const { within } = longFormOf(declaredUnder(protocol, options, plainSetup(nodes))["converged"]);
  return typeof within === "number" ? within : undefined;
}

/** False for `converged: true`, whose deadline is only our default. */
export function declaresDeadline({ protocol, world }: Loaded, name: string): boolean {
  return longFormOf(declaredUnder(protocol, world.options ?? {}, setupOf(world))[name]).within !== undefined;
}

/** The longest delay with which a liveness guarantee meets its deadline. Infinity unless the protocol declares one. */
export function maxDelayNs({ protocol, world }: Loaded, name: string): number {
  const { maxDelay = Infinity } = longFormOf(declaredUnder(protocol, world.options ?? {}, setupOf(world))[name]);
  if (typeof maxDelay === "number" && maxDelay > 0) return maxDelay;

  const hint = "It must be a positive number of nanoseconds, such as ms(200).";
  throw inputError(`the protocol ${protocol.name}`, `\`${name}.maxDelay\` is ${JSON.stringify(maxDelay)}`, hint);
}

/** Reads guarantees like a scenario's `expect`. Errors are collected in the reader. */
export function readPromises(protocol: AnyProtocol, promises: Checks): { file: ScenarioFile; reader: Reader } {
  const document = new ScenarioDocument(JSON.stringify({ expect: promises }), protocol.name);
  const reader = new Reader(document, readers);
  const file = reader.read({ type: "fields", fields: { expect: expect(protocol) } }, reader.root()) as ScenarioFile;
  return { file, reader };
}

/** The checks that a protocol's guarantees stand for, whether or not a run can test them. */
export function guaranteedChecks(protocol: AnyProtocol, promises: Checks): Expectation[] {
  const { file, reader } = readPromises(protocol, promises);
  return expectations(file, reader);
}

export const guaranteedChecksIn = (scenario: Loaded): Expectation[] =>
  guaranteedChecks(scenario.protocol, promisesIn(scenario));

/** The guarantees as expectations. `without` says why the file cannot test one. */
export function promisesFor(file: ScenarioFile, scenario: Loaded): Promised[] {
  const { protocol } = scenario;
  if (!declaresGuarantees(protocol)) return [];
  const promises = promisesIn(scenario);
  const { file: declared, reader } = readPromises(protocol, promises);
  const [error] = reader.diagnostics;
  if (error !== undefined) {
    const problem = unknownGuaranteeField(promises) ?? error.message;
    throw inputError(`the protocol ${protocol.name}`, `in \`promisesWith\`: ${problem}`, error.hint);
  }

  const promised: Promised[] = [];
  for (const expectation of expectations(declared, reader)) {
    if (expectation.type === "invariants") continue;

    // Validate the file as if it expected this guarantee. An error means that it cannot test it.
    const name = nameOf(expectation);
    const expecting = { ...file, expect: { [name]: declared.expect?.[name] } };
    checkExpect(expecting, protocol, reader);
    checkKnownOperations(expecting, protocol, reader);
    const [obstacle] = reader.diagnostics.splice(0);

    promised.push({ expectation, ...(obstacle !== undefined && { without: obstacle.message }) });
  }
  return promised;
}

const optionShapesOf = (protocol: AnyProtocol): [name: string, shape: Shape][] =>
  Object.entries((protocol.options ?? {}) as { readonly [name: string]: Shape });

/**
 * A variant is a protocol that spreads a bundled one. A deadline that it inherits was written for that one's defaults.
 */
function inheritedSlowness(protocol: AnyProtocol, name: string, options: Options, setup: GuaranteeSetup): number {
  const origin = baseChecksOf(protocol)?.origin;
  if (origin === undefined || origin.options === protocol.options) return 1;

  if (origin.promises?.[name] !== protocol.promises?.[name]) return 1;
  const hasOwnPromisesWith = origin.promisesWith !== protocol.promisesWith;
  if (hasOwnPromisesWith && dependentPromises(protocol, options, setup)?.[name] !== undefined) return 1;
  return slownessOf(origin, withDefaults(protocol, options)).factor;
}

/** Whether the protocol is bundled, or has the options and the guarantees of the bundled one that it varies. */
export function hasBundledTiming(protocol: AnyProtocol): boolean {
  const origin = baseChecksOf(protocol)?.origin;
  return origin !== undefined && origin.options === protocol.options && origin.promises === protocol.promises;
}

/** Whether the user wrote this declaration, and no bundled protocol has it. */
export const isOwnDeclaration = (protocol: AnyProtocol, field: keyof AnyProtocol): boolean =>
  protocol[field] !== undefined &&
  ![...bundledProtocols.values()].some((bundled) => bundled[field] === protocol[field]);

/** A variant counts, because its changes may break what it inherits. */
export const isOwnProtocol = ({ protocolName, protocol }: Scenario): boolean =>
  !bundledProtocols.has(protocolName) || isOwnDeclaration(protocol, "promises");

export const hasOwnGuarantees = (protocol: AnyProtocol): boolean =>
  isOwnDeclaration(protocol, "promises") || isOwnDeclaration(protocol, "promisesWith");

/** The largest factor by which an option raises one of the protocol's delays above its default. It is at least 1. */
export function slownessOf(protocol: AnyProtocol, options: Options): { factor: number; option?: string } {
  const shapes = optionShapesOf(protocol);
  const factors = shapes.map(([name, shape]) => {
    if (!isDelay(shape)) return 1;
    const defaultNs = upperBoundOf(shape.default);
    return defaultNs > 0 ? upperBoundOf(options[name]) / defaultNs : 1;
  });

  const factor = Math.max(1, ...factors);
  if (factor > 1) {
    const [option] = shapes[factors.indexOf(factor)]!;
    return { factor, option };
  }
  return { factor };
}

/** The protocol's longest delay under these options, in nanoseconds. */
export function longestTime(protocol: AnyProtocol, options: Options = {}): number {
  let longestNs = 0;
  for (const [name, shape] of optionShapesOf(protocol)) {
    if (isDelay(shape)) longestNs = Math.max(longestNs, upperBoundOf(options[name] ?? shape.default));
  }
  return longestNs;
}

/** A time that the protocol waits for. How long it retains something does not slow it down. */
function isDelay(shape: Shape): shape is Extract<Shape, { readonly type: "duration" | "durationRange" }> {
  const isTime = shape.type === "duration" || shape.type === "durationRange";
  const isRetention = "retention" in shape && shape.retention === true;
  return isTime && !isRetention;
}

/** The end of virtual time. A longer deadline could not be read back. */
const LONGEST_DEADLINE_MS = Math.floor(Number.MAX_SAFE_INTEGER / NS_PER_MS);

/** A guarantee as `expect` has it. `factor` multiplies a deadline that was written for the default options. */
function checkOf(value: unknown, factor: number, name: string): unknown {
  // The reader reports any other field.
  const { within, limit, unless: _, maxDelay: _maxDelay, ...others } = longFormOf(value);
  if (limit !== undefined) return limit;

  const hasDeadline = name === "converged" || name === "progress";
  if (hasDeadline && (factor !== 1 || typeof within === "number")) {
    const defaultNs = name === "converged" ? CONVERGED_WITHIN : PROGRESS_WITHIN;
    const declaredNs = typeof within === "string" ? parseDuration(within) : defaultNs;
    const withinNs = typeof within === "number" ? within : declaredNs * factor;
    const withinMs = Math.min(Math.ceil(withinNs / NS_PER_MS), LONGEST_DEADLINE_MS);
    return { ...others, within: formatDuration(withinMs * NS_PER_MS) };
  }

  if (!isRecord(value)) return value;
  const fields = { ...others, ...(within !== undefined && { within }) };
  return Object.keys(fields).length === 0 ? true : fields;
}

/** An expectation's key in `expect`. */
export function nameOf(expectation: Exclude<Expectation, { readonly type: "invariants" }>): string {
  if (expectation.type === "consistency") return expectation.level;
  if (expectation.type === "metric") return expectation.metric;
  return expectation.type;
}
