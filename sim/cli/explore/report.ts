/**
 * The report of an exploration, which searches every schedule within some bounds: the verdict, the counterexample, and
 * exactly what was searched. Each section is a function, which returns "" if it does not apply.
 *
 * Bounds limit what one schedule may contain, such as 2 operations and 1 crash. `searches` has one entry for each
 * set of bounds that was searched. With `--stuck`, the search looks for a state from which no progress is possible,
 * and `stuck.state` is set if it found one.
 */
import type { ExploreReport } from "../../app/explore/explore.node.ts";
import { countOf, formatDuration, formatValue, listOf } from "../../explain/index.ts";
import { boundNames } from "../../explore/bounds.ts";
import type { Counterexample, RoundSummary } from "../../explore/result.ts";
import type { Bounds } from "../../protocol.ts";
import { fitRows, rowColumns, paragraph } from "../output/terminal.ts";
import { shellQuoted } from "../../platform/program.ts";
import type { ReportStyle } from "../run/report.ts";
import { stuckScope, stuckSentence, stuckState } from "./stuck.ts";
import { shortExplanationLines } from "../../explain/steps/text.ts";

type Style = Pick<ReportStyle, "paint" | "columns" | "program">;

export function formatExploration(report: ExploreReport, style: Style): string {
  const sections = [
    headerSection,
    conclusionSection,
    counterexampleSection,
    stuckState,
    varietySection,
    boundsSection,
    scopeSection,
  ].map((format) => format(report, style));
  return [...sections.filter((text) => text !== ""), summaryLine(report)].join("\n\n");
}

/** One line for scripts. New keys go at its end. */
export function summaryLine({ verdict, states, transitions, searches, counterexample: found }: ExploreReport): string {
  const { depth } = searches.at(-1) as RoundSummary;
  return `explore: verdict=${verdict} states=${states} transitions=${transitions} depth=${depth}${found === undefined ? "" : ` steps=${stepsOf(found).length}`}`;
}

/** The schedule without its `finish` item, which is no step: it makes the simulator try to leave a stuck state. */
const stepsOf = (found: Counterexample | undefined): Counterexample["steps"] =>
  found?.steps.filter((step) => !("finish" in step)) ?? [];

function headerSection(
  { scenario, protocol, mutant, nodes, clients }: ExploreReport,
  { paint, columns }: Style,
): string {
  const facts = [
    `${protocol}${mutant === undefined ? "" : ` with the mutant ${mutant}`}`,
    countOf(nodes, "node"),
    countOf(clients, "client"),
  ];
  return `${paint.bold(paragraph(scenario, columns))}\n${paint.dim(paragraph(facts.join(" · "), columns))}`;
}

function conclusionSection(report: ExploreReport, { paint, columns }: Style): string {
  const { verdict, reason, searches, warnings = [] } = report;
  const { depth } = searches.at(-1) as RoundSummary;
  const failures = report.stuck?.state === undefined ? (report.counterexample?.failures ?? []) : [];
  const length = countOf(stepsOf(report.counterexample).length, "step");
  const violation = report.stuck === undefined ? "has a violation" : "ends in a stuck state";

  const sentence = {
    pass: paint.green(paragraph(`PASS: no schedule within the bounds ${violation}`, columns)),
    fail: paint.red(
      paragraph(stuckSentence(report, length) ?? `FAIL: a schedule of ${length} has a violation`, columns),
    ),
    unknown: paint.yellow(paragraph(`UNKNOWN: ${reason}`, columns)),
  }[verdict];
  const showsDepth = report.variety !== undefined && report.counterexample === undefined;

  return [
    paint.bold(sentence),
    ...fitRows(
      failures.map(({ name, detail }) => [`  ${paint.red("✗")} ${name}`, detail]),
      columns,
    ),
    ...(showsDepth ? [paragraph(`No schedule of up to ${countOf(depth, "step")} ${violation}.`, columns)] : []),
    ...[...neverSucceeded(report), ...neverReached(report), ...warnings].map((warning) =>
      paragraph(warning, columns, `${paint.yellow("warning:")} `, "  "),
    ),
  ].join("\n");
}

