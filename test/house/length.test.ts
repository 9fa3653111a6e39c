import { parseSync, Visitor } from "vite";
import { expect, test } from "vitest";
import { codeOf, read, sourceFiles } from "./source.ts";

/** A function fits a screen. */
const SCREEN = 50;
/** A file holds one idea. */
const FILE = 500;
/** Who replays verdicts can be checked by reading: each of these files in one go. */
const VERIFIER = 150;
const VERIFIERS = /^sim\/check\/(verify\/|\w+\/verify|transactions\/(steps|facts|contradictions|part)\.ts)/;

interface Piece {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly length: number;
}

/** Named functions, methods and functions assigned to a name. The length includes the signature, wrapped or not. */
function functionsIn(file: string, text: string): Piece[] {
  const starts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const lineAt = (offset: number): number => starts.findLastIndex((start) => start <= offset) + 1;
  const found: Piece[] = [];
  const add = (name: any, body: any): void => {
    if (name == null || !/^(Arrow)?Function(Declaration|Expression)$/.test(body?.type ?? "")) return;
    const line = lineAt(name.start);
    found.push({ file, line, name: text.slice(name.start, name.end), length: lineAt(body.end) - line + 1 });
  };
  new Visitor({
    FunctionDeclaration: (node) => add(node.id, node),
    MethodDefinition: (node) => add(node.key, node.value),
    Property: (node) => add(node.key, node.value),
    PropertyDefinition: (node) => add(node.key, node.value),
    VariableDeclarator: (node) => add(node.id, node.init),
  }).visit(parseSync(file, text).program);
  return found;
}

const functionsOf = (file: string): Piece[] => functionsIn(file, read(file));

const hasLongStatement = (file: string): boolean =>
  codeOf(file).split(/^(?=(?:export|const|function|async function|class|interface|type|import) )/m)
    .some((statement) => statement.trimEnd().split("\n").length > SCREEN);

const files = sourceFiles("sim", "protocols", "viz");

test(`no function is longer than ${SCREEN} lines: split it by idea`, () => {
  const long = files.filter(hasLongStatement).flatMap(functionsOf)
    .filter(({ length }) => length > SCREEN);
  expect(long.map(({ file, line, name, length }) => `${file}:${line} ${name} has ${length} lines`)).toEqual([]);
});

test(`no file is longer than ${FILE} lines: split it by idea`, () => {
  const long = files.map((file) => ({ file, length: read(file).split("\n").length })).filter(({ length }) => length > FILE);
  expect(long.map(({ file, length }) => `${file} has ${length} lines`)).toEqual([]);
});

test("the measure finds functions and methods", () => {
  const found = functionsOf("sim/world/world.ts").map(({ name }) => name);
  expect(found).toEqual(expect.arrayContaining(["step", "runUntil", "#dispatch"]));
});

test("the measure includes wrapped signatures", () => {
  const text = "function a(\n  x: number,\n): void {\n}\nconst b = (\n  y: string,\n) =>\n  y;\nclass C {\n  constructor(\n  ) {}\n}";
  const found = functionsIn("sample.ts", text).map(({ name, length }) => [name, length]);
  expect(found).toEqual([["a", 4], ["b", 4], ["constructor", 2]]);
});

test(`no verifier is longer than ${VERIFIER} lines`, () => {
  const verifiers = files.filter((file) => VERIFIERS.test(file));
  expect(verifiers).toEqual(expect.arrayContaining(["sim/check/verify/order.ts", "sim/check/transactions/verify.ts", "sim/check/messages/verify.ts"]));
  expect(verifiers.filter((file) => read(file).split("\n").length >= VERIFIER)).toEqual([]);
});
