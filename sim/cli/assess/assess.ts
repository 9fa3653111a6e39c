/** From the flags of `assess` to its report, its page and its exit code. */
import { assess } from "../../app/assess/assess.node.ts";
import type { AssessedCluster, Assessment } from "../../app/assess/result.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import { huntSettings } from "../hunt/options.ts";
import { loadOptionsOf, runCallerOf } from "../load/options.ts";
import type { Terminal } from "../output/terminal.ts";
import { writePage } from "./page.ts";
import { formatCluster, formatRest, formatTable, verdictLine } from "./report.ts";

/**
 * Converts an `--expect` flag, such as `writes.lost == 0` or `linearizable`, to an override of the scenario's
 * `expect`.
 */
function expectationOf(text: string): Override {
  const [, name, limit] = /^\s*([\w.@-]+)\s*((?:[<>]|[=!]=).*)?$/.exec(text) ?? [];
  if (name !== undefined) return { path: `expect.${name}`, value: limit ?? "true" };
  throw new UsageError(
    `--expect takes a limit or the name of a check, not '${text}'`,
    "For example: --expect 'writes.lost == 0' or --expect linearizable",
  );
}

/** Assesses a cluster's failure modes. The text report is printed in parts, as they become known. */
export async function assessSubject(args: Args, terminal: Terminal): Promise<number> {
  const options = loadOptionsOf(args);
  const style = { paint: terminal.paint, columns: terminal.columns };
  const isJson = args.flag("json");
  const isQuiet = args.flag("quiet");
  // The rows of the table that decide the exit code.
  const guard = args.texts("guard").flatMap((list) => list.split(",").map((word) => word.trim()));

  const target = {
    ...options,
    overrides: [...options.overrides, ...args.texts("expect").map(expectationOf)],
    names: args.texts("subject"),
    protocol: args.text("protocol"),
    runs: args.whole("runs", 1, 1000),
    guard: guard.length > 0 ? guard : undefined,
    triesRemedies: !args.flag("no-remedies") && (isJson || !isQuiet),
    onCluster: (cluster: AssessedCluster) =>
      isJson || isQuiet ? undefined : terminal.print(formatCluster(cluster, style)),
    onTable: (table: Assessment) => (isJson || isQuiet ? undefined : terminal.print(formatTable(table, style))),
  };

  const assessed = await assess(target, huntSettings(args), runCallerOf(args, terminal));
  const { assessment } = assessed;
  writePage(assessed);

  const format = isQuiet ? verdictLine : formatRest;
  terminal.print(isJson ? JSON.stringify(assessment, null, 2) : format(assessment, style));
  return assessment.interrupted ? exitCodes.interrupted : exitCodeOf(assessment.verdict);
}
