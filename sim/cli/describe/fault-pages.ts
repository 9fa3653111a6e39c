/** The reference of the faults, as `splitbrain list faults` prints it. */
import type { Listed } from "../../reference/entry.ts";
import { faultFacts, type FaultReference, type ListedFault, type Parameter } from "../../reference/fault-reference.ts";
import { alignRows, wrap, type Terminal } from "../output/terminal.ts";

const OTHERS = "Schedules and single events";

/** The kinds of fault under each heading, the most used first. A kind that is not listed goes under `OTHERS`. */
const GROUPS: { readonly [heading: string]: string } = {
  Network: "partition isolate block bridge ring slow flaky duplicate corrupt burst clog swizzle throttle",
  "Nodes and clocks": "crash restart pause slowCpu skew kill stop",
  Disks: "diskSlow diskStall diskFull diskError bitrot lostWrite misdirected",
  "Membership and versions": "join leave twin upgrade deploy",
  [OTHERS]: "",
  "Services and real programs": "promote exec reset hold stall killChild action load silentClient",
};

const groupOf = (kind: string): string =>
  Object.keys(GROUPS).find((heading) => GROUPS[heading]!.split(" ").includes(kind)) ?? OTHERS;

/** Prints each fault's summary and syntax, or with `isLong`, its whole reference. */
export function printFaults(reference: FaultReference, terminal: Terminal, isLong: boolean): void {
  const { faults } = reference;
  const groups = Object.keys(GROUPS).map((heading) => {
    const members = faults.filter(({ name }) => groupOf(name) === heading);
    return [`${heading}:`, ...members.map((fault) => shortEntry(fault, terminal, faults))].join("\n");
  });
  terminal.print((isLong ? faults.map((fault) => longEntry(fault, terminal)) : groups).join("\n\n"));
  terminal.print(`\n${footer(reference, terminal, isLong)}`);
}

function shortEntry(
  { name, summary, forms }: ListedFault,
  { columns, paint }: Terminal,
  faults: readonly Listed[],
): string {
  const widest = Math.max(...faults.map((fault) => fault.name.length));
  const margin = " ".repeat(widest + 2);
  const text = (line: string): string => wrap(line, columns - margin.length, margin);
  const lines = [text(summary), ...forms.map((form) => paint.dim(text(form)))];
  return `${paint.bold(name)}${" ".repeat(widest - name.length)}  ${lines.join(`\n${margin}`)}`;
}

function longEntry(fault: ListedFault, terminal: Terminal): string {
  const { paint, columns } = terminal;
  return [
    paint.bold(fault.name),
    `  ${wrap(fault.summary, columns - 2, "  ")}`,
    ...fault.forms.map((form) => `  ${paint.cyan(wrap(form, columns - 6, "      "))}`),
    ...parameterRows(fault.parameters, terminal),
    ...faultFacts(fault).map((fact) => `  ${paint.dim(wrap(fact, columns - 2, "  "))}`),
  ].join("\n");
}

/** A wider list of choices would leave no room for the description, which then goes on the next line. */
const WIDEST = 28;

function parameterRows(parameters: readonly Parameter[], { columns }: Terminal): string[] {
  const nameWidth = Math.max(...parameters.map(({ name }) => name.length));
  const typeWidth = Math.max(
    ...parameters.map((parameter) => (parameter.takes.length > WIDEST ? 0 : parameter.takes.length)),
  );
  const margin = " ".repeat(4 + nameWidth + 2 + typeWidth + 2);

  return parameters.map(({ name, takes, summary, default: usual }) => {
    const text = [summary, ...(usual === undefined ? [] : [`Default: ${String(usual)}.`])]
      .filter((part) => part !== "")
      .join(" ");
    const meaning = wrap(text, columns - margin.length, margin);
    const type = takes.length > WIDEST ? `${takes}\n${margin}` : `${takes.padEnd(typeWidth)}  `;
    return `    ${name.padEnd(nameWidth)}  ${type}${meaning}`.trimEnd();
  });
}

function footer({ common, legend }: FaultReference, terminal: Terminal, isLong: boolean): string {
  const { columns, paint } = terminal;
  const widest = Math.max(...Object.keys(legend).map((word) => word.length));
  const rows = Object.entries(legend).map(([word, meaning]) => [
    `  ${word}`,
    wrap(meaning, columns - widest - 4, " ".repeat(widest + 4)),
  ]);
  const commonKeys = isLong
    ? ["", paint.bold("Keys for every fault"), ...parameterRows(common, terminal)]
    : [
        "",
        wrap(
          `Every fault also takes ${common.map(({ name }) => name).join(", ")}. For details, run \`splitbrain describe FAULT\`.`,
          columns,
        ),
      ];
  return [paint.bold("Placeholders"), ...alignRows(rows), ...commonKeys].join("\n");
}