/** A pass says little about an operation that never succeeded, so that gets a warning. */
function neverSucceeded({ verdict, operations, searches }: ExploreReport): string[] {
  if (verdict !== "pass" || searches.every(({ bounds }) => bounds.operations === 0)) return [];
  const succeeded = searches.flatMap(({ reached, continued }) => [
    ...reached.succeeded,
    ...(continued?.succeeded ?? []),
  ]);
  const missing = operations.filter((name) => !succeeded.includes(name));
  if (missing.length === 0) return [];
  return [`${listOf(missing)} never succeeded within these bounds; that may take more operations or timeouts`];
}

/** A warning for the protocol's coverage marks (`ctx.sometimes`) that no state reached. */
function neverReached({ neverReached: names = [] }: ExploreReport): string[] {
  if (names.length === 0) return [];
  return [`no state within these bounds reached the \`sometimes\` ${listOf(names.map((name) => `“${name}”`))}`];
}

function counterexampleSection(
  { counterexample: found, files, verdict, stuck, story }: ExploreReport,
  { paint, columns, program }: Style,
): string {
  if (found === undefined) return "";

  const digits = String(found.steps.length).length;
  const steps = stepsOf(found).map((step, index) => [`  ${String(index + 1).padStart(digits)}`, stepText(step)]);
  const bootText = stuck?.state === undefined ? "  The violation occurs when the nodes boot." : "  The nodes boot.";
  const rows = steps.length === 0 ? [bootText] : fitRows(steps, columns);

  const commandLine = (command: string): string => `${program} ${command} ${shellQuoted(files.scenario ?? "")}`;
  const explanation =
    story === undefined
      ? []
      : ["", ...shortExplanationLines(story, commandLine("explain"), columns, "", rowColumns(columns))];
  const commands = ["run", "view", "explain"].map((command) => `  ${paint.cyan(commandLine(command))}`);

  const heading =
    verdict === "fail" || stuck === undefined ? "Shortest counterexample" : "The schedule that leads there";
  return [paint.bold(heading), ...rows, ...explanation, "", ...commands].join("\n");
}

/** A step's first key is its kind, as in `{ deliver: "Vote", from: "n1", to: "n2" }`. */
function stepText(step: Counterexample["steps"][number]): string {
  const text = (key: string): string => String(step[key]);
  const has = (key: string): boolean => step[key] !== undefined;
  const optional = (key: string, wording: string): string => (has(key) ? wording : "");
  const link = `${text("from")} → ${text("to")}`;
  const nth = optional("nth", ` (number ${text("nth")} of those in flight)`);

  const wordings: { readonly [kind: string]: string } = {
    invoke: `${text("client")} invokes ${text("invoke")}${optional("key", ` ${text("key")}`)}${optional("value", ` ${formatValue(step["value"])}`)}${optional("to", ` on ${text("to")}`)}`,
    retry: `${text("retry")} retries on ${text("to")}`,
    deliver: `${link} ${text("deliver")} arrives${nth}`,
    duplicate: `${link} a duplicate of ${text("duplicate")} arrives${nth}`,
    drop: `${link} ${text("drop")} is lost${nth}`,
    timer: `${text("node")}'s timer ${text("timer")}${optional("key", ` (${text("key")})`)} fires`,
    sync: `${text("sync")} completes a disk sync`,
    crash: `${text("crash")} crashes and restarts${optional("keeps", `, keeping ${countOf(Number(step["keeps"]), "unsynced write")}`)}`,
    down: `${text("down")} crashes and stays down`,
    boot: `${text("boot")} boots`,
  };
  // `picks` are the outcomes of the step's random choices.
  return `${wordings[Object.keys(step)[0] as string]}${optional("picks", `, with the picks ${text("picks")}`)}`;
}

