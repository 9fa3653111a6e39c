/** Finds out, before any run, which operations and which model a test exports, and whether it exports `leader`. */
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

/** Without and with a scenario that asks for a cluster. */
const known = new WeakMap<Program, readonly (TestInterface | undefined)[]>();

/** Undefined if it exports none of `operations`, `leader` and `actions`, or only unrelated things of those names. */
export function testInterfaceOf(program: Program, isAsked: boolean): TestInterface | undefined {
  if (!known.has(program)) {
    const text = program.sources.own.map((one) => one.text).join("\n");
    const found = /\b(operations|leader|actions)\b/.test(text) ? (byLoading(program) ?? byReading(text)) : undefined;
    const meant = (asks: boolean) => found && withActions(meantOf(found, text, asks), found, text);
    known.set(program, [meant(false), meant(true)]);
  }
  return known.get(program)?.[Number(isAsked)];
}

/** A test with `client` or `check` may use both names for its own purposes. */
function meantOf(found: Exported, text: string, isAsked: boolean): TestInterface | undefined {
  const { operations, model, hasLeader, hasClient, hasCheck } = found;
  const isOfModel =
    model !== undefined || operations?.some((f) => ["kv", "list-append"].flatMap(operationsOfModel).includes(f));
  if (operations !== undefined && !hasClient && (isAsked || !hasCheck || isOfModel))
    return { operations, model, hasLeader };
  const isHelper = !isAsked && /(?<!function\s+|[.\w$])leader\s*\((?![^)]*\)\s*\{)/.test(text);
  return hasLeader && !isHelper
    ? { operations: undefined, model: undefined, hasLeader, isGuessed: !isAsked }
    : undefined;
}

const COMMENT = /\/\*[^]*?\*\/|(?<=^|\s)\/\/.*/g;
const USE_OF_ACTIONS = /\bactions(\??\.[\w[]|\[)|([(=]|\bin|\.\.\.)\s*actions\b|,\s*actions\s*\)/;

function withActions(meant: TestInterface | undefined, { actions = [], misspeltActions }: Exported, text: string) {
  if (actions.length === 0) return meant && misspeltActions ? { ...meant, misspeltActions } : meant;
  const usesActions = USE_OF_ACTIONS.test(text.replace(COMMENT, ""));
  return { operations: undefined, model: undefined, hasLeader: false, ...meant, actions, usesActions };
}

/** Undefined if the module's top level fails or waits, because it needs a service. */
function byLoading(program: Program): Exported | undefined {
  let loaded: Loaded | undefined;
  const report = (json: string): void => {
    const one = JSON.parse(json) as ServiceReport;
    if (one.type === "loaded") loaded = one;
  };
  try {
    runAlone(program, { name: undefined, isProbe: false, service: TEST_BOOT }, {}, () => loaded !== undefined, {
      report,
    });
  } catch (error) {
    // The run reports it.
    if (!(error instanceof UnsupportedError)) throw error;
  }
  const { operations, model, actions, exports } = (loaded ?? {}) as Partial<Loaded>;
  if (exports === undefined) return undefined;
  const has = (name: string): boolean => exports[name] === "function";
  const stages = { hasLeader: has("leader"), hasClient: has("client"), hasCheck: has("check") };
  const misspeltActions = Object.keys(exports).find(
    (name) => name === "actions" || (exports[name] === "object" && /^a/i.test(name) && closest(name, ["actions"])),
  );
  return { operations: operations?.length ? operations : undefined, model, actions, misspeltActions, ...stages };
}

/** Finds only the operations that the model defines. The run checks the result against the real exports. */
function byReading(text: string): Exported {
  const exported = (name: string): RegExp =>
    new RegExp(`(?:\\bexport\\s+(?:async\\s+)?(?:const|let|function)\\s+|\\bexports\\.)${name}\\b([^]*)`);
  const model = /^[^=]*=\s*["'`]([\w-]+)/.exec(exported("model").exec(text)?.[1] ?? "")?.[1];
  const body = exported("operations").exec(text)?.[1] ?? "";
  const defined = operationsOfModel(model ?? "kv");
  const code = body.replace(/(?<=[\s{,])\/\/.*/g, "");
  const operations = defined.filter((f) => new RegExp(`[{,]\\s*(async\\s+)?${f}\\s*[(:,}]`).test(code));
  return {
    operations: operations.length > 0 ? operations : undefined,
    model,
    hasLeader: exported("leader").test(text),
    hasClient: exported("client").test(text),
    hasCheck: exported("check").test(text),
  };
}
