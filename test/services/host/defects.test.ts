/** When an error inside a service fails the run. */
import { expect, test } from "vitest";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  "shelf.mjs": `import assert from "node:assert";
    import { createServer } from "node:http";
    let seats = 2;
    createServer(({ method }, response) => {
      if (method === "POST") assert.ok((seats -= 1) >= 0, "the flight is overbooked");
      response.end();
    }).listen(80);`,
  "careless.mjs": `import { createServer } from "node:http";
    const seats = [{ row: 1 }, { row: 2 }];
    createServer(({ method }, response) => response.end(method === "POST" ? String(seats.pop().row) : "")).listen(80);`,
  "late.mjs": `import { createServer } from "node:http";
    setTimeout(() => createServer((_, response) => response.end()).listen(80), 800);`,
  "impatient.mjs": `import assert from "node:assert";
    assert.ok(await fetch("http://late/").catch(() => false), "the database is not there");
    await import("./shelf.mjs");`,
  "test.mjs": `export const client = async () => void (await fetch("http://api/", { method: "POST" }));
    export const check = async () => (await fetch("http://api/")).ok;`,
});
const { simulate } = project(folder);

const bookings = (count: number) => ({
  version: 2,
  services: { api: { run: "shelf.mjs" } },
  test: "test.mjs",
  duration: "12s",
  workload: { script: Array.from({ length: count }, (_, at) => ({ at: `${2 + at}s`, client: "c1" })) },
});
const pauseAt = (at: string) => [{ at, pause: "api", for: "50ms" }];

test.each([
  ["without a fault", []],
  ["before the first fault", pauseAt("6s")],
])("a failed assertion %s fails the run", (_, faults) => {
  const { verdict, expectations } = simulate({ ...bookings(3), faults });
  expect(verdict).toBe("fail");
  expect(expectations.filter((result) => result.verdict === "fail")).toMatchObject([
    { name: "process.defects", place: "shelf.mjs:5", detail: expect.stringContaining("the flight is overbooked") },
  ]);
});

test.each([
  ["fails the run without a fault", [], "fail"],
  ["only qualifies the pass after a fault", pauseAt("1s"), "pass"],
])("a TypeError that kills a service %s", (_, faults, expected) => {
  const { verdict, metrics } = simulate({ ...bookings(3), services: { api: { run: "careless.mjs" } }, faults });
  expect([verdict, metrics["process.crashes"]]).toEqual([expected, 1]);
});

test("after a fault, it only qualifies the pass", () => {
  const { verdict, unchecked } = simulate({ ...bookings(3), faults: pauseAt("1s") });
  expect([verdict, unchecked?.[0]?.name]).toEqual(["pass", "process.defects"]);
});

test("a limit on defects accepts it", () => {
  const { verdict, metrics } = simulate({ ...bookings(3), expect: { "process.defects": "<= 1" } });
  expect([verdict, metrics["process.defects"]]).toEqual(["pass", 1]);
});

test("exiting until a dependency listens is no defect, and hides no later one", () => {
  const services = { api: { run: "impatient.mjs" }, late: { run: "late.mjs" } };
  const started = simulate({ ...bookings(2), services });
  expect(started.metrics["process.crashes"]).toBeGreaterThan(0);
  expect([started.verdict, started.metrics["process.defects"]]).toEqual(["pass", 0]);

  const overbooked = simulate({ ...bookings(3), services });
  expect([overbooked.verdict, overbooked.metrics["process.defects"]]).toEqual(["fail", 1]);
});
