/** The table of what each fault did, for --verbose. */
import { impactText, type ImpactText } from "../../explain/impact.ts";
import type { RunResult } from "../../result/result.ts";
import { alignRows, fitRows, paragraph, width } from "../output/terminal.ts";
import type { ReportStyle } from "./report.ts";

const INDENT = "    ";

export function impactLines(result: RunResult, style: ReportStyle): string[] {
  return (result.impact?.groups ?? []).flatMap((group) => {
    const wide = impactText(group, result);
    const isNarrow = alignedRows(wide.table).some((line) => width(line) > style.columns);
    return blockOf(isNarrow ? impactText(group, result, true) : wide, style);
  });
}

function blockOf({ title, table, notes }: ImpactText, style: ReportStyle): string[] {
  const heading = paragraph(title, style.columns, "  ").split("\n");
  const rows = notes.map(([label, text]) => [INDENT + label, text]);
  return [...heading.map(style.paint.yellow), ...tableLines(table, style), ...fitRows(rows, style.columns)];
}

function alignedRows(table: ImpactText["table"]): string[] {
  const cells = table.filter((row) => row.length > 1);
  return alignRows(cells.map(([name = "", ...rest]) => [INDENT + name.padEnd("replicas".length), ...rest]));
}

/** If the table is still too wide, each row becomes a sentence. */
function tableLines(table: ImpactText["table"], { paint, columns }: ReportStyle): string[] {
  const cells = table.filter((row) => row.length > 1);
  const aligned = alignedRows(table);
  const fits = aligned.every((line) => width(line) <= columns);
  return table.flatMap((row, at) => {
    if (at === 0) return fits && row.length > 1 ? paint.dim(aligned[0]!) : [];
    if (row.length > 1 && fits) return aligned[cells.indexOf(row)]!;
    const figures = row.slice(1).flatMap((cell, column) => (cell === "" ? [] : `${table[0]![column + 1]} ${cell}`));
    const text = `${row[0]} ${figures.join("; ")}`.trim();
    return paragraph(text, columns, INDENT, `${INDENT}  `).split("\n");
  });
}
