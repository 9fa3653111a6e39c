/** The writes that a story's reads saw, the steps that a long request keeps, and shrinking from the story. */
import { expect, test } from "vitest";
import { attempter, shrink } from "../../sim/campaign/shrink/shrink.ts";
import { changeStepLine } from "../../sim/explain/changes.ts";
import { defineArchitecture, ms, run } from "../../sim/library.ts";
import { slow } from "../cases.ts";

const eventually = {
  "no order is free"({ db }: any, check: any) {
    for (const { key, value } of db.scan("order/")) check(value > 0, `${key} was free`, key);
  },
};

const handlers = {
  *buy({ key }: any, { db }: any): any {
    yield* db.write(`order/${key}`, (yield* db.read("price")) ?? 0);
  },
  *reprice(_: any, { db, sleep }: any): any {
    yield* db.delete("price");
    yield* sleep(ms(200));
    yield* db.write("price", 12);
  },
  *giveAway(_: any, { db }: any): any {
    yield* db.write("price", 0);
  },
  *bill(_: any, { db }: any): any {
    const price = yield* db.read("price");
    for (let n = 0; n < 20; n += 1) {
      const discount = yield* db.read(`discount/${n}`);
      yield* db.write(`order/${n}`, price - discount);
    }
  },
  *discount(_: any, { db }: any): any {
    yield* db.write("discount/9", 10);
  },
};

const shopOf = (db: string): any =>
  defineArchitecture({
    name: "shop",
    uses: { db },
    initial: { db: { price: 10 } },
    services: { api: handlers },
    eventually,
  } as any);

function textOf(operations: readonly string[], rest = ""): string {
  const script = operations.map((one, at) => `{ client: c${(at % 4) + 1}, ${one} }`).join();
  return `{ version: 1, protocol: shop, duration: 14s, workload: { clients: 4, script: [${script}] }, ${rest} }`;
}

function linesOf(operations: readonly string[], db = "raft", rest = ""): string[] {
  const story = run(textOf(operations, rest), { protocols: { shop: shopOf(db) } }).changeStory!;
  return story.steps.map((step) => changeStepLine(step, story).replace(/ \[.*\]$/, ""));
}

const readIn = (lines: readonly string[]) => lines.find((line) => line.includes("db.read(price)"));

test("a request that raced with the read is shown in full", () => {
  const lines = linesOf(["at: 1s, reprice: k", "at: 1.1s, buy: k"]);
  expect(readIn(lines)).toMatch(/^B: .* returns no value \(deleted by A at 1\.0\d+s\)$/);
  expect(lines).toContain("A: api-1 calls db.write(price, 12)");
});

test("of a request that had ended, only the write is shown", () => {
  const lines = linesOf(["at: 1s, reprice: k", "at: 2s, giveAway: k", "at: 3s, buy: k"]);
  expect(lines.filter((line) => line.startsWith("A:"))).toEqual([
    "A: api-1 calls db.write(price, 0) (other steps omitted)",
  ]);
  expect(readIn(lines)).toMatch(/returns 0 \(written by A at 2\.0\d+s\)$/);
});

test("no write is named if two concurrent ones stored the value", () => {
  expect(readIn(linesOf(["at: 1s, giveAway: k", "at: 1s, giveAway: k", "at: 3s, buy: k"]))).toMatch(/returns 0$/);
});

test("a stale read is attributed to the write of its value, and of equal writes only the last is named", slow, () => {
  const lagging = "options: { db: { readFrom: backups, applyLag: 500ms } }";
  const readAfter = (second: string) =>
    readIn(linesOf(["at: 2s, giveAway: k", `at: 4s, ${second}: k`, "at: 4.3s, buy: k"], "primary-backup-kv", lagging));
  expect(readAfter("reprice")).toMatch(/returns 0 \(written by A at 2\.0\d+s\)$/);
  expect(readAfter("giveAway")).toMatch(/returns 0 \(last written by A at 4\.0\d+s\)$/);
});

test("a long request keeps the reads of the failed round and those before its loop, and folds the others", () => {
  const reads = linesOf(["at: 1s, discount: k", "at: 2s, bill: k"]).filter((line) => line.includes("db.read"));
  expect(reads).toEqual([
    "B: api-1 calls db.read(price): returns 10",
    expect.stringMatching(/db\.read\(discount\/9\): returns 10 \(written by A at 1\.0/),
  ]);
});

test("the first attempt of shrinking keeps only the story's operations, and drops an unrelated crash", async () => {
  const others = Array.from({ length: 26 }, (_, n) => `at: ${3000 + 100 * n}ms, buy: k${n + 3}`);
  const crash = "faults: [{ at: 6s, for: 100ms, crash: api-1 }]";
  const text = textOf(["at: 1s, reprice: k1", "at: 1.1s, buy: k2", ...others], crash);
  const protocols = { shop: shopOf("raft") };
  const attempt = attempter({ text, file: "-", overrides: [], mostEvents: 1e6 }, { protocols });
  const [target] = (await attempt(text)).failures;
  const shrunk = await shrink(text, { attempt, protocols, target: target!, mostAttempts: 1 });
  expect(shrunk).toMatchObject({ attempts: 1, faults: 0, operations: 2 });
});

test("a rule that only compares two scans follows the missing row, and the scans that went past it", () => {
  const invoices = defineArchitecture({
    name: "invoices",
    uses: { db: "raft", books: "raft" },
    services: {
      shop: {
        *bill({ value }: any, { db, sleep }: any): any {
          if (value === 1) yield* sleep(ms(1000));
          yield* db.write(`invoice/${value}`, value);
        },
      },
      exporter: {
        *copy(_: any, { db, books }: any): any {
          for (const { key, value } of yield* db.scan("invoice/", { after: yield* books.read("cursor") }))
            yield* books.batch([
              { write: key, value },
              { write: "cursor", value: key },
            ]);
        },
      },
    },
    every: { "exporter.copy": ms(400) },
    eventually: {
      "all are copied": ({ db, books }: any, check: any) =>
        check(db.scan("invoice/").length === books.scan("invoice/").length, "one is missing"),
    },
  } as any);
  const text = textOf(["at: 1s, bill: k, value: 1", "at: 1.1s, bill: k, value: 2"], "roles: { db: 1, books: 1 }");
  const story = run(text, { protocols: { shop: invoices as any } }).changeStory!;
  expect(story.key).toBe("invoice/1");
  expect(story.steps.map((step) => changeStepLine(step, story)).join("\n")).toMatch(
    /db\.scan.*returns \[\{key: invoice\/2[^]*db stores invoice\/1[^]*after: invoice\/2.*returns \[\]/,
  );
});
