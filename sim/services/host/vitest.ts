/** Lets a test import `expect` from vitest, whose own entry works only inside its runner, and lets us count Chai's assertions. */
import { inputError } from "../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../../platform/machine.ts";

const imports = (name: string) => (text: string) =>
  new RegExp(`\\b(from|import\\(?|require\\()\\s*["']${name}["']`).test(text);

/** A module that prepares the assertion library that these sources use, and then loads the test. */
export function glueFor(test: string, sources: readonly string[]): string | undefined {
  if (sources.some(imports("vitest"))) return vitestGlue(test);
  if (!sources.some(imports("chai(/register-\\w+(\\.js)?)?"))) return undefined;
  return `
import * as chai from "chai";
import { watchChai } from "vitest";
watchChai(chai, true);
export default await import(${JSON.stringify(`./${builtin("path").basename(test)}`)});
`;
}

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
function vitestGlue(test: string): string {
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
