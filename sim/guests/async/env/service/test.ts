/**
 * Runs a scenario's `test` module. The host numbers each call of one of its functions (`setup`, `client`, `check`, an
 * operation, an action), and gets a "settled" report with that number when the call ends. A failure to load the module
 * is reported as call 0.
 */
import type { ServiceReport, TestError, TestFunction, TestOutcome } from "../../service-bridge.ts";
import { framesOf, host } from "../host.ts";
import { extracted } from "../library/format.ts";
import { loadModule } from "../modules.ts";
import { queueIo, steadyNs } from "../scheduling/loop.ts";
import { exchange } from "./exchange.ts";
import { enterCall } from "./machine.ts";
import { beginTask } from "./origins.ts";
import { ignoredStatusOf, watchCall } from "./oversights.ts";
import { isFromPackage } from "./places.ts";
import { tally, unreported } from "./tally.ts";
import { onReset, perBoot } from "../reset.ts";

type Callable = (argument: unknown) => unknown;
type TestModule = { readonly [Name in TestFunction]?: Callable } & {
  readonly default?: TestModule;
  readonly operations?: { readonly [f: string]: Callable };
  readonly actions?: { readonly [name: string]: Callable };
  readonly model?: unknown;
};

const STAGES = ["setup", "client", "check"] as const;
const KNOWN_EXPORTS = [...STAGES, "leader", "operations"] as const;
/** How many client calls each machine of the test has made. A call's task is named `MACHINE#COUNT`. */
const callCounts = perBoot(new Map<string, number>());
let functions: TestModule = {};
onReset(() => (functions = {}));

const report = (what: ServiceReport): void => host.report(JSON.stringify(what));

const knownExportsIn = (module: TestModule | undefined): string[] =>
  KNOWN_EXPORTS.filter((name) => module?.[name] !== undefined);
const hasStage = (module: TestModule | undefined): boolean =>
  STAGES.some((name) => typeof module?.[name] === "function");

/** The names of the functions in `operations` or `actions`. */
function functionsIn(table: TestModule["operations"]): string[] {
  if (Array.isArray(table)) return [];
  return Object.keys(table ?? {}).filter((name) => typeof table?.[name] === "function");
}

/** Loads the module, and reports what it exports. */
export async function loadTest(load: () => unknown): Promise<void> {
  // A library that emits an error on an idle connection must not end the other clients' calls.
  const process = loadModule("process") as NodeJS.Process;
  process.on("uncaughtException", (error) => report({ type: "uncaught", error: describe(error) }));

  try {
    const exports = (await load()) as TestModule | undefined;
    // Depending on its module format, the functions may be under one or two levels of `default`.
    const candidates = [exports, exports?.default, exports?.default?.default];
    functions =
      candidates.find(hasStage) ??
      candidates.find((candidate) => knownExportsIn(candidate).length > 0) ??
      exports ??
      {};

    const { operations, model } = functions;
    // The keys do not include inherited functions, such as the methods of a class.
    const names = [...Object.keys(functions), ...knownExportsIn(functions)];
    const types = names.map((name) => [name, typeof Reflect.get(functions, name)]);
    report({
      type: "loaded",
      exports: Object.fromEntries(types.filter(([, type]) => type !== "undefined")),
      operations: functionsIn(operations),
      actions: functionsIn(functions.actions),
      ...(operations !== undefined && typeof model === "string" && { model }),
    });
  } catch (error) {
    report({ type: "settled", call: 0, error: describe(error) });
  }
}

/** Starts call number `call` on one of the test's machines. Its result is reported when it settles. */
export function callTest(call: number, stage: TestFunction, machine: string, argumentJson: string): void {
  queueIo(() => {
    enterCall(call, machine);
    const isClientCall = stage === "client" || stage === "operation" || stage === "request";
    if (isClientCall) callCounts.set(machine, (callCounts.get(machine) ?? 0) + 1);
    beginTask(isClientCall ? `${machine}#${callCounts.get(machine)}` : stage);

    const watched = watchCall(stage);
    void outcomeOf(stage, JSON.parse(argumentJson))
      .then((outcome) => report({ type: "settled", call, ...outcome, ignoredStatus: ignoredStatusOf(watched) }))
      .catch((error: unknown) => {
        watched.hasThrown = true;
        report({ type: "settled", call, error: describe(error) });
      });
  });
}

