// @module-tag programs
// @module-tag extended
/** The channel for assertions, as real programs write to it. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect } from "vitest";
import { splitbrain } from "../../cli/cli.ts";
import { ROOT } from "../../house/source.ts";
import { programTest } from "../../guests/programs/support.ts";
import { bash, script, simulate, store, storeProject } from "./support.ts";

const alone = (command: string[], scenario: object = {}, folder?: string) =>
  simulate(undefined, { services: { one: { command, restart: "no" } }, ...scenario }, folder);

programTest("a false `always` fails the run, even on a full disk just before a crash", () => {
  const faults = [
    { at: "10ms", for: "1s", diskFull: "one" },
    { at: "100ms", crash: "one" },
  ];
  const line = `{"always": "the stock is not negative", "holds": false, "details": {"stock": -1}, "at": "shop.sh:3"}`;
  expect(alone(bash(`sleep 0.05; record '${line}'; sleep 9`), { faults }).results["always"]).toMatch(
    /^fail: the stock is not negative {"stock":-1} \(shop.sh:3\), on one at /,
  );
});

programTest("records are counted, whether they come in pieces, without a line break, or to a truncated file", () => {
  const { services, verdict } = alone(
    bash(`f=$SPLITBRAIN_ASSERTIONS
      exec 4>$f; printf '{"always":"é",' >&4; (record '{"always":"é","holds":true}'); printf '"holds":true}' >&4
      printf '\\xef\\xbb\\xbf{"sometimes":"b","holds":false}\\r\\n\\n{"sometimes":"b","holds":true}\\n' > $f
      record '{"always":"c","declare":true}'
      printf '{"always":"é","holds":true,"details":"%20000s"}\\n' . | cat >> $f`),
  );
  expect(verdict).toBe("pass");
  expect(services!.namedAssertions).toEqual([
    { kind: "always", name: "é", held: 3, failed: 0 },
    { kind: "sometimes", name: "b", held: 1, failed: 1 },
    { kind: "always", name: "c", held: 0, failed: 0 },
  ]);
});

programTest("a line that is not understood makes the verdict unknown, and is quoted", () => {
  const lines = [`record '{"allways":"a"}'`, `printf '{"always":' >> $SPLITBRAIN_ASSERTIONS`, `record '{"type":"ok"}'`];
  const { verdict, results } = alone(bash(`record '{"always":"a","holds":true}'; ${lines.toReversed().join("; (")}))`));
  expect(verdict).toBe("unknown");
  expect(results["records"]).toMatch(
    /^unknown: 3 lines .* only a command of the test can record operations: {"type":"ok"}$/,
  );
});

programTest(
  "`splitbrain/assert` works under `command`, and a kill at a fault point ends the process at that line",
  () => {
    const folder = storeProject({
      "app.mjs": `import { appendFileSync, existsSync, readFileSync } from "node:fs";
      import { always, faultPoint, sometimes } from "./assert.mjs"; // splitbrain/assert
      const steps = existsSync("steps") ? readFileSync("steps", "utf8") : "";
      sometimes(steps === "never", "an unusual start");
      always(steps !== "ab a", "no step is half done", { steps, big: 1n });
      if (steps === "never") always(true, "an unreached assertion");
      for (const _ of steps === "" ? [1, 2, 3] : []) {
        appendFileSync("steps", "a");
        faultPoint("between");
        appendFileSync("steps", "b ");
      }`,
    });
    buildSync({ entryPoints: [join(ROOT, "sim/assert.ts")], outfile: join(folder, "assert.mjs"), format: "esm" });
    const faults = [{ when: "between", nth: 2, for: "10ms", kill: "emitter" }];
    const { results, services } = alone([process.execPath, "app.mjs"], { faults }, folder);
    expect(results["always"]).toMatch(/^fail: no step is half done {"steps":"ab a","big":"1"} \(app.mjs:5\)/);
    expect(services!.namedAssertions!.map(({ name, held, failed }) => [name, held, failed])).toEqual([
      ["an unusual start", 0, 2],
      ["no step is half done", 1, 1],
      ["an unreached assertion", 0, 0],
    ]);
  },
);

programTest("a hunt adds up the assertions of all runs, and a merge of its journal does too", async () => {
  const cwd = storeProject();
  const check = bash(`record '{"always":"a","holds":true}'; record '{"always":"a","holds":true}'
    record '{"sometimes":"b","holds":false}'; record '{"always":"c","declare":true}'`);
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 1, services: store, test: { check }, duration: "2s" }));
  const flags = "--runs 3 --seed 1 --workers 1 --rounds 1".split(" ");
  const lines = [
    "? always “c”: never reached",
    "? sometimes “b”: never true; false 3 times in 3 runs",
    "✓ always “a”: held 6 times in 3 runs",
  ];
  const journals = (): string[] => readdirSync(join(cwd, ".splitbrain")).map((name) => `.splitbrain/${name}`);
  const expected = lines.map((line) => `  ${line}\n`).join("");
  expect((await splitbrain(["hunt", "s.yaml", ...flags], { cwd })).stdout).toContain(expected);
  expect((await splitbrain(["merge", ...journals(), "--allow-commands"], { cwd })).stdout).toContain(expected);
});

const step = (name: string, body = "sleep 0.03"): [string, string] => [
  `template/${name}`,
  script(`echo +${name}; ${body}; echo -${name}`),
];
const template = (steps: [string, string][], scenario: object = {}) =>
  simulate({ template: "template" }, scenario, storeProject(Object.fromEntries(steps)));

programTest("a template runs one `first_`, then drivers of which a serial one runs alone, and then `finally_`", () => {
  const names = ["first_a", "first_b", "parallel_driver_p", "serial_driver_s", "anytime_a", "finally_f", "helper_h"];
  const { lines, verdict } = template(names.map((name) => step(name)));
  expect(verdict).toBe("pass");
  expect(lines.join(" ")).toMatch(/^\+first_(.) -first_\1( [+-](parallel|serial|anytime)\w+)+ \+finally_f -finally_f$/);
  const drivers = lines.filter((line) => line.includes("driver")).map((line) => line.slice(0, 2));
  let [running, most] = [0, 0];
  for (const [at, mark] of drivers.entries()) {
    if (mark === "+s") expect([running, drivers[at + 1]]).toEqual([0, "-s"]);
    running += mark[0] === "+" ? 1 : -1;
    most = Math.max(most, running);
  }
  expect([drivers.includes("+s"), most > 1, lines.includes("+anytime_a")]).toEqual([true, true, true]);
});

programTest("a singleton driver runs once, and `eventually_` stops it", () => {
  const { lines, verdict } = template([step("singleton_driver_a", "ask hang"), step("eventually_e")]);
  expect([verdict, lines]).toEqual(["pass", ["+singleton_driver_a", "+eventually_e", "-eventually_e"]]);
});

programTest("a driver that exits with an error while no fault is active fails the run", () => {
  const { results } = template([step("parallel_driver_p", `[ $SPLITBRAIN_ITERATION = 0 ] || exit 4`)]);
  expect(results["client"]).toMatch(/^fail: .*parallel_driver_p` exited with code 4/);
});

programTest("a `finally_` command that starts too early passes later, but one that needs a retry fails", () => {
  const check = (body: string) =>
    template([step("parallel_driver_p"), step("finally_f", body)], { duration: "4s", workload: { until: "300ms" } })
      .results["check"];
  expect(check("[ $(date +%S) -ge 3 ] || exit 1")).toMatch(/^pass: .*a rerun that started it later/);
  expect(check("cd $SPLITBRAIN_TEST_DIR; [ -e drained ] || { touch drained; exit 1; }")).toMatch(/^fail: /);
  expect(check("[ $(date +%S) -ge 3 ] || exit 7; exit 9")).toMatch(/^fail: .*code 7.*later also failed: .*code 9/s);
});
