/**
 * Generates what a user of the previous release might have written, from what is new since then, and runs it on both
 * builds. Our own programs wrap no hook and take none of our names, so compare.test.ts cannot find these breaks.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { isNightly } from "../cases.ts";
import { ROOT } from "../house/source.ts";
import { ADVICE, isCorrected } from "./differences.ts";
import { previousRelease } from "./previous.ts";

const libraryOf = (root: string) => import(/* @vite-ignore */ pathToFileURL(join(root, ".dist/index.js")).href);
const now = await libraryOf(ROOT);
const before = isNightly ? await libraryOf(previousRelease()) : now;

const SHORT = { version: 1, duration: "3s", expect: { invariants: true } };
const added = (then: object = {}, today: object = {}) => Object.keys(today).filter((name) => !(name in then));

/** Wraps each hook and rule, and returns the verdict and the types and fields that each returned. */
function wrappedRun(library: any, base: any) {
  const types: Record<string, Set<string>> = {};
  const fields: Record<string, Set<string>> = {};
  const wrap = (name: string, hook: Function) =>
    function (this: unknown, ...given: unknown[]) {
      const result = hook.apply(this, given);
      const collection = ["SortedMap", "Log"].find((one) => result instanceof library[one]);
      if (result !== undefined && result !== null)
        (types[name] ??= new Set()).add(collection ?? (Array.isArray(result) ? "array" : typeof result));
      if (result?.constructor === Object) for (const key of Object.keys(result)) (fields[name] ??= new Set()).add(key);
      return result;
    };
  const wrapAll = (table: object, prefix: string) => {
    const hooks = Object.entries(table).filter(([, value]) => typeof value === "function");
    return { ...table, ...Object.fromEntries(hooks.map(([name, hook]) => [name, wrap(prefix + name, hook)])) };
  };
  const protocol = { ...wrapAll(base, ""), name: "mine", ...(base.rules && { rules: wrapAll(base.rules, "rules.") }) };
  const { verdict } = library.run({ ...SHORT, protocol, faults: [{ at: "1500ms", for: "500ms", crash: "random" }] });
  return { verdict, types, fields };
}

function changedTypes(then: ReturnType<typeof wrappedRun>, today: ReturnType<typeof wrappedRun>): string[] {
  const changed = Object.entries(then.types).flatMap(([hook, types]) =>
    [...(today.types[hook] ?? [])].filter((type) => !types.has(type)).map((type) => `${hook} returns ${type}`),
  );
  const missing = Object.entries(then.fields).flatMap(([hook, fields]) =>
    [...fields]
      .filter((field) => today.types[hook] && !today.fields[hook]?.has(field))
      .map((field) => `${hook} returns no ${field}`),
  );
  return [...changed, ...missing];
}

test("a hook that returns another type or loses a field is noticed", () => {
  const returning = (value: unknown) => wrappedRun(now, { ...now.protocols.abd, replicated: () => value });
  expect(changedTypes(returning({}), returning(now.SortedMap.of()))).toEqual(["replicated returns SortedMap"]);
  expect(changedTypes(returning({ a: 1 }), returning({ b: 1 }))).toEqual(["replicated returns no a"]);
});

/** Returns what a variant reads from its own option of that name. */
function ownOption(library: any, name: string, option: string): unknown {
  const base = library.protocols[name];
  let value: unknown;
  const protocol = {
    ...base,
    name: "mine",
    options: { ...base.options, [option]: { type: "text", default: "", summary: "Mine." } },
    onStart(state: unknown, ctx: any) {
      value = ctx.options[option];
      base.onStart?.(state, ctx);
    },
  };
  library.run({ ...SHORT, protocol, options: { [option]: "my value" } });
  return value;
}

/** Each of three nodes counts one event. */
function ownMetric(library: any, metric: string): unknown {
  const protocol = library.defineProtocol({
    name: "mine",
    boot: () => ({}),
    onStart: (_: unknown, ctx: any) => ctx.emit("started", {}),
    onMessage: {},
    onRequest: {},
    metrics: { [metric]: { kind: "count", event: "started", summary: "Mine." } },
  });
  return library.run({ ...SHORT, protocol, nodes: 3 }).metrics[`${metric}.count`];
}

/** A program that the previous release refused is no break. */
function expectKept(label: string, program: (library: any) => unknown): void {
  const outcomeOn = (library: any) => {
    try {
      return program(library);
    } catch (error) {
      return error;
    }
  };
  const then = outcomeOn(before);
  if (!(then instanceof before.InputError)) expect.soft(outcomeOn(now), label).toEqual(then);
}

describe.runIf(isNightly)("a program for the previous release works if it", () => {
  const names = Object.keys(before.protocols);
  const newIn = (tableOf: (protocol: any) => object | undefined) =>
    names.flatMap((name) =>
      added(tableOf(before.protocols[name]), tableOf(now.protocols[name])).map(
        (one) => [name, one.replace(/^sb_/, "")] as const,
      ),
    );

  test.each(names)("wraps each hook of %s", (name) => {
    const then = wrappedRun(before, before.protocols[name]);
    const today = wrappedRun(now, now.protocols[name]);
    expect(then.types).toHaveProperty("boot");
    expect(today.verdict).toBe(then.verdict);
    expect(
      changedTypes(then, today).filter((one) => !isCorrected(`wrapped ${name}`, one)),
      ADVICE,
    ).toEqual([]);
  });

  test.each(newIn(({ options }) => options))("gives %s its own option %s", (name, option) => {
    expect([before, now].map((library) => ownOption(library, name, option))).toEqual(["my value", "my value"]);
  });

  test("has its own metric with each new name", () => {
    const [then, today] = [before, now].map((library) => library.run("lww-register/partition-heals").metrics);
    expect(ownMetric(before, "mine")).toBe(3);
    for (const metric of added(then, today).map((one) => one.replace(/(\.count|Ns)$/, "")))
      expectKept(metric, (library) => ownMetric(library, metric));
  });

  const settings = newIn((one) => (one.sb_preset === undefined ? one.properties?.modelled : one.options));
  test.each(settings)("has a placeholder in %s's setting %s", (protocol, setting) => {
    const scenario = JSON.stringify({ ...SHORT, protocol, options: { properties: "file" } });
    for (const file of ["=", ": ", " "].map((separator) => `${setting}${separator}\${VALUE}\n`))
      expectKept(file, (library) => library.run(scenario, { files: { file } }).verdict);
    expect.hasAssertions();
  });
});
