/** `failureStory` with a limit on endless handlers, and with the lines of the protocol's source. */
import { restoreMachine } from "../../platform/guard.ts";
import { withTimeLimit } from "../../platform/machine.ts";
import type { RunOptions } from "../../run/options.ts";
import { SourceLines } from "./source-lines.node.ts";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import type { Registry } from "../../scenario/load.ts";
import { failureStory, type FindOptions } from "./find.ts";
import type { Guard } from "./handlers/calls.ts";
import type { SourceFinders } from "./handlers/index.ts";

/** Where a run's protocol came from. `module` is undefined for a bundled protocol. */
export interface ProtocolSource {
  readonly module: { readonly bundled: PlannedModule } | undefined;
  readonly registry: Registry;
}

const STALL_MS = 30_000;

export const guard: Guard = (act) =>
  withTimeLimit(STALL_MS, act, () => {
    restoreMachine();
    throw new Error("a handler did not return");
  });

export function finderFor(
  { module, registry }: ProtocolSource,
  options: FindOptions = {},
): NonNullable<RunOptions["story"]> {
  let lines: SourceLines | undefined;
  const source = (): SourceLines => (lines ??= new SourceLines(module?.bundled));
  const finders: SourceFinders = {
    framesOf: (error) => source().of(error),
    lineOfRule: (name, rule) => module && source().ofFunction(module.bundled.text, name, rule),
  };
  return (run, result) => failureStory(run, result, { guard, ...finders, registry, effort: "patient", ...options });
}
