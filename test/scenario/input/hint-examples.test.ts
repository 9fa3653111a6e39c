/** The examples that error messages give can be pasted into a scenario. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faultKinds } from "../../../sim/scenario/format/faults.ts";
import { scenarioShape } from "../../../sim/scenario/format/index.ts";
import { exampleOf, faultExample } from "../../../sim/scenario/reading/examples.ts";
import type { FieldsShape } from "../../../sim/scenario/reading/shape.ts";
import { bundledContext } from "../bundled.ts";
import { mistakesIn } from "../support.ts";

const keysOf = (protocol: string, section: string): [string, string][] =>
  Object.entries((scenarioShape(protocols[protocol], [protocol], false).fields[section] as FieldsShape).fields).map(
    ([key, shape]) => [key, `${section}: { ${key}: ${exampleOf(shape)} }`],
  );

/** `TEXT` and `NAME` stand for names that only the user knows. */
const refused = (lines: readonly string[], protocol = "raft"): string[] =>
  lines
    .filter((line) => !/TEXT|NAME/.test(line))
    .flatMap((line) =>
      mistakesIn(`version: 2\nprotocol: ${protocol}\n${line}`, bundledContext).map(
        ({ message }) => `${line}: ${message}`,
      ),
    );

test.each([
  ["network", ["queue"]],
  ["workload", ["txn", "crossShard"]],
  ["clocks", []],
  ["disk", []],
])("each key of %s, except %j, which need other settings", (section, except: string[]) => {
  expect(refused(keysOf("raft", section).flatMap(([key, line]) => (except.includes(key) ? [] : line)))).toEqual([]);
});

/** Their refusals name the other option that they need. */
const DEPENDENT = ["prefetch", "sharedTransactionalId"];

test.each(Object.keys(protocols))("each option of %s", (name) => {
  const lines = keysOf(name, "options").flatMap(([key, line]) => (DEPENDENT.includes(key) ? [] : line));
  expect(refused(lines, name)).toEqual([]);
});

test("each fault that needs no other setting, protocol or service", () => {
  const kinds = Object.entries(faultKinds).filter(([kind]) => !["slowCpu", "twin", "upgrade"].includes(kind));
  const errors = refused(kinds.map(([kind, one]) => `faults: [${faultExample(kind, one)}]`));
  expect(errors.filter((error) => !error.endsWith("requires `services`"))).toEqual([]);
});

test.each([
  ["protocol: raft\nexplore: { zzz: 1 }", "splitbrain describe explore"],
  ["protocol: raft\nfaults: [{ random: { kinds: [zzz] } }]", "splitbrain list faults --long"],
  ["protocol: cassandra\noptions: { write_consistency: zzz }", "splitbrain describe cassandra options"],
  ["services: { api: { command: a, zzz: 1 } }", "splitbrain describe services"],
])("%j gets at most eight names, and a command for the rest", (text, command) => {
  const { message, hint = "" } = mistakesIn(`version: 2\n${text}`, bundledContext).find(({ message }) =>
    message.includes("zzz"),
  )!;
  expect(message + hint).toContain(command);
  expect(`${message} ${hint}`.split(", ").length).toBeLessThanOrEqual(9);
});
