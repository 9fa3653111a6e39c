/** Lets a test import `expect` from vitest, whose own entry works only inside its runner. */
import { inputError } from "../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../async/machine.ts";

export const importsVitest = (text: string): boolean => /\b(from|import\(|require\()\s*["']vitest["']/.test(text);

/** The files of Chai and of vitest's matchers, in the versions that the project has installed. */
function matcherFiles(test: string): [chai: string, matchers: string] {
  const { createRequire } = builtin("module");
  for (const from of [test, import.meta.url]) {
    try {
      const matchers = createRequire(createRequire(from).resolve("vitest/package.json")).resolve("@vitest/expect");
      return [createRequire(matchers).resolve("chai"), matchers];
    } catch {
      // Try the next place.
    }
  }
  throw inputError(
    displayPath(test),
    "this test imports vitest, which is not installed",
    "npm install --save-dev vitest",
  );
}

/** A module in the test's folder that assembles `expect` as vitest does, and then loads the test. */
export function vitestGlue(test: string): string {
  const { basename, dirname, relative } = builtin("path");
  const folder = builtin("fs").realpathSync(dirname(test));
  const [chai, matchers] = matcherFiles(test).map((file) => `./${relative(folder, file).replaceAll("\\", "/")}`);
  return `
import * as chai from ${JSON.stringify(chai)};
import * as matchers from ${JSON.stringify(matchers)};
import { install } from "vitest";
install(chai, matchers);
export default await import(${JSON.stringify(`./${basename(test)}`)});
`;
}
