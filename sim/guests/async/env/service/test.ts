/** Calls the functions of a scenario's `test`, and reports how each call ends. */
import type { TestStage } from "../../../../runtime/process.ts";
import type { ServiceReport, TestError } from "../../service-bridge.ts";
import { framesOf, host } from "../host.ts";
import { extracted } from "../library/format.ts";
import { loadModule } from "../modules.ts";
import { queueIo } from "../scheduling/loop.ts";
import { enterMachine } from "./machine.ts";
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
    functions = [exports, exports?.default, exports?.default?.default].find((one) => stagesOf(one).length > 0) ?? {};
    report({ type: "loaded", stages: stagesOf(functions) });
  } catch (error) {
    report({ type: "settled", call: 0, error: describe(error) });
  }
}

export function callTest(call: number, stage: TestStage, machine: string, argumentJson: string): void {
  queueIo(() => {
    enterMachine(machine);
    void (async () => functions[stage]?.(JSON.parse(argumentJson)))().then(
      () => report({ type: "settled", call }),
      (error: unknown) => report({ type: "settled", call, error: describe(error) }),
    );
  });
}

/** `node:assert`, Chai and Jest's matchers each mark their errors differently. */
function isAssertion(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isAssertion);
  const { name, code, matcherResult } = Object(error) as { name?: unknown; code?: unknown; matcherResult?: unknown };
  return String(name).endsWith("AssertionError") || code === "ERR_ASSERTION" || matcherResult !== undefined;
}

function describe(error: unknown): TestError {
  if (error instanceof AggregateError && isAssertion(error)) return describe(error.errors.find(isAssertion));
  const { inspect } = extracted();
  const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : "";
  const message = error instanceof Error ? `${error.name}: ${error.message}${cause}` : inspect(error);
  return { message, stack: framesOf(error), isAssertion: isAssertion(error) };
}
