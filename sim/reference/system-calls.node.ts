/**
 * The manual's list of system calls, from the table that the shim is compiled from. Each row of that table is a macro
 * call, `KIND(name, arguments…)`. `PARTLY`, `FAILS` and `STOPS` end with a note in quotes, and `AREA("title")` starts
 * a section.
 */
import { readFileSync } from "node:fs";
import { packagePath } from "../platform/package.node.ts";
import { codeList, definitions, prose } from "./markdown.ts";

export interface CallRow {
  readonly area: string;
  /**
   * The manual lists `KERNEL` calls as supported. An `OLDER` call is rewritten to a newer one. `STOPS` ends the run.
   */
  readonly kind: "SUPPORTED" | "PARTLY" | "KERNEL" | "OLDER" | "FAILS" | "STOPS";
  readonly name: string;
  /** The text of the arguments after the name, without the note. */
  readonly rest: string;
  readonly note: string;
}

/** A row continues in lines that are indented. */
const ROW = /^([A-Z]+)\((.*(?:\n +.*)*)\)$/gm;
/** Adjacent C string literals at the end of a row. */
const NOTE = /((?:\s*"[^"]*")+)$/;

export function callRows(): CallRow[] {
  const text = readFileSync(packagePath("sim/guests/programs/native/shim/calls.def"), "utf8").replaceAll("\r\n", "\n");

  const rows: CallRow[] = [];
  let area = "";
  for (const [, kind, inside = ""] of text.matchAll(ROW)) {
    const hasNote = kind !== "SUPPORTED" && kind !== "KERNEL" && kind !== "OLDER";
    const quoted = hasNote ? (NOTE.exec(inside)?.[1] ?? "") : "";
    const note = quoted.replace(/"\s*"/g, "").replaceAll('"', "").trim();
    if (kind === "AREA") {
      area = note;
      continue;
    }

    const beforeNote = inside.slice(0, inside.length - quoted.length);
    const [name = "", ...others] = beforeNote.split(",");
    const rest = others.join(",").replace(/,\s*$/, "").trim();
    rows.push({ area, kind: kind as CallRow["kind"], name, rest, note });
  }
  return rows;
}

function statusOf({ kind, rest }: CallRow): string {
  if (kind === "FAILS") return `fails with \`${rest}\``;
  if (kind === "STOPS") return "ends the run";
  return kind === "PARTLY" ? "partly supported" : "supported";
}

function groupsOf(rows: readonly CallRow[], keyOf: (row: CallRow) => string): CallRow[][] {
  return [...new Set(rows.map(keyOf))].map((key) => rows.filter((row) => keyOf(row) === key));
}

/** One area: a sentence with its supported calls, then an item for each group with the same status and note. */
function section(rows: readonly CallRow[]): string {
  const namesOf = (group: readonly CallRow[]): string => codeList(group.map(({ name }) => name));
  const supported = rows.filter((row) => statusOf(row) === "supported");

  const others = rows.filter((row) => !supported.includes(row));
  const ordered = (["PARTLY", "FAILS", "STOPS"] as const).flatMap((wanted) =>
    others.filter(({ kind }) => kind === wanted),
  );
  const lines = groupsOf(ordered, (row) => statusOf(row) + row.note).map((group) => {
    const first = group[0] as CallRow;
    const status = first.kind === "PARTLY" ? "" : ` (${statusOf(first)})`;
    return [namesOf(group) + status, first.note];
  });

  const list = supported.length === 0 ? "" : prose(`Supported: ${namesOf(supported)}.`);
  return [`### ${rows[0]?.area}`, list, definitions(lines).replace(/: *$/gm, "")].filter(Boolean).join("\n\n");
}

export function systemCallsBlock(): string {
  const rows = callRows();
  // An older call has the status of the one that it is rewritten to.
  const resolved = rows.map((row) => {
    const newer = row.kind === "OLDER" ? rows.find(({ name }) => name === row.rest.split(",")[0]) : undefined;
    return newer === undefined ? row : { ...newer, area: row.area, name: row.name };
  });
  return groupsOf(resolved, ({ area }) => area)
    .map(section)
    .join("\n\n");
}
