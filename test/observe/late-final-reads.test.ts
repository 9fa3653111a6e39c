import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { models } from "../../sim/check/index.ts";
import { run } from "../../sim/index.ts";
import { testedProtocols } from "../registry.ts";

const eventualOf = ({ expectations }: ReturnType<typeof run>) => expectations.find(({ name }) => name === "eventual")!;
const readable = testedProtocols.filter((name) => Object.hasOwn(models, String(protocols[name]!.model)));

test.each(readable)("%s gets final reads that change nothing else", (protocol) => {
  const scenario = { version: 1, protocol, duration: "1s", workload: { rate: "30/s", keys: { count: 2 } } };
  const plain = run({ ...scenario, expect: { invariants: true } });
  const checked = run({ ...scenario, expect: { eventual: true } });
  const { verdict, detail } = eventualOf(checked);
  // That cart loses one of two concurrent adds.
  expect(verdict, detail).toBe(protocol === "crdt-lww-cart" ? "fail" : "pass");
  expect([checked.digest, checked.metrics, checked.history]).toEqual([plain.digest, plain.metrics, plain.history]);
});

test("they wait for a fault that outlasts the run, and name one that never ends", () => {
  const under = (fault: object) =>
    eventualOf(
      run({ version: 1, protocol: "crdt-g-set", duration: "500ms", faults: [fault], expect: { eventual: true } }),
    );
  expect(under({ at: "100ms", for: "8s", isolate: "n1" }).verdict).toBe("pass");
  expect(under({ at: "100ms", isolate: "n1" })).toMatchObject({
    verdict: "fail",
    detail: expect.stringContaining("(isolate)"),
  });
});

test("a run that stops early has none, so its verdict is unknown", () => {
  const result = run({
    version: 1,
    protocol: "raft",
    stop: { event: "election.won", after: "300ms" },
    expect: { eventual: true },
    guarantees: "off",
  });
  expect(eventualOf(result)).toMatchObject({ verdict: "unknown", detail: expect.stringContaining("no final reads") });
});
