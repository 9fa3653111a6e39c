/**
 * Determines a test's interface before any run: its `operations`, `model`, `leader` and `actions` exports.
 * The module is loaded alone if possible. If its top level needs a service, the source text is searched instead.
 * A plain test may export these names for its own purposes, so heuristics decide whether they are meant for us.
 */
import { UnsupportedError } from "../../guests/common/guest.ts";
import { closest } from "../../scenario/reading/diagnostics.ts";
import type { TestInterface } from "../../scenario/services/config.ts";
import { operationsOfModel } from "../../scenario/services/operations.ts";
import type { Program } from "../../guests/async/guest.ts";
import { runAlone } from "../../guests/async/probe.ts";
import type { ServiceReport } from "../../guests/async/service-bridge.ts";

type Loaded = Extract<ServiceReport, { readonly type: "loaded" }>;

export const TEST_BOOT = { argv: ["/app/test-runner"], env: {}, isTest: true };

interface Exported extends TestInterface {
  readonly hasClient: boolean;
  readonly hasCheck: boolean;
}

/** Two results for each program: for a scenario that does not ask for a cluster, and for one that does. */
const cache = new WeakMap<Program, readonly (TestInterface | undefined)[]>();

/** Undefined if it exports none of `operations`, `leader` and `actions`, or only unrelated things of those names. */
export function testInterfaceOf(program: Program, wantsCluster: boolean): TestInterface | undefined {
  if (!cache.has(program)) {
    const text = program.sources.own.map((source) => source.text).join("\n");
    const mentionsInterface = /\b(operations|leader|actions)\b/.test(text);
    const found = mentionsInterface ? (exportsByLoading(program) ?? exportsByReading(text)) : undefined;
    const interfaceFor = (forCluster: boolean) =>
      found && withActions(intendedInterface(found, text, forCluster), found, text);
    cache.set(program, [interfaceFor(false), interfaceFor(true)]);
  }
  return cache.get(program)?.[Number(wantsCluster)];
}

/**
 * The exports that are meant as an interface. `wantsCluster`: the scenario asks for a cluster.
 *
 * - `operations` is ignored if the test exports `client`. If the test exports `check`, it counts only with a further
 *   sign: the scenario asks for a cluster, the test exports a `model`, or an operation has a standard name such as
 *   `read`.
 * - Without `operations`, `leader` is ignored if the test calls it itself and the scenario asks for no cluster.
 */
function intendedInterface(found: Exported, text: string, wantsCluster: boolean): TestInterface | undefined {
  const { operations, model, hasLeader, hasClient, hasCheck } = found;
  const isCommonOperation = (f: string): boolean => ["kv", "list-append"].flatMap(operationsOfModel).includes(f);
  const matchesModel = model !== undefined || operations?.some(isCommonOperation);
  const drivesOperations = !hasClient && (wantsCluster || !hasCheck || matchesModel);
  if (operations !== undefined && drivesOperations) return { operations, model, hasLeader };

  const isHelper = !wantsCluster && CALL_OF_LEADER.test(text);
  if (!hasLeader || isHelper) return undefined;
  return { operations: undefined, model: undefined, hasLeader, isGuessed: !wantsCluster };
}

/** A call of `leader()` in the test itself, as opposed to its definition. */
const CALL_OF_LEADER = /(?<!function\s+|[.\w$])leader\s*\((?![^)]*\)\s*\{)/;
const COMMENT = /\/\*[^]*?\*\/|(?<=^|\s)\/\/.*/g;
/** The test uses `actions` itself, as in `actions.stop`, `actions[name]` or `Object.keys(actions)`. */
const USE_OF_ACTIONS = /\bactions(\??\.[\w[]|\[)|([(=]|\bin|\.\.\.)\s*actions\b|,\s*actions\s*\)/;

/** Adds the exported actions to an interface. If there are none, it adds an export that may have been meant as them. */
function withActions(intended: TestInterface | undefined, { actions = [], misspeltActions }: Exported, text: string) {
  if (actions.length === 0) return intended && misspeltActions ? { ...intended, misspeltActions } : intended;
  const usesActions = USE_OF_ACTIONS.test(text.replace(COMMENT, ""));
  return { operations: undefined, model: undefined, hasLeader: false, ...intended, actions, usesActions };
}

/** Undefined if the module's top level fails or waits, because it needs a service. */
function exportsByLoading(program: Program): Exported | undefined {
  let loaded: Loaded | undefined;
  const report = (json: string): void => {
    const message = JSON.parse(json) as ServiceReport;
    if (message.type === "loaded") loaded = message;
  };
  try {
    runAlone(program, { name: undefined, isProbe: false, service: TEST_BOOT }, {}, () => loaded !== undefined, {
      report,
    });
  } catch (error) {
    // Ignore the use of an unsupported feature here, because the real run reports it.
    if (!(error instanceof UnsupportedError)) throw error;
  }

  const { operations, model, actions, exports } = (loaded ?? {}) as Partial<Loaded>;
  if (exports === undefined) return undefined;
  const has = (name: string): boolean => exports[name] === "function";
  const stages = { hasLeader: has("leader"), hasClient: has("client"), hasCheck: has("check") };
  // `exports` has the `typeof` of each export. The misspelling is reported only if no action was found.
  const resemblesActions = (name: string) =>
    exports[name] === "object" && /^a/i.test(name) && closest(name, ["actions"]);
  const misspeltActions = Object.keys(exports).find((name) => name === "actions" || resemblesActions(name));
  return { operations: operations?.length ? operations : undefined, model, actions, misspeltActions, ...stages };
}

/** Finds only the operations that the model defines. The run checks the result against the real exports. */
function exportsByReading(text: string): Exported {
  // Matches an export, and captures all the text after its name.
  const exported = (name: string): RegExp =>
    new RegExp(`(?:\\bexport\\s+(?:async\\s+)?(?:const|let|function)\\s+|\\bexports\\.)${name}\\b([^]*)`);
  // The name in `export const model = "kv"`.
  const model = /^[^=]*=\s*["'`]([\w-]+)/.exec(exported("model").exec(text)?.[1] ?? "")?.[1];
  const body = exported("operations").exec(text)?.[1] ?? "";
  const defined = operationsOfModel(model ?? "kv");
  const code = body.replace(/(?<=[\s{,])\/\/.*/g, "");
  // A key of the object, as in `{ read(op) {…}, async write(op) {…} }` or `{ read, write: put }`.
  const operations = defined.filter((f) => new RegExp(`[{,]\\s*(async\\s+)?${f}\\s*[(:,}]`).test(code));

  return {
    operations: operations.length > 0 ? operations : undefined,
    model,
    hasLeader: exported("leader").test(text),
    hasClient: exported("client").test(text),
    hasCheck: exported("check").test(text),
  };
}
