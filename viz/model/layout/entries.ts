/** Plain data in a few characters, for cells; and which cells of a row differ. */
import { increment } from "../../../sim/data/maps.ts";
import { stepsText } from "../../../sim/explain/operation.ts";
import { formatValue } from "../../../sim/explain/value.ts";
import { briefText, plainText } from "./plainText.ts";
import { isRecord } from "../../../sim/data/is-record.ts";

type PlainRecord = { readonly [key: string]: unknown };

/** The term of a log's entry, or -1. */
export function termOf(entry: unknown): number {
  return isRecord(entry) && typeof entry["term"] === "number" ? entry["term"] : -1;
}

/** The same, or else its epoch. */
export function epochOf(entry: unknown): number {
  return termOf(entry) < 0 && isRecord(entry) && typeof entry["epoch"] === "number" ? entry["epoch"] : termOf(entry);
}

/** What a log's entry says, without its term: `k3 = 17`, `read k3`, `no-op`. */
export function entryText(entry: unknown): string {
  if (!isRecord(entry)) return briefText(entry, 40);
  const { term: _, ...rest } = entry;
  if (termOf(entry) >= 0 && Object.keys(rest).length === 0) return `term ${termOf(entry)}`;
  if (isRecord(rest["configuration"])) return configurationText(rest["configuration"]);
  // An oplog entry is a time and a write, or a time alone.
  if (isRecord(rest["write"])) return commandText(rest["write"]);
  const command = "command" in rest ? rest["command"] : Object.keys(rest).join() === "time" ? null : rest;
  if (command === null) return "no-op";
  return isRecord(command) ? commandText(command) : briefText(command, 40);
}

/** `voters n1 n2 n3, learners n4`, or `joint n1 n2 n3 → n3 n4 n5`. */
function configurationText({ voters, oldVoters, learners }: PlainRecord): string {
  const names = (nodes: unknown): string => (Array.isArray(nodes) ? nodes.join(" ") : "");
  const voting = names(oldVoters) === "" ? `voters ${names(voters)}` : `joint ${names(oldVoters)} → ${names(voters)}`;
  return names(learners) === "" ? voting : `${voting}, learners ${names(learners)}`;
}

/** A command that looks like a client's operation reads like one. */
function commandText(command: PlainRecord): string {
  const { f, key, value } = command;
  if (typeof f !== "string") return typeof key === "string" && value !== undefined ? `${key} = ${briefText(value, 24)}` : plainText(command);
  if (Array.isArray(command["commands"])) return `${command["commands"].length} commands`;
  const where = typeof key === "string" ? key : "";
  if (f === "txn" && Array.isArray(value)) return stepsText(value, false);
  if (f === "write") return `${where} = ${briefText(value, 24)}`;
  if (f === "update" && isRecord(value) && "value" in value)
    return `update ${where} = ${briefText(value["value"], 24)}`;
  if (f === "cas" && Array.isArray(value)) return `${where}: ${briefText(value[0], 12)} → ${briefText(value[1], 12)}`;
  return value === null || value === undefined ? `${f} ${where}`.trim() : `${f} ${where} ${briefText(value, 20)}`.trim();
}

/**
 * A record's value in a cell: `17` for `{ value: 17, node: "n1" }`; what stands beside it apart, with its fields' names where there
 * is room for them; and all of it in full.
 */
export function cellText(value: unknown, isNamed = false): { main: string; rest: string; full: string } {
  if (!isRecord(value) || !("value" in value)) return { main: plainText(value), rest: "", full: formatValue(value, 400) };
  const { value: main, ...rest } = value;
  const beside = Object.entries(rest).reverse();
  return {
    main: plainText(main),
    rest: beside.map(([name, field]) => `${isNamed ? `${name} ` : ""}${plainText(field)}`).join(isNamed ? ", " : " "),
    full: Object.entries(value).map(([name, field]) => `${name} ${formatValue(field, 60)}`).join(", "),
  };
}

/**
 * For each of a row's values, a number: equal values have equal ones. The most frequent has 0, and so has whatever has
 * no value at all; of equally frequent ones, the first.
 */
export function variants(values: readonly unknown[]): number[] {
  const texts = values.map((value) => (value === undefined ? undefined : JSON.stringify(value)));
  const counts = new Map<string, number>();
  for (const text of texts) if (text !== undefined) increment(counts, text);
  const ranked = [...counts].sort((a, b) => b[1] - a[1]).map(([text]) => text);
  return texts.map((text) => (text === undefined ? 0 : ranked.indexOf(text)));
}
