/** Patroni reads its files with PyYAML, which follows YAML 1.1. */
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { entriesOf } from "../../../sim/configuration/files.ts";

function valueIn(protocol: string, written: string): string {
  const { formats } = protocols[protocol]!.preset!.settings.files;
  return entriesOf(`ttl: ${written}\n`, formats)[0]!.text;
}

test.each([
  ["060", "48"],
  ["2_000_000", "2000000"],
  ["1:30", "90"],
  ["0b101", "5"],
  ["0x1F", "31"],
  ["0", "0"],
  ["'2_000'", "2_000"],
  ["10.0.0.1:2379", "10.0.0.1:2379"],
])("Patroni reads %s as %s", (written, read) => {
  expect(valueIn("patroni", written)).toBe(read);
});

test("other systems keep YAML 1.2", () => {
  expect(valueIn("mongodb", "060")).toBe("60");
});
