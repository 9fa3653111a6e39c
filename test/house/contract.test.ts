// @module-tag core
import { expect, test } from "vitest";
import { codeOf, sourceFiles } from "./source.ts";

const FIELDS = "promises|promisesWith|staysLive|copes|admitsNewcomers|tolerates|toleratesBrokenLinks";
const READERS = [
  new RegExp(String.raw`\.(${FIELDS})\b`),
  /\bswarm\)?[?!]?\.(without|assumes)\b/,
  // Destructuring, in a declaration or a parameter.
  new RegExp(String.raw`\{[^{}]*\b(${FIELDS})\b[^{}]*(\{\}[^{}]*)?\}(: \w*Protocol\b| = [\w.]*([pP]rotocol|swarm))`),
  /\{[^{}]*\b(without|assumes)\b[^{}]*\} = [\w.?]*swarm\b/,
];

/**
 * `sim/protocol` joins the declarations of a variant and its base, and the topology starts a part on a new node if that
 * part copes with a join. Services have Node's `fs.promises`.
 */
const MAY_READ = /^sim\/(scenario\/contract\/|protocol\/|runtime\/topology|guests\/|services\/)/;

const readsDeclarations = (code: string): boolean => READERS.some((reader) => reader.test(code));

test("only the contract reads what a protocol guarantees and assumes", () => {
  const files = sourceFiles("sim", "viz").filter((file) => !MAY_READ.test(file));
  expect(files.filter((file) => readsDeclarations(codeOf(file)))).toEqual([]);
});

test.each([
  "protocol.promises?.[name]",
  "scenario.protocol.swarm?.without?.includes(kind)",
  "const { model, promises = {} } = protocol;",
  "function isLive({ staysLive }: AnyProtocol) {}",
  "const { without = [] } = protocol.swarm ?? {};",
])("%s is such a reader", (code) => {
  expect(readsDeclarations(code)).toBe(true);
});
