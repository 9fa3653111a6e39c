/** Joins compiled modules into one script with one source map. */
import { FUEL } from "../bridge.ts";
import type { Compiled } from "./compile.ts";
import { isInPackage, type Layout } from "./layout.ts";
import { staticImports } from "./rewrite.ts";

/** Marks the text of a bundled async node. */
export const MARK = "/* splitbrain async node */";

const HEAD = `${MARK} (function ({ __modules, __refuel, __runAsync, __runAsyncGenerator }) { let __fuel = ${FUEL}; return __modules([\n`;
const PARAMETERS = "exports, require, module, __filename, __dirname, __meta, __load";

function countLines(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) count += 1;
  return count;
}

/** The fields of a `ModuleDefinition`, without its body. */
function fieldsOf({ file, code, format, imports = {} }: Compiled, layout: Layout): string {
  const targets = Object.entries(imports).map(([specifier, target]) => [specifier, target && layout.pathOf(target)]);
  const fields = {
    path: layout.pathOf(file),
    format,
    imports: Object.fromEntries(targets),
    ...(format !== "cjs" && { dependencies: staticImports(code) }),
    ...(layout.isFlat && !isInPackage(file) && { isFlat: true }),
  };
  return JSON.stringify(fields).slice(1, -1);
}

/**
 * The text is an expression for a `LoadBundle`, which defines the modules and then imports `entry`, if there is one.
 * `sections` are those of an index source map, as JSON.
 */
export function scriptOf(
  modules: readonly Compiled[],
  layout: Layout,
  entry?: string,
): { text: string; sections: string } {
  let text = HEAD;
  let line = 1;
  const sections: string[] = [];
  for (const module of modules) {
    // The block lets an ES module declare its own `__dirname`.
    const [open, close] = module.format === "cjs" ? ["", ""] : ['"use strict"; {', "}"];
    const part = `{${fieldsOf(module, layout)}, body(${PARAMETERS}) { ${open}\n${module.code}\n${close}}},\n`;
    sections.push(`{"offset":{"line":${line + 1},"column":0},"map":${module.map}}`);
    text += part;
    line += countLines(part);
  }
  const start = entry === undefined ? "" : `, ${JSON.stringify(layout.pathOf(entry))}`;
  return { text: `${text}]${start}); })`, sections: `[${sections.join(",")}]` };
}
