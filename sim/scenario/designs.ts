/** The bundled architectures, for the library and the browser, which have no disk and no compiler. */

export interface Design {
  /** Such as `architectures/retry-queue`. */
  readonly name: string;
  /** The scenario. It refers to its module by `module.name`, which does not clash with a user's modules. */
  readonly text: string;
  /** `script` is the body of a function of `module` and `require`, with the lines of `source`. */
  readonly module: { readonly name: string; readonly source: string; readonly script: string };
}

/** The module's file in a scenario's line `protocol: ./retry-queue.ts`. */
const PROTOCOL = /(?<=^protocol: )\.\/(\S+)/m;

/** A bundled architecture's scenario, with a name for its module that works from any folder. */
export const withBundledName = (text: string): string => text.replace(PROTOCOL, "architectures/$1");

/** `files`: the texts in `scenarios/architectures`, by file name. Its modules have no type annotations. */
export function designsIn(files: { readonly [file: string]: string }): Design[] {
  return Object.entries(files).flatMap(([file, text]) => {
    const moduleFile = file.endsWith(".yml") ? PROTOCOL.exec(text)?.[1] : undefined;
    if (moduleFile === undefined) return [];
    const source = files[moduleFile]!;
    const script = `"use strict";${source}`
      .replace(/^import (\{.*\}) from "splitbrain";/m, 'const $1 = require("splitbrain");')
      .replace(/^export default /m, "module.exports = ");
    const module = { name: `architectures/${moduleFile}`, source, script };
    return {
      name: `architectures/${file.slice(0, -".yml".length)}`,
      text: withBundledName(text),
      module,
    };
  });
}
