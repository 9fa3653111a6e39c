/** The section of a hunt's report that lists the named assertions. */
import type { AssertionTotal } from "../../campaign/hunt/assertions.ts";
import { countOf, formatCount } from "../../explain/index.ts";
import { plainText } from "../../scenario/services/describe.ts";
import { paragraph } from "../output/terminal.ts";
import type { ReportStyle } from "../run/report.ts";

/** Without --verbose, at most this many assertions of each status are listed. */
const MAX_LISTED = 20;
const ORDER: readonly AssertionTotal["status"][] = ["violated", "unreached", "neverTrue", "held"];

const timesIn = (times: number, runs: number): string =>
  `${times === 1 ? "once" : `${formatCount(times)} times`} in ${countOf(runs, "run")}`;

/** An assertion's result over all runs, such as "failed once in 1 run; held 40 times in 9 runs". */
export function countsText({ kind, status, held, failed, runsHeld, runsFailed }: AssertionTotal): string {
  if (held + failed === 0) return status === "unreached" ? "never reached" : "never reached, which is allowed";
  if (kind === "unreachable") return `reached ${timesIn(failed, runsFailed)}`;
  if (kind === "reachable") return `reached ${timesIn(held, runsHeld)}`;
  if (status === "neverTrue") return `never true; false ${timesIn(failed, runsFailed)}`;
  const passes = `held ${timesIn(held, runsHeld)}`;
  return status === "violated" ? `failed ${timesIn(failed, runsFailed)}${held > 0 ? `; ${passes}` : ""}` : passes;
}

function lineOf(total: AssertionTotal, { paint, columns }: ReportStyle): string {
  const { kind, name, status, place } = total;
  const problemMark = status === "violated" ? paint.red("✗") : paint.yellow("?");
  const mark = status === "held" ? paint.green("✓") : problemMark;
  const where = status === "held" || place === undefined ? "" : ` (${place})`;
  const text = plainText(`${kind} “${name}”${where}: ${countsText(total)}`);
  return paragraph(`${mark} ${text}`, columns, "  ", "    ");
}

export function assertionLines(totals: readonly AssertionTotal[], style: ReportStyle, isVerbose: boolean): string[] {
  const groups = ORDER.map((wanted) => totals.filter(({ status }) => status === wanted));
  const listed = groups.flatMap((group) => (isVerbose ? group : group.slice(0, MAX_LISTED)));
  const more = totals.length - listed.length;
  const lines = listed.map((total) => lineOf(total, style));
  return more === 0 ? lines : [...lines, `  … and ${formatCount(more)} more; add --verbose to list all`];
}
