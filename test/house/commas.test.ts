import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commaOperators } from "./commas.ts";
import { read, ROOT } from "./source.ts";

const NATIVE = "sim/guests/programs/native";
const isFound = (statement: string): boolean => commaOperators(`void f(int a, int b) {\n${statement}\n}`).length > 0;

test("the scanner finds comma operators", () => {
  const statements = [
    "a = 1, b = 2;",
    "return g(), 0;",
    "if (a) g(a), g(b);",
    "if (a) g(); else *p = 1, b++;",
    "switch (a) { case 1: a++, b++; }",
    "return a ? (g(), 1) : 2;",
    "while (a++, b) continue;",
    "for (int i = 0; i < a; i++, b++) continue;",
    "EACH_TASK(task) a++, b++;",
    "{ int c; } a = (struct s){1}.x, b = 2;",
  ];
  expect(statements.filter((one) => !isFound(one))).toEqual([]);
});

test("the scanner accepts other commas", () => {
  const statements = [
    "int c = 1, *d = &c;",
    "const struct s *c = g(a, b), d[] = {{1, 2}, {3, 4}};",
    "for (size_t i = 0, j = 1; i < j; i++) g(i, j);",
    "return (struct s){a, b};",
    "g(&(struct s){a, b}, ',', \"a, b\"); /* a, b */",
    "enum { A, B };",
    "int c __attribute__((aligned(8), unused));",
    "struct { int x, y; } c, d;",
    "((void (*)(int, int))p)(a, b);",
  ];
  expect(statements.filter(isFound)).toEqual([]);
});

test("the C has no comma operators: write two statements", () => {
  const files = readdirSync(join(ROOT, NATIVE), { recursive: true, encoding: "utf8" }).filter((one) =>
    /\.[ch]$/.test(one),
  );
  expect(files.length).toBeGreaterThan(40);
  expect(files.flatMap((file) => commaOperators(read(`${NATIVE}/${file}`)).map((line) => `${file}:${line}`))).toEqual(
    [],
  );
});
