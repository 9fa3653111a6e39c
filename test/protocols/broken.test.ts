// @module-tag extended
/**
 * A broken system must look broken. Every bundled protocol is broken in crude ways and held to generous expectations about
 * liveness, latency and lag, none of which may pass. Any other limit may pass only with a verdict that names the harm.
 * Protocols and metrics come from their registries.
 */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { ms, seconds } from "../../sim/kernel/time.ts";
import { declaredInfos, metrics, metricsFor, partInfos } from "../../sim/metrics/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { isProgram } from "../../sim/runtime/program.ts";
import type { RunResult } from "../../sim/result/result.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import type { Expectation, Scenario } from "../../sim/scenario/scenario.ts";
import { outsiders } from "../../sim/world/endpoints.ts";
import { isNightly, slow } from "../cases.ts";
import { bundledContext } from "../scenario/bundled.ts";
import { testedProtocols } from "../registry.ts";

/** A bounded counter starts at zero, and rightly refuses decrements unless increments keep it stocked. */
const WORKLOADS: Readonly<Record<string, object>> = {
  "work-queue": { operations: { enqueue: 1, dequeue: 3 } },
  "crdt-bounded-counter": { keys: { count: 1 }, operations: { read: 1, increment: 3, decrement: 1 } },
};

/** The system breaks halfway and stays broken. Client programs need longer, to form a group and commit offsets. */
function scenarioOf(protocol: string, changes: object = {}, fault?: object): Scenario {
  const half = isProgram(protocols[protocol]!.client) ? 14 : 4;
  const faults = fault === undefined ? [] : [{ at: `${half}s`, ...fault }];
  const workload = { rate: "5/s", ...WORKLOADS[protocol], ...changes };
  const file = { version: 1, protocol, duration: `${2 * half + 2}s`, workload, faults };
  return parseScenario(JSON.stringify(file), bundledContext);
}

const atMost = (metric: string, value: number): Expectation => ({
  type: "metric",
  metric,
  comparison: "<=",
  value,
  text: `<= ${value}`,
});
const progress: Expectation = { type: "progress", within: seconds(3), holds: true };
const availability: Expectation = { ...atMost("availability", 0.9), comparison: ">=" } as Expectation;

/** The figures of every metric that declares a delay or a harmful level. A failure detector's delay is neither. */
function delaysOf({ metrics: declared = {} }: AnyProtocol): string[] {
  const delays = Object.entries(declared).filter(
    ([, { unit, harm, detects }]) => detects === undefined && (harm === "values" || (unit === "duration" && !harm)),
  );
  return Object.keys(declaredInfos(Object.fromEntries(delays))).filter((name) => /\.(p\d+|max|last)$/.test(name));
}

/** Limits that a healthy run meets with ease. */
function ofService(protocol: AnyProtocol): Expectation[] {
  const builtIn = Object.entries(metrics).flatMap(([name, { kind, needsLoad }]) =>
    kind === "latency" || kind === "outage" || needsLoad === true || name === "recovery.time" ? [name] : [],
  );
  const limits = [...builtIn, ...delaysOf(protocol)].map((name) => atMost(name, seconds(3)));
  return [progress, availability, ...limits];
}

const ofLeaders = ({ parts }: AnyProtocol): Expectation[] =>
  Object.keys({ ...metrics, ...partInfos(parts) })
    .filter((name) => /election\.time(\.max|\.p99)?$/.test(name))
    .map((name) => atMost(name, seconds(3)));

const ofDelivery = ({ promises = {} }: AnyProtocol): Expectation[] =>
  "delivered" in promises ? [{ type: "consistency", level: "delivered", holds: true }] : [];

const resultWith = (scenario: Scenario, expected: readonly Expectation[]): RunResult =>
  run({ ...scenario, expect: expected, promised: undefined }).result;

/**
 * Each expectation that passes, with its reason, and each limit that passes without a qualification. Fewer limits cover
 * less harm, so one more run, with only the limits that passed, decides for each of them.
 */
function passing(scenario: Scenario, expected: readonly Expectation[], limits?: readonly Expectation[]): string[] {
  const { expectations } = resultWith(scenario, [...(limits ?? []), ...expected]);
  const passed = expectations
    .slice(limits?.length)
    .filter(({ verdict }) => verdict === "pass")
    .map(({ name, detail }) => `${name}: ${detail}`);
  if (limits === undefined) return passed;
  const met = limits.filter((_, at) => expectations[at]?.verdict === "pass");
  const { verdict, unchecked, expectations: judged } = resultWith(scenario, met);
  const unqualified = verdict === "pass" && unchecked === undefined ? judged : [];
  return [...passed, ...unqualified.map(({ name }) => `${name}: no qualification`)];
}

/** For every metric that the healthy run measures, the tightest limits that it meets and that demand no harm. */
function limitsOf(healthy: Scenario, { metrics: measured }: RunResult): Expectation[] {
  return Object.entries(metricsFor(healthy.protocol)).flatMap(([name, { isHarmful, isWelcome }]) => {
    const value = measured[name] ?? measured[`${name}Ns`] ?? null;
    if (value === null) return [];
    const atLeast = { ...atMost(name, value), comparison: ">=" } as Expectation;
    return [...(isWelcome ? [] : [atMost(name, value)]), ...(isHarmful ? [] : [atLeast])];
  });
}

