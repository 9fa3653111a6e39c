/** The program that each node runs under `run --host real`. */
import type { PlannedModule } from "../campaign/jobs/job.ts";
import { withMutant, type AnyProtocol } from "../protocol.ts";
import { serveNode } from "../real/node/serve.ts";

/** A bundled protocol's name, or the user's module as the driver bundled it. */
export interface NodeCode {
  readonly name: string;
  readonly module: PlannedModule | undefined;
  readonly mutant: string | undefined;
}

async function load({ name, module }: NodeCode): Promise<AnyProtocol> {
  if (module === undefined) return (await import("../../protocols/index.ts")).protocols[name] as AnyProtocol;
  return (await (await import("../app/load/module.node.ts")).openProtocolModule(module)).protocol;
}

serveNode(async (code) => {
  const { mutant } = code as NodeCode;
  const protocol = await load(code as NodeCode);
  return mutant === undefined ? protocol : withMutant(protocol, mutant);
});