/** The parts of the state with the most distinct values, which make the search large. */
function varietySection({ variety: parts = [], stuck }: ExploreReport, { paint, columns }: Style): string {
  if (parts.length === 0) return "";
  const advice = `${stuck?.state === undefined ? "Lower a bound to finish. " : ""}A field that only records the past can be left out of the protocol's \`explore.stateKey\`.`;
  const rows = parts.map(({ what, values }) => [`  ${what}`, countOf(values, "value")]);
  return [paint.bold("What varies most"), ...fitRows(rows, columns), paragraph(advice, columns, "  ")].join("\n");
}

function boundsSection(
  { searches, automaticBounds, tooLarge, verdict }: ExploreReport,
  { paint, columns }: Style,
): string {
  const lines = searches.flatMap(({ bounds, isComplete, states, transitions, depth }) => {
    const incompleteMark = verdict === "fail" ? paint.red("✗") : paint.yellow("?");
    const mark = isComplete ? paint.green("✓") : incompleteMark;
    const counts = `${countOf(states, "state")}, ${countOf(transitions, "transition")}`;
    return [
      paragraph(boundNames.map((name) => `${name} ${bounds[name]}`).join(", "), columns, `  ${mark} `),
      paragraph(`${counts}, ${isComplete ? "complete at" : "checked to"} depth ${depth}`, columns, "    "),
    ];
  });

  const flagsOf = (bounds: Bounds): string =>
    boundNames
      .flatMap((name) => (bounds[name] > 0 || name === "operations" ? [`--${name} ${bounds[name]}`] : []))
      .join(" ");
  const skipped = verdict === "pass" ? tooLarge.map((bounds) => paragraph(flagsOf(bounds), columns, "    ")) : [];

  return [
    paint.bold(automaticBounds ? "Bounds (chosen automatically)" : "Bounds"),
    ...lines,
    ...(skipped.length === 0
      ? []
      : ["  These take longer and were not covered. Add the flags to search them:", ...skipped]),
  ].join("\n");
}

function scopeSection(report: ExploreReport, { paint, columns }: Style): string {
  const { searches, operations, keys, invariants, levels, unchecked, reductions } = report;
  const checked = [
    ...(invariants.length === 0 ? [] : [`${countOf(invariants.length, "invariant")} at every step`]),
    ...levels,
  ];
  const hasOperations = searches.some(({ bounds }) => bounds.operations > 0);
  const succeeded = Math.max(...searches.map(({ reached }) => reached.operations));
  const reached = [
    ...(hasOperations ? [countOf(succeeded, "successful operation")] : []),
    ...new Set(searches.flatMap((search) => search.reached.events)),
  ];
  const used = [
    ...(reductions.permutations > 1 ? [`symmetry (${reductions.permutations} permutations)`] : []),
    ...(reductions.partialOrder ? ["partial order"] : []),
  ];
  const probability = Math.max(report.collisionProbability, 1e-18).toExponential(1);

  // A row whose text is `false` is left out.
  const rows: [string, string | false][] = [
    ...(stuckScope(report) ?? [["checked", checked.length === 0 ? "only that no handler throws" : listOf(checked)]]),
    ["not checked", unchecked.length > 0 && listOf(unchecked)],
    ["operations", hasOperations && `${listOf(operations)} on ${listOf(keys)}`],
    ["reached", report.verdict !== "fail" && reached.length > 0 && reached.join(", ")],
    [
      "network",
      report.network === "ordered"
        ? "each link between nodes delivers in order, without duplicates; only drops lose messages"
        : `messages arrive in any order${report.stuck === undefined ? ", or never" : "; only drops lose messages"}`,
    ],
    [
      "clocks",
      `timers fire in any order; ${report.clocks === "unused" ? "no step changed with ctx.now" : "ctx.now is always 0, so what needs time to pass is not covered"}`,
    ],
    ["reductions", used.length === 0 ? "none" : listOf(used)],
    ["collisions", `the probability that a hash collision hid a state is about ${probability} at most`],
    ["wall time", formatDuration(report.wallTimeMs * 1e6)],
  ];

  const shown = rows.flatMap(([name, text]) => (text === false ? [] : [[`  ${name}`, text]]));
  return [paint.bold("Scope"), ...fitRows(shown, columns)].join("\n");
}
