/** `defineNode` as the library has it. Inside a node's context, `env/node.ts` takes its place. */
import type { AnyProtocol } from "../../protocol.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { checkParts } from "../../scenario/protocol/protocol-parts.ts";
import { bundleNode, type NodeBundle } from "./bundle.ts";
import type { Program } from "./guest.ts";
import { builtin } from "../../platform/machine.ts";
import type { NodeDeclaration, NodeMain } from "./node.ts";
import { protocolOfNode } from "./protocol.ts";

/** Loads and checks a bundled node. Throws an InputError. */
export function openNode(bundle: NodeBundle, name?: string): { protocol: AnyProtocol; program: Program } {
  const { protocol, program } = protocolOfNode(bundle, name);
  const { mistakes } = checkParts(protocol);
  if (mistakes.length === 0) return { protocol, program };
  throw new InputError(mistakes.map(({ message, hint }) => program.sources.diagnostic("", message, hint)));
}

/**
 * Declares a node that runs ordinary async JavaScript. `main` runs at every boot, in a fresh context with a simulated
 * clock, network and disk. Call it at the top level of a dedicated module, which is bundled with its packages.
 *
 *     export default defineNode(async (node) => { … }, { model: "kv", promises: { linearizable: true } });
 */
export function defineNode<Options = any, Shown = any>(
  main: NodeMain<Options>,
  declaration?: NodeDeclaration<Options, Shown>,
): AnyProtocol;
export function defineNode<Options = any, Shown = any>(
  declaration: NodeDeclaration<Options, Shown>,
  main: NodeMain<Options>,
): AnyProtocol;
export function defineNode(...parts: (NodeMain | NodeDeclaration | undefined)[]): AnyProtocol {
  const declaration = parts.find((part) => typeof part === "object") as NodeDeclaration | undefined;
  return openNode(bundleNode(callerPath()), declaration?.name).protocol;
}

function callerPath(): string {
  const original = Error.prepareStackTrace;
  const holder: { stack?: NodeJS.CallSite[] } = {};
  Error.prepareStackTrace = (_, frames) => frames;
  Error.captureStackTrace(holder, defineNode);
  const file = holder.stack?.[0]?.getFileName() ?? "";
  Error.prepareStackTrace = original;
  const path = file.startsWith("file:") ? builtin("url").fileURLToPath(file) : file;
  if (builtin("fs").existsSync(path)) return path;
  throw new TypeError("defineNode must be called from a module that is a file, because that file is bundled");
}
