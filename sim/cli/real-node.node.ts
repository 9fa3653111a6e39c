/** The program that each node runs under `run --host real`. */
import { withMutant, type AnyProtocol } from "../protocol.ts";
import { serveNode } from "../real/node/serve.ts";
import type { NodeCode } from "../app/run/real.ts";

async function load({ name, module }: NodeCode): Promise<AnyProtocol> {
  if (module === undefined) return (await import("../../protocols/index.ts")).protocols[name] as AnyProtocol;
  return (await (await import("../app/load/module.node.ts")).openProtocolModule(module)).protocol;
}

serveNode(async (code) => {
  const { mutant } = code as NodeCode;
  const protocol = await load(code as NodeCode);
  return mutant === undefined ? protocol : withMutant(protocol, mutant);
});
