/**
 * Pauses an attached debugger in whichever function of a user's module is called next.
 *
 * The function that the runtime calls is not always the user's: a variant's rule runs inside a bundled handler, and
 * `defineCrdt` wraps its updates. So every function of the module gets a conditional breakpoint on its first statement.
 * They belong to an inspector session of our own, and V8 reports a pause to all sessions.
 */
import { Session } from "node:inspector";
import type { SourceMapping } from "node:module";
import { parse, type AnyNode, type Position } from "acorn";
import { childrenOf, isFunction } from "../../protocol/variants/function-source.ts";
import type { Bundle } from "../load/module.node.ts";

/** A condition is source text, which reaches our callback only through a global. */
const CONDITION = "splitbrain.shouldPause";

function bodiesIn(node: AnyNode): Position[] {
  const nested = childrenOf(node).flatMap(bodiesIn);
  return isFunction(node) ? [node.body.loc!.start, ...nested] : nested;
}

/** The bundle also contains packages, and helpers that the bundler added. */
function isUsersCode({ map }: Bundle, { line, column }: Position): boolean {
  const { originalSource, generatedLine } = map.findEntry(line - 1, column) as Partial<SourceMapping>;
  return generatedLine === line - 1 && originalSource?.includes("node_modules/") === false;
}

/** `shouldPause` is called as each of the user's functions begins. Returns a function that removes the breakpoints. */
export function breakInModule(bundle: Bundle, shouldPause: () => boolean): () => void {
  const session = new Session();
  session.connect();
  session.post("Debugger.enable");
  Reflect.set(globalThis, CONDITION, shouldPause);

  const bodies = bodiesIn(parse(bundle.text, { ecmaVersion: "latest", locations: true }));
  for (const { line, column } of bodies.filter((body) => isUsersCode(bundle, body))) {
    session.post("Debugger.setBreakpointByUrl", {
      url: bundle.name,
      lineNumber: line - 1,
      columnNumber: column,
      condition: `globalThis["${CONDITION}"]()`,
    });
  }

  return () => {
    session.disconnect();
    Reflect.deleteProperty(globalThis, CONDITION);
  };
}
