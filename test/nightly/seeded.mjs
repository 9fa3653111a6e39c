/** Finds the code that depends on the nightly's seed or size, by following declarations and static imports. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseAst } from "vite";

/** The exports of cases.ts, and the package, that make a test differ from its run in CI. */
export const GENERATED = ["cases", "sampled", "dated", "isNightly", "fast-check"];
/** The command line's helper reads `isNightly` only to choose V8's flags. */
const NEUTRAL = /[\\/]test[\\/]cli[\\/]cli\.ts$/;
const VARIABLES = ["SPLITBRAIN_TEST_SEED", "SPLITBRAIN_TEST_CASES"];
/** A test that can be skipped may need a program that only the nightly installs. */
const SKIPPING = ["condaTest", "findProgram", "skip", "skipIf", "runIf"];

/** @returns {any[]} */
const statementsOf = (source) => parseAst(source, { lang: "ts" }).body;

/** The identifiers in a syntax tree, and the environment variables above. */
function namesIn(node) {
  if (typeof node !== "object" || node === null) return VARIABLES.includes(node) ? [node] : [];
  return node.type === "Identifier" ? [node.name] : Object.values(node).flatMap(namesIn);
}

const uses = (node, names) => namesIn(node).some((name) => names.has(name));
const calleeOf = (node) => namesIn(node.expression?.callee)[0] ?? "";

/** A test or a suite, or a loop or condition that only defines such. */
function isTest(node) {
  if (node.type === "ForOfStatement" || node.type === "ForStatement") return isTest(node.body);
  if (node.type === "IfStatement") return isTest(node.consequent) && !node.alternate;
  if (node.type === "BlockStatement") return node.body.every((one) => isTest(one) || declaredBy(one).length > 0);
  return /^(test|it|describe|\w+Test)$/.test(calleeOf(node));
}

function declaredBy(statement) {
  if (statement.type === "ExportDefaultDeclaration") return ["default", ...namesIn(statement.declaration.id)];
  const node = statement.declaration ?? statement;
  return (node.declarations ?? node.specifiers ?? [node]).flatMap(({ id, exported }) => namesIn(id ?? exported));
}

/** Adds the declarations that use one of the names, directly or not. `*` stands for every name. */
function spread(statements, names) {
  if ([...names].length === 0) return new Set();
  const own = statements.filter((node) => !node.source);
  const reached = new Set(names);
  for (let size = 0; size < reached.size;) {
    size = reached.size;
    for (const node of own.filter((one) => uses(one, reached))) {
      for (const name of declaredBy(node)) reached.add(name);
      // A hook, or any other statement, may store generated values anywhere.
      if (!isTest(node) && declaredBy(node).length === 0) reached.add("*");
    }
  }
  return reached;
}

const helpers = new Map();

/** A module's names that reach one of the roots. */
function exportsReaching(roots, specifier, from) {
  if (roots.includes(specifier)) return new Set(["*"]);
  if (specifier.endsWith("/cases.ts")) return new Set(roots);
  const path = join(dirname(from), specifier);
  if (!/[\\/]test[\\/].*\.(ts|mjs)$/.test(path) || NEUTRAL.test(path) || !existsSync(path)) return new Set();
  const key = `${roots} ${path}`;
  if (!helpers.has(key)) {
    helpers.set(key, new Set()); // Ends a cycle of imports.
    const statements = statementsOf(readFileSync(path, "utf8"));
    helpers.set(key, spread(statements, importsReaching(roots, path, statements)));
  }
  return helpers.get(key);
}

/** The names that a file imports or re-exports, and that reach one of the roots. */
export function importsReaching(roots, path, statements = statementsOf(readFileSync(path, "utf8"))) {
  return statements
    .filter((node) => node.source && node.importKind !== "type")
    .flatMap(({ source, specifiers }) => {
      const reaching = exportsReaching(roots, source.value, path);
      if (specifiers === undefined || reaching.size === 0) return [...reaching];
      return specifiers.flatMap(({ imported, local, exported }) => {
        const name = (exported ? local : imported)?.name;
        return name === undefined || reaching.has(name) || reaching.has("*") ? (exported ?? local).name : [];
      });
    });
}

/**
 * Returns the first and the last line of each statement whose tests would do in the nightly what they did in CI.
 * @returns {[number, number][]}
 */
export function unseededLines(path, source = readFileSync(path, "utf8")) {
  const lineOf = (offset) => source.slice(0, offset).split("\n").length;

  function within(statements, outer) {
    const seeded = spread(statements, outer);
    if (seeded.has("*")) return [];
    return statements.filter(isTest).flatMap((node) => {
      if (!uses(node, seeded)) return [[lineOf(node.start), lineOf(node.end)]];
      const { callee, arguments: given } = node.expression ?? {};
      const block = calleeOf(node) === "describe" ? given.at(-1).body : undefined;
      const isPlainSuite = block?.type === "BlockStatement" && !uses([callee, given.slice(0, -1)], seeded);
      return isPlainSuite ? within(block.body, seeded) : [];
    });
  }

  const body = statementsOf(source);
  return within(body, [...importsReaching([...GENERATED, "slow"], path, body), ...VARIABLES, ...SKIPPING]);
}
