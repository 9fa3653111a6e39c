import { expect, test, vi } from "vitest";
import { assertProperty, defineInvariant, run } from "../../sim/index.ts";
import { emptyFolder } from "../cli/cli.ts";

const NAME = "bad\u001b[2Jname\u0007";
const SHOWN = "bad␛[2Jname␇";

test("the library runs a paper's example by its name", () => {
  expect(run("raft/textbook/figure-7").verdict).toBe("pass");
  expect(() => run("raft/textbook/figure-77")).toThrow("Did you mean `raft/textbook/figure-7`?");
});

test("the library's errors and warnings show control characters as symbols", async () => {
  expect(() => run({ version: 1, protocol: "raft", [NAME]: 1 } as any)).toThrow(/^[\P{Cc}\n]*bad[\P{Cc}\n]*$/u);
  expect(() => run({ version: 1, protocol: "raft", duration: "1s" }).metric!(NAME)).toThrow(SHOWN);
  const invariants = [defineInvariant(NAME, (node) => node.term < 1)];
  await expect(assertProperty("raft", { invariants, search: "basic", runs: 1, out: emptyFolder() })).rejects.toThrow(
    SHOWN,
  );
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  run(
    { version: 1, protocol: "raft", duration: "1s" },
    { invariants: [defineInvariant(NAME, (node) => !node.missing)] },
  );
  const printed = warn.mock.calls.join();
  warn.mockRestore();
  expect(printed).toContain(SHOWN);
});
