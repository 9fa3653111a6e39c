/** Calls the functions of a scenario's `test`, and reports how each call ends. */
import type { TestStage } from "../../../../runtime/process.ts";
import type { ServiceReport, TestError } from "../../service-bridge.ts";
import { framesOf, host } from "../host.ts";
import { extracted } from "../library/format.ts";
import { loadModule } from "../modules.ts";
import { queueIo } from "../scheduling/loop.ts";
import { enterMachine } from "./machine.ts";
import { isFromPackage } from "./places.ts";
import { tally, unreported } from "./tally.ts";
import { onReset } from "../reset.ts";

type TestModule = { readonly [Stage in TestStage]?: (argument: unknown) => unknown } & {
  readonly default?: TestModule;
};

const STAGES = ["setup", "client", "check"] as const;
let functions: TestModule = {};
onReset(() => (functions = {}));

const report = (what: ServiceReport): void => host.report(JSON.stringify(what));

const stagesOf = (module: TestModule | undefined): TestStage[] =>
  STAGES.filter((stage) => typeof module?.[stage] === "function");

export async function loadTest(load: () => unknown): Promise<void> {
  // A library that emits an error on an idle connection must not end the other clients' calls.
  const process = loadModule("process") as NodeJS.Process;
  process.on("uncaughtException", (error) => report({ type: "uncaught", error: describe(error) }));
  try {
    const exports = (await load()) as TestModule | undefined;
    const candidates = [exports, exports?.default, exports?.default?.default];
    functions = candidates.find((one) => stagesOf(one).length > 0) ?? exports ?? {};
    const types = Object.entries(functions).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, typeof value]],
    );
    const inherited = stagesOf(functions).map((stage) => [stage, "function"]);
    report({ type: "loaded", exports: Object.fromEntries([...types, ...inherited]) });
  } catch (error) {
    report({ type: "settled", call: 0, error: describe(error) });
  }
}

export function callTest(call: number, stage: TestStage, machine: string, argumentJson: string): void {
  queueIo(() => {
    enterMachine(machine);
    void (async () => functions[stage]?.(JSON.parse(argumentJson)))().then(
      (result) => report({ type: "settled", call, ...(stage === "check" && outcomeOfCheck(result)) }),
      (error: unknown) => report({ type: "settled", call, error: describe(error) }),
    );
  });
}

/** A boolean result is an assertion. */
function outcomeOfCheck(result: unknown): { readonly error?: TestError } {
  if (typeof result === "boolean") tally.assertions += 1;
  return result === false ? { error: { kind: "assertion", message: "`check` returned false", stack: "" } } : {};
}

/** The error and those that it wraps, the outermost first. */
function chainOf(error: unknown): unknown[] {
  const chain = new Set([error]);
  for (const one of chain) {
    const { cause, errors, error: disposal, suppressed } = Object(one) as { readonly [key: string]: unknown };
    for (const inner of [cause, disposal, suppressed, ...(Array.isArray(errors) ? errors : [])])
      if (typeof inner === "object" && inner !== null) chain.add(inner);
  }
  return [...chain];
}

/** `node:assert`, Chai and Jest's matchers each mark their errors differently. */
function isAssertion(error: unknown): boolean {
  const { name, code, matcherResult } = Object(error) as { name?: unknown; code?: unknown; matcherResult?: unknown };
  return String(name).endsWith("AssertionError") || code === "ERR_ASSERTION" || matcherResult !== undefined;
}

/** No fault makes a name undefined. Other errors of the engine can come from an unexpected response. */
const isBug = (error: unknown): boolean => error instanceof ReferenceError && !isFromPackage(error);

function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return extracted().inspect(error);
  return `${error.name}: ${error.message}${error.cause instanceof Error ? ` (${error.cause.message})` : ""}`;
}

function describe(thrown: unknown): TestError {
  const chain = chainOf(thrown);
  for (const one of chain) unreported.delete(one);
  const [assertion, bug] = [chain.find(isAssertion), chain.find(isBug)];
  const error = assertion ?? bug ?? thrown;
  const kind = assertion !== undefined ? "assertion" : bug !== undefined ? "bug" : "other";
  return { kind, message: messageOf(error), stack: framesOf(error) };
}

export const caughtAssertions = (): TestError[] => [...unreported].filter(isAssertion).map(describe);