async function outcomeOf(stage: TestFunction, argument: any): Promise<TestOutcome> {
  if (stage === "operation") return outcomeOfOperation(argument);
  if (stage === "request") return exchange(argument);
  if (stage === "action") return outcomeOfAction(argument);
  const result = await functions[stage]?.(argument);
  if (stage === "check") return outcomeOfCheck(result);
  return stage === "leader" ? { result: result as never } : { hasReturnedFalse: result === false };
}

async function outcomeOfAction({
  name,
  timeoutMs,
  ...rest
}: {
  name: string;
  timeoutMs: number;
}): Promise<TestOutcome> {
  const result = await functions.actions?.[name]?.({ ...rest, signal: AbortSignal.timeout(timeoutMs) });
  return { hasReturnedFalse: result === false };
}

/** What `fail` returns: the operation definitely failed. An operation returns or throws it. */
class Refusal {
  readonly reason: string;

  constructor(reason: unknown = "failed") {
    this.reason = reason instanceof Error ? reason.message : String(reason);
  }
}

/** Client libraries return different things for these, so the result is ignored. The history records the argument. */
const WITHOUT_RESULT = new Set(["write", "cas"]);

/** Calls one of the test's `operations`. Its `signal` is created on first use, and aborts at the deadline. */
async function outcomeOfOperation({ timeoutMs, ...request }: { f: string; timeoutMs: number }): Promise<TestOutcome> {
  const deadlineMs = steadyNs() / 1e6 + timeoutMs;
  let signal: AbortSignal | undefined;
  const argument = {
    ...request,
    fail: (reason?: unknown) => new Refusal(reason),
    get signal() {
      signal ??= AbortSignal.timeout(Math.max(0, Math.ceil(deadlineMs - steadyNs() / 1e6)));
      return signal;
    },
  };

  try {
    const result = await functions.operations?.[request.f]?.(argument);
    if (result instanceof Refusal) return { refusal: result.reason };
    if (request.f === "cas" && result === false) return { refusal: "mismatch" };
    if (WITHOUT_RESULT.has(request.f)) return {};
    return { result: (result instanceof Set ? [...result] : result) as never };
  } catch (error) {
    if (error instanceof Refusal) return { refusal: error.reason };
    throw error;
  }
}

/** A boolean result is an assertion. */
function outcomeOfCheck(result: unknown): { readonly error?: TestError } {
  if (typeof result === "boolean") tally.assertions += 1;
  return result === false ? { error: { kind: "assertion", message: "`check` returned false", stack: "" } } : {};
}

/** The error and those that it wraps, the outermost first. */
function causeChain(error: unknown): unknown[] {
  const chain = new Set([error]);
  // The loop also visits the errors that it adds. `error` and `suppressed` are the fields of a `SuppressedError`.
  for (const outer of chain) {
    const { cause, errors, error: disposal, suppressed } = Object(outer) as { readonly [key: string]: unknown };
    for (const inner of [cause, disposal, suppressed, ...(Array.isArray(errors) ? errors : [])]) {
      if (typeof inner === "object" && inner !== null) chain.add(inner);
    }
  }
  return [...chain];
}

/** `node:assert`, Chai and Jest's matchers each mark their errors differently. */
function isAssertion(error: unknown): boolean {
  const { name, code, matcherResult } = Object(error) as { name?: unknown; code?: unknown; matcherResult?: unknown };
  return String(name).endsWith("AssertionError") || code === "ERR_ASSERTION" || matcherResult !== undefined;
}

/**
 * Whether it is a bug in the test itself. No injected fault can cause a ReferenceError. A TypeError does not count,
 * because an unexpected response can cause one.
 */
const isBug = (error: unknown): boolean => error instanceof ReferenceError && !isFromPackage(error);

function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return extracted().inspect(error);
  return `${error.name}: ${error.message}${error.cause instanceof Error ? ` (${error.cause.message})` : ""}`;
}

/** Classifies what was thrown. An assertion or a bug anywhere in the chain is reported in place of its wrapper. */
function describe(thrown: unknown): TestError {
  const chain = causeChain(thrown);
  for (const link of chain) unreported.delete(link);

  const assertion = chain.find(isAssertion);
  const bug = chain.find(isBug);
  const error = assertion ?? bug ?? thrown;
  let kind: TestError["kind"] = "other";
  if (assertion !== undefined) kind = "assertion";
  else if (bug !== undefined) kind = "bug";
  return { kind, message: messageOf(error), stack: framesOf(error) };
}

/** The failed assertions that never reached the host, such as those that the test's own `catch` swallowed. */
export const caughtAssertions = (): TestError[] => [...unreported].filter(isAssertion).map(describe);
