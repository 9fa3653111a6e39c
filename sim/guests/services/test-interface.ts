/** Finds out, before any run, which operations and which model a test exports, and whether it exports `leader`. */
import type { TestInterface } from "../../scenario/services/config.ts";
import { operationsOfModel } from "../../scenario/services/operations.ts";
import { UnsupportedError, type Program } from "../async/guest.ts";
import { runAlone } from "../async/probe.ts";
import type { ServiceReport } from "../async/service-bridge.ts";

type Loaded = Extract<ServiceReport, { readonly type: "loaded" }>;

export const TEST_BOOT = { argv: ["/app/test-runner"], env: {}, isTest: true };

const known = new WeakMap<Program, TestInterface | undefined>();

/** Undefined if it exports neither `operations` nor `leader`. */
export function testInterfaceOf(program: Program): TestInterface | undefined {
  if (!known.has(program)) {
    const text = program.sources.own.map((one) => one.text).join("\n");
    const found = /\b(operations|leader)\b/.test(text) ? (byLoading(program) ?? byReading(text)) : undefined;
    known.set(program, found?.operations !== undefined || found?.hasLeader === true ? found : undefined);
  }
  return known.get(program);
}

/** Undefined if the module's top level fails or waits, because it needs a service. */
function byLoading(program: Program): TestInterface | undefined {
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
  const { operations, model, exports } = (loaded ?? {}) as Partial<Loaded>;
  return exports && { operations: operations?.length ? operations : undefined, model, hasLeader: "leader" in exports };
}

/** Finds only the operations that the model defines. The run checks the result against the real exports. */
function byReading(text: string): TestInterface {
  const exported = (name: string): RegExp =>
    new RegExp(`(?:\\bexport\\s+(?:async\\s+)?(?:const|let|function)\\s+|\\bexports\\.)${name}\\b([^]*)`);
  const model = /^[^=]*=\s*["'`]([\w-]+)/.exec(exported("model").exec(text)?.[1] ?? "")?.[1];
  const body = exported("operations").exec(text)?.[1] ?? "";
  const defined = operationsOfModel(model ?? "kv");
  const operations = defined.filter((f) => new RegExp(`[{,]\\s*(?://.*\\s*)*(async\\s+)?${f}\\s*[(:,}]`).test(body));
  return {
    operations: operations.length > 0 ? operations : undefined,
    model,
    hasLeader: exported("leader").test(text),
  };
}
