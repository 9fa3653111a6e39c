/** `splitbrain list`: what can be named in a scenario and on the command line. */
import { readFileSync } from "node:fs";
import type { Command } from "../command.ts";
import { options } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import type { FaultReference } from "../../reference/fault-reference.ts";
import { packagePath } from "../../platform/package.node.ts";
import type { Entry } from "../../reference/entry.ts";
import { alignRows, fitRows, paragraph, type Terminal } from "../output/terminal.ts";

export interface Listed {
  readonly name: string;
  readonly summary: string;
}

const kinds = ["protocols", "scenarios", "questions", "outages", "faults", "mutants", "models", "metrics", "levels", "formats"] as const;

/** What there is of each kind, in the order in which it is shown. */
export type Catalogue = { readonly [Kind in (typeof kinds)[number]]: readonly Listed[] } & {
  /** Of the scenarios, the titles, which say in a line what their prose says at length. */
  readonly titles: readonly Listed[];
  readonly reference: FaultReference;
  /** What `splitbrain describe` prints. */
  readonly entries: readonly Entry[];
};

/** As the build has written it down: to load all protocols for their names would take longer than everything else here. */
export const readCatalogue = (): Catalogue => JSON.parse(readFileSync(packagePath(".dist", "catalogue.json"), "utf8")) as Catalogue;

export const listCommand: Command = {
  name: "list",
  usage: "list [kind]",
  summary: "List the bundled protocols, scenarios, faults, metrics and more",
  positionals: { kind: { type: "string", describe: `One of ${kinds.join(", ")}` } },
  options: { long: { type: "boolean", describe: "Include each fault's parameters and source, or each scenario's description" }, json: options.json, quiet: { ...options.quiet, hidden: true } },
  examples: [
    ["$0 list mutants", "The known bugs that can be injected into each protocol"],
    ["$0 list faults --long", "Every fault with its parameters"],
  ],

  async run(args, terminal) {
    const catalogue = readCatalogue();
    const kind = args.text("kind");
    if (kind === undefined) {
      const counted = kinds.map((name) => ({ name, count: catalogue[name].length, summary: meanings[name] }));
      if (args.flag("json")) terminal.print(JSON.stringify(counted.map(({ name, summary }) => ({ name, summary })), null, 2));
      else {
        printTable(counted.map(({ name, count, summary }) => ({ name: `${name} (${count})`, summary })), terminal);
        terminal.print(`\n${paragraph("Run `splitbrain list KIND` for the names, and `splitbrain describe NAME` for details.", terminal.columns)}`);
      }
      return exitCodes.pass;
    }
    const known = kinds.find((name) => name === kind || name === `${kind}s`);
    if (known === undefined) {
      const { didYouMean } = await import("../../scenario/reading/diagnostics.ts");
      throw new UsageError(`cannot list '${kind}'${didYouMean(kind, kinds)}`, `You can list ${kinds.join(", ")}.`);
    }
    const isLong = args.flag("long");
    if (isLong && known !== "faults" && known !== "scenarios") throw new UsageError("--long applies only to faults and scenarios", "Use `splitbrain describe NAME` for details.");
    if (args.flag("json")) terminal.print(JSON.stringify(catalogue[known], null, 2));
    else if (known === "faults") (await import("../../reference/fault-pages.ts")).printFaults(catalogue.reference, terminal, isLong);
    else if (known === "scenarios" && !isLong) printLines(catalogue.titles, terminal);
    else if ((known === "questions" || known === "outages") && terminal.isPiped) printLines(catalogue[known], terminal);
    else printTable(catalogue[known], terminal);
    return exitCodes.pass;
  },
};

const meanings: { readonly [Kind in (typeof kinds)[number]]: string } = {
  protocols: "values for a scenario's `protocol`, besides your own module",
  scenarios: "bundled scenarios, which `run` accepts by name",
  questions: "scenarios that answer a common design question",
  outages: "scenarios that reproduce a public outage and its fix",
  faults: "failures that a scenario's `faults` can inject",
  mutants: "known bugs to inject with `--mutant` or `options.mutant`",
  models: "data types that a history is checked against (`check --model`)",
  metrics: "measurements shown in reports and usable in `expect`",
  levels: "consistency levels for `expect` and `check --consistency`",
  formats: "history file formats that `check` reads",
};

/** One line each. In a terminal, a long line is truncated at a word; piped output stays complete for `grep`. */
function printLines(rows: readonly Listed[], terminal: Terminal): void {
  const widest = Math.max(0, ...rows.map((row) => row.name.length));
  const shortened = (text: string): string => {
    const room = terminal.columns - widest - 2;
    return terminal.isPiped || text.length <= room ? text : `${text.slice(0, room - 1).replace(/\W*\s\S*$/, "")}…`;
  };
  terminal.print(alignRows(rows.map(({ name, summary }) => [terminal.paint.bold(name), shortened(summary)])).join("\n"));
}

function printTable(rows: readonly Listed[], terminal: Terminal): void {
  terminal.print(fitRows(rows.map(({ name, summary }) => [terminal.paint.bold(name), summary]), terminal.columns).join("\n"));
}
