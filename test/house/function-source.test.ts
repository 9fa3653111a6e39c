/** Reading a function's source is fragile, so one module does it. */
import { expect, test, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { assertProperty, defineInvariant, run } from "../../sim/index.ts";
import { codeOf, sourceFiles } from "./source.ts";

test("only one module spells out the reading of a function's source", () => {
  // Other spellings, such as `hooks.map(String)`, show only at run time, in the next test.
  const reads = /Function\.prototype\.toString|\bString\((handler|rule|fn)\)|\b(handler|rule|fn)\.toString\(/;
  // The simulated Node.js implements that method for its guests.
  const files = sourceFiles("sim", "protocols", "viz").filter((file) => !file.startsWith("sim/guests/async/"));
  expect(files.filter((file) => reads.test(codeOf(file)))).toEqual(["sim/protocol/variants/function-source.ts"]);
});

test("no other module reads a function's source while a variant, its invariants, its walks and an architecture run", async () => {
  const readers = new Set<string | undefined>();
  const { toString } = Function.prototype;
  const spy = vi.spyOn(Function.prototype, "toString").mockImplementation(function (this: unknown) {
    readers.add(/\/((?:sim|protocols)\/[\w/.-]+\.ts)/.exec(new Error().stack!.replaceAll("\\", "/"))?.[1]);
    return toString.call(this);
  });
  try {
    const paxos: any = protocols["multi-paxos"];
    const query = (...given: unknown[]) => paxos.rules.query(...given);
    const onStart = (...given: unknown[]) => paxos.onStart(...given);
    const both = (origin: string) => [
      defineInvariant(`${origin} short`, (node) => node.commitIndex >= 0),
      {
        name: `${origin} full`,
        summary: "",
        begin: () => ({}),
        onChange: (_: unknown, node: string, view: any) =>
          view.shown(node).term < 0 ? { message: "a negative term", nodes: [node] } : undefined,
      },
    ];
    const invariants = [...paxos.invariants, ...both("own")];
    await assertProperty(
      { ...paxos, name: "own", onStart, rules: { ...paxos.rules, query }, invariants },
      { search: "basic", runs: 2, walks: true, probe: true, invariants: both("added") },
    );
    run("architectures/dual-write");
  } finally {
    spy.mockRestore();
  }
  expect([...readers].filter(Boolean)).toEqual(["sim/protocol/variants/function-source.ts"]);
});
