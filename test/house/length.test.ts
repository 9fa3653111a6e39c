import { parseSync, Visitor } from "vite";
import { expect, test } from "vitest";
import { codeOf, read, sourceFiles } from "./source.ts";

/** A function fits a screen. Every limit counts only lines with code: comments and blank lines are free. */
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

/** For each line of a source, whether it has anything besides comments and white space. */
function linesWithCode(file: string, text: string): boolean[] {
  let code = "";
  for (const { start, end } of parseSync(file, text).comments) {
    code += text.slice(code.length, start) + text.slice(start, end).replace(/[^\n]/g, " ");
  }
  code += text.slice(code.length);
  return code.split("\n").map((line) => line.trim() !== "");
}

const lengthOf = (file: string): number => linesWithCode(file, read(file)).filter(Boolean).length;

/** Named functions, methods and functions assigned to a name. The length includes the signature, wrapped or not. */
function functionsIn(file: string, text: string): Piece[] {
  const starts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const lineAt = (offset: number): number => starts.findLastIndex((start) => start <= offset) + 1;
  const hasCode = linesWithCode(file, text);
  const found: Piece[] = [];
  const add = (name: any, body: any): void => {
    if (name == null || !/^(Arrow)?Function(Declaration|Expression)$/.test(body?.type ?? "")) return;
    const line = lineAt(name.start);
    const length = hasCode.slice(line - 1, lineAt(body.end)).filter(Boolean).length;
    found.push({ file, line, name: text.slice(name.start, name.end), length });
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
  const long = files.filter((file) => read(file).split("\n").length > FILE && lengthOf(file) > FILE);
  expect(long.map((file) => `${file} has ${lengthOf(file)} lines`)).toEqual([]);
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

test("the measure ignores comments and blank lines, but not a string that looks like a comment", () => {
  const text = "function a() {\n  // é\n\n  /* b\n   */\n  f(); // c\n  return `\n// d\n`;\n}";
  expect(functionsIn("sample.ts", text).map(({ length }) => length)).toEqual([6]);
});

test(`no verifier is longer than ${VERIFIER} lines`, () => {
  const verifiers = files.filter((file) => VERIFIERS.test(file));
  expect(verifiers).toEqual(expect.arrayContaining(["sim/check/verify/order.ts", "sim/check/transactions/verify.ts", "sim/check/messages/verify.ts"]));
  expect(verifiers.filter((file) => lengthOf(file) >= VERIFIER)).toEqual([]);
});