const ofBadEvents = (protocol: AnyProtocol): Expectation[] =>
  Object.entries(metricsFor(protocol)).flatMap(([name, { kind, isHarmful }]) =>
    isHarmful && (kind === "events" || kind === "endings") ? [atMost(name, 1000)] : [],
  );

function clientsOf({ world }: Scenario): string[] {
  return outsiders(world).slice(0, world.workload.clients);
}

/** The clients that perform none of the workload's operations, and the nodes that are shown as consumers or workers. */
function consumersOf(scenario: Scenario): string[] {
  const { client, drawn } = scenario.protocol;
  const kinds = Object.entries((client && "kinds" in client && client.kinds) || {});
  const passive = kinds.filter(([, { operations, final }]) => operations.length === 0 && !final).map(([kind]) => kind);
  const roles = (drawn?.roles ?? {}) as { readonly last?: string };
  return [
    ...clientsOf(scenario).filter((name) => passive.some((kind) => name.startsWith(`${kind}-`))),
    ...(/consumer|worker/.test(roles.last ?? "") ? scenario.world.nodes.slice(-1) : []),
  ];
}

describe.each(testedProtocols)("%s", (name) => {
  const protocol = protocols[name]!;
  const healthy = scenarioOf(name);
  let known: RunResult | undefined;
  const healthyResult = (): RunResult => (known ??= run(healthy).result);
  const hasClients = healthy.world.workload.clients > 0;
  const checksLimits = isNightly || protocol.metrics !== undefined;
  const tightLimits = () => (checksLimits ? limitsOf(healthy, healthyResult()) : undefined);
  const all = [...ofService(protocol), ...ofDelivery(protocol)];

  // `delivered` may hold here, because consumers may have received every message that was acknowledged.
  test("with all nodes down, nothing about service or leaders passes", slow, () => {
    const expectations = [...ofService(protocol), ...ofLeaders(protocol)];
    expect(passing(scenarioOf(name, {}, { crash: "all" }), expectations, tightLimits())).toEqual([]);
  });

  test.runIf(hasClients)("with the clients cut off, nothing about service passes", () => {
    const isolated = scenarioOf(name, {}, { isolate: clientsOf(healthy) });
    expect(passing(isolated, ofService(protocol), isNightly ? tightLimits() : undefined)).toEqual([]);
  });

  test("without clients, nothing about service or delivery passes", slow, () => {
    const idle = scenarioOf(name, { rate: undefined, clients: 0 });
    const counts = hasClients ? ofBadEvents(protocol) : [];
    expect(passing(idle, [...all, ...counts], hasClients ? tightLimits() : undefined)).toEqual([]);
  });

  test.runIf(isProgram(protocol.client))("with every client program down, nothing about service passes", () => {
    expect(passing(scenarioOf(name, {}, { crash: clientsOf(healthy) }), ofService(protocol))).toEqual([]);
  });

  test.runIf(consumersOf(healthy).length > 0)("with all consumers down, no lag stays at its healthy level", () => {
    const { metrics: usual } = healthyResult();
    const lags = delaysOf(protocol).filter((metric) => /lag|age|undelivered|unowned/i.test(metric));
    const limits = lags
      .filter((metric) => /\.(max|last)$/.test(metric))
      .map((metric) => {
        const max = metric.replace(/\w+$/, "max");
        return atMost(metric, usual[max] ?? usual[`${max}Ns`] ?? ms(1));
      });
    const broken = scenarioOf(name, {}, { crash: consumersOf(healthy) });
    const isClientsWork = consumersOf(healthy).some((one) => clientsOf(healthy).includes(one));
    const others = isClientsWork ? [progress] : [];
    const expectations = [...limits, ...ofBadEvents(protocol), ...ofDelivery(protocol), ...others];
    expect(passing(broken, expectations, tightLimits())).toEqual([]);
  });

  // Otherwise a check that is always unknown would pass the tests above.
  test.runIf(hasClients && checksLimits)("when healthy, everything that is measured passes", () => {
    const limits = [...ofService(protocol), ...ofLeaders(protocol), ...ofBadEvents(protocol)].map((one) =>
      one.type === "metric" && one.comparison === "<=" ? atMost(one.metric, seconds(60)) : one,
    );
    const result = resultWith(healthy, limits);
    const absent = Object.keys(protocol.work ?? {}).filter((one) => !result.work?.some(({ name }) => name === one));
    const applies = (metric: string): boolean => !absent.includes(metricsFor(protocol)[metric]?.work ?? "");
    const short = result.expectations.filter(
      ({ name, verdict, detail }) => verdict !== "pass" && applies(name) && !detail.startsWith("Not measured"),
    );
    expect(short.map((one) => `${one.name}: ${one.detail}`)).toEqual([]);
    expect(healthyResult().unchecked).toBeUndefined();
  });
});
