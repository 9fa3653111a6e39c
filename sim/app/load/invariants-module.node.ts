/** The module that a scenario's `invariants` names. */
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import type { Invariant } from "../../protocol.ts";
import type { ForbiddenError } from "../../runtime/forbidden.ts";
import { EXAMPLE, invariantsProblem } from "../../scenario/protocol/own-invariants.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { isFile } from "./module-search.ts";
import {
  bundleModule,
  diagnosticAt,
  exportPlace,
  forbidden,
  frameOf,
  loadBundle,
  missingFile,
  ownFiles,
  type ModuleReference,
} from "./module.node.ts";
import { variablesIn } from "./outside-state.ts";
import { modulePath } from "./scenario-source.node.ts";

export interface InvariantsModule {
  readonly list: readonly Invariant[];
  readonly bundled: PlannedModule;
  readonly warnings: readonly string[];
  /** Undefined if the call was not in this module. */
  locate(error: ForbiddenError): InputError | undefined;
}

const KIND = "module of invariants";

/** Throws an InputError that says where and why the module cannot be used. */
export async function loadInvariantsModule(reference: ModuleReference): Promise<InvariantsModule> {
  const path = modulePath(reference.folder, reference.name);
  if (!isFile(path)) {
    throw new InputError([missingFile(path, reference, KIND)]);
  }
  return openInvariantsModule({ name: reference.name, ...(await bundleModule(path, KIND)) });
}

export async function openInvariantsModule(bundled: PlannedModule): Promise<InvariantsModule> {
  const { bundle, exports } = await loadBundle(bundled, KIND);
  const list = (exports["default"] ?? exports) as readonly Invariant[];
  const problem = invariantsProblem(list) ?? (list.length === 0 ? "the list is empty" : undefined);
  if (problem !== undefined) {
    throw new InputError([diagnosticAt(exportPlace(bundle), bundle, `in the default export, ${problem}`, EXAMPLE)]);
  }
  const advice = "Keep what an invariant remembers in the value that its `begin` returns.";
  return {
    list,
    bundled,
    warnings: ownFiles(bundle)
      .flatMap(variablesIn)
      .map((variable) => `${variable} is a module-level variable, which is not reset between runs. ${advice}`),
    locate: (error) => frameOf(error, bundle) && new InputError([forbidden(error, bundle, KIND)]),
  };
}
