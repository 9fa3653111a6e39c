import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import { expect, test } from "vitest";
import { judgeHistories } from "../../sim/cli/check/judge.ts";
import { jsonText } from "../../sim/cli/check/report.ts";
import { verdictSchema } from "../../sim/reference/verdict-schema.ts";
import { emptyFolder } from "./cli.ts";

const options = { model: undefined, consistency: undefined, format: undefined, budget: undefined, lattice: true, isBlackBox: false, verify: true };
const operation = (process: number, f: string, asked: string, returned: string, type = "ok"): string => `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}\n{:process ${process}, :type :${type}, :f :${f}, :value ${returned}}\n`;

const histories = {
  "pass.edn": operation(0, "write", "1", "1") + operation(1, "read", "nil", "1"),
  "fail.edn": operation(0, "write", "1", "1") + operation(1, "read", "nil", "nil") + operation(1, "write", "3", "3", "info"),
  "skew.edn": operation(0, "txn", "[[:append x 1]]", "[[:append x 1]]") + operation(1, "txn", "[[:r x nil]]", "[[:r x []]]"),
  "lost.edn": operation(0, "send", "[[:send x 1]]", "[[:send x [0 1]]]") + operation(0, "send", "[[:send x 2]]", "[[:send x [1 2]]]") + operation(1, "poll", "[[:poll]]", "[[:poll {x [[1 2]]}]]"),
  "counter.edn": operation(0, "add", "1", "1") + operation(1, "add", "2", "3") + operation(1, "read", "nil", "3"),
  "cut.edn": operation(0, "read", "nil", "7") + operation(1, "write", "3", "3") + operation(0, "read", "nil", "3"),
  "bad.edn": "{:process 0, :type :done}",
};

const isObject = (value: unknown): value is { readonly [name: string]: unknown } => typeof value === "object" && value !== null && !Array.isArray(value);

test("what is printed as JSON keeps to its schema, a list of numbers in one line", async () => {
  const folder = emptyFolder();
  const files = Object.entries(histories).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  });
  // Readers take further fields as they come; here each must be described.
  const closed: object = JSON.parse(JSON.stringify(verdictSchema), (_, value: unknown) => (isObject(value) && isObject(value["properties"]) ? { ...value, additionalProperties: false } : value)) as object;
  const validate = new Ajv().compile(closed);
  const mustFit = async (names: readonly string[], initial?: string): Promise<unknown> => {
    const text = jsonText(await judgeHistories(names, { ...options, initial }));
    expect(text).not.toMatch(/^\s+\d+,?$/m);
    const json: unknown = JSON.parse(text);
    validate(json);
    expect(validate.errors).toBeNull();
    return json;
  };
  expect(await mustFit(files)).toMatchObject({ verdict: "fail", histories: [{ verdict: "pass" }, { verdict: "fail" }, { verdict: "fail" }, { verdict: "fail" }, { verdict: "pass", answers: "new" }, { verdict: "fail", explanation: { hint: expect.stringContaining("--initial 7") as string } }], errors: [{ column: 1 }, { column: 20 }] });
  expect(await mustFit(files.slice(0, 1))).toMatchObject({ verdict: "pass", format: "jepsen-edn", explanation: { witness: [{ part: "", order: [0, 1] }] } });
  for (const file of files.slice(1, 6)) await mustFit([file]);
  expect(await mustFit(files.slice(5, 6), "unknown")).toMatchObject({ verdict: "pass", initial: [{ part: "", value: 7 }] });
});

test("checking a history leaves no signal handler in a process that had none of ours", async () => {
  const file = join(emptyFolder(), "pass.edn");
  writeFileSync(file, histories["pass.edn"]);
  await judgeHistories([file], options);
  expect(process.listeners("SIGTERM").map(({ name }) => name)).not.toContain("hear");
});
