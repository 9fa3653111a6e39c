import { execSync } from "node:child_process";
import { expect, test } from "vitest";
import { shellQuoted, windowsQuoted } from "../../sim/text/shell.ts";

test("this machine's shell passes each quoted word on unchanged", () => {
  const words = [
    "my runs/a.yaml",
    "",
    "it's",
    'a={"b": "c & d"}',
    "p99=< 1s",
    "loss=1%",
    "a,b",
    "@x",
    "(a|b)^",
    "x=a\\",
  ];
  if (process.platform !== "win32") words.push("$HOME", "`pwd`", "*", "~", "a\nb");
  const command = [process.execPath, "-p", "JSON.stringify(process.argv.slice(1))", ...words].map(shellQuoted);
  expect(JSON.parse(execSync(command.join(" "), { encoding: "utf8" }))).toEqual(words);
});

test.each([
  [".splitbrain\\a.yaml", ".splitbrain/a.yaml"],
  ["C:\\My Runs\\a.yaml", '"C:/My Runs/a.yaml"'],
  ["raft,abd", '"raft,abd"'],
  ["it's $5.yaml", "'it''s $5.yaml'"],
])("on Windows, %s is written as %s", (word, written) => {
  expect(windowsQuoted(word)).toBe(written);
});
