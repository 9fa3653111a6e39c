/**
 * Checks that the model against which the history is checked, such as `kv`, defines every operation of the workload.
 */
import { type Model, modelOf, transactionModels } from "../../check/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioFile } from "../file.ts";
import { isLevel } from "../format/index.ts";
import { knownModel } from "../protocol/own-model.ts";
import type { Reader } from "../reading/reader.ts";
import { modelOfHistory } from "./transactions.ts";
import { usualOperations } from "./workload.ts";

/** Reports each operation that the model does not define, because no consistency level can be checked with it. */
export function checkKnownOperations(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const level = Object.keys(file.expect ?? {}).find(isLevel);
  const model = modelOfHistory(file, protocol);
  // A test's commands choose their own operations.
  if (level === undefined || model === undefined || typeof file.test === "object") return;
  const { name } = knownModel(model);
  const functions = functionsOf(model);
  if (functions === undefined) return;
  const reported = new Set<string>();
  for (const { f, path } of usedOperations(file, protocol)) {
    if (functions.includes(f) || reported.has(f)) continue;
    reported.add(f);
    const why = `\`${level}\` is checked against the model ${name}, which does not define \`${f}\`; it defines ${functions.join(", ")}`;
    reader.report(
      reader.keyAt(path) ?? reader.spotOf(path, `expect.${level}`),
      why,
      `remove \`${f}\` from the workload, or remove \`${level}\` from \`expect\``,
    );
  }
}

/** The model's operations, or undefined if it accepts any. */
function functionsOf(named: string | Model): readonly string[] | undefined {
  if (typeof named === "string" && Object.hasOwn(transactionModels, named)) return transactionModels[named]!.functions;
  const model = typeof named === "string" ? modelOf(named) : named;
  return model.anyFunction === true ? undefined : model.functions;
}

interface UsedOperation {
  readonly f: string;
  readonly path: string;
}

function usedOperations({ workload }: ScenarioFile, protocol: AnyProtocol): UsedOperation[] {
  const { script, operations } = workload ?? {};
  if (script === undefined) {
    return (operations ?? usualOperations(protocol)).map(({ f }) => ({ f, path: `workload.operations.${f}` }));
  }
  const served = Object.keys(protocol.onRequest);
  return script.flatMap((item, position) =>
    Object.keys(item ?? {})
      .filter((key) => served.includes(key))
      .map((f) => ({ f, path: `workload.script.${position}.${f}` })),
  );
}
