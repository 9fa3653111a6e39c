/** A run's report for the terminal: what was run, a headline, the timeline, the totals, and last the verdict. */
import { sumBy } from "../../data/sum.ts";
import { byCount, countOf, formatCount, formatDuration, formatInstant, listOf } from "../../explain/index.ts";
import { changeStoryTitle } from "../../explain/changes.ts";
import { summaryOfFacts } from "../../explain/facts/summary.ts";
import { remarksOf } from "../../explain/remarks/fields.ts";
import { rowOf } from "../../explain/remarks/remark.ts";
import { linesBelowVerdict, reservationOf, shortened } from "../../explain/remarks/words.ts";
import { shortAnswerLines } from "../../explain/steps/text.ts";
import type { RunResult } from "../../result/result.ts";
import type { Experiment, RandomSchedule, Scenario } from "../../scenario/scenario.ts";
import { failedCallLines, servicesSections } from "../../scenario/services/describe.ts";
import { alertLines, sloLines } from "./alerts.ts";
import { changeStoryLines, endToEndLines } from "./architecture.ts";
import { billLines } from "./costs.ts";
import { impactLines } from "./impact.ts";
import { IMPACT_LEGEND } from "../../explain/impact.ts";
import { incidentLines } from "./incident.ts";
import { clientRows, clusterRows } from "../../app/run/figures.ts";
import { reportSummary } from "../../diagnose/failure/run-summary.ts";
import { isNotable } from "./checks.ts";
import { protocolMetricLines, unstatedHarms } from "./protocol-metrics.ts";
import { settingsFacts, settingsLines } from "./settings.ts";
import { sliceLines, slicesTitle } from "./slices.ts";
import { expectationLines, keysLines, marksOf, paintVerdict, verdictSentence } from "./verdict.ts";
import { shellQuoted } from "../../platform/program.ts";
import { alignRows, fitRows, paragraph, rowColumns, type Paint } from "../output/terminal.ts";
import { overrideLines } from "../output/overrides.ts";
import { debugCommands } from "../debug/offer.ts";
import { cpuText } from "../../platform/cpu-time.node.ts";
import type { ScenarioRun } from "../../app/run/run.node.ts";
import { abortedText } from "../../app/run/aborted.ts";
import { debugOfferOf } from "../../services/debug/offer.ts";
import { failsOnlyOnUnknownField } from "../../scenario/outcome/invariant-gaps.ts";
import { summaryLines } from "./summary.ts";
import { keepingFigures } from "./wrapping.ts";
import { timelineLines } from "./timeline.ts";
import { splitSlice } from "../../metrics/slices.ts";

export interface ReportInput extends ScenarioRun {
  /** The scenario and the options that repeat this run. */
  readonly rerunWords?: readonly string[] | undefined;
  readonly isVerbose?: boolean;
  /** The values of `--set`. */
  readonly set?: readonly string[] | undefined;
  /** Further sections, shown after the figures. */
  readonly sections?: readonly (readonly [title: string, lines: readonly string[]])[];
}

export interface ReportStyle {
  readonly paint: Paint;
  readonly columns: number;
  /** How this program is called here: `splitbrain`, or `npx splitbrain`. */
  readonly program: string;
}

/** The whole report, in sections with a blank line between them. */
export function formatReport(input: ReportInput, style: ReportStyle): string {
  const { scenario, result } = input;
  const { changeStory } = result;
  const section = (title: string, lines: readonly string[]): string => (lines.length === 0 ? "" : [heading(title, style), ...lines].join("\n"));
  const answer = section(result.question?.asks ?? "", answerLines(result, style));
  const ending = endingLines(input, style).join("\n");
  const { isVerbose = false } = input;
  const { columns } = style;
  // The default report needs no heading for these.
  const plain: typeof section = (title, lines) => (isVerbose ? section(title, lines) : lines.join("\n"));
  const verbose = (title: string, lines: () => readonly string[]): string => (isVerbose ? section(title, lines()) : "");
  const hasTable = result.impact?.groups.some(({ effect }) => effect === "some");
  const opening = [
    header(input, style),
    plain("Scenario", scenarioLines(input, style)),
    verbose("Settings", () => settingsLines(result.configuration, style)),
  ];
  const { headline = [], rest = [] } = reportSummary(result, scenario.protocol) ?? {};
  // Both the headline and the timeline would call it a violation.
  const hasInputError = failsOnlyOnUnknownField(result);
  const sections = [
    opening.filter((text) => text !== "").join(isVerbose ? "\n\n" : "\n"),
    hasInputError ? "" : headline.map((fact) => paintedFigures(`${fact}.`, columns, style.paint.bold)).join("\n"),
    hasInputError && !isVerbose ? "" : plain("Timeline", timelineLines(input, style, isVerbose)),
    hasInputError ? "" : section("What happened (key steps only)", storyLines(input, style)),
    section("WebSocket messages", input.webSocketLines ?? []),
    verbose("Clients", () => fitRows(clientRows(result), columns)),
    section(slicesTitle(result), isVerbose || namesSlices(scenario) ? sliceLines(result, style) : []),
    verbose("Cluster", () => fitRows(clusterRows(result), columns)),
    section("Protocol metrics", protocolMetricLines(result, style, isVerbose ? undefined : askedMetrics(input))),
    section("Cost", billLines(result, style)),
    ...(input.sections ?? []).map(([title, lines]) => section(title, lines)),
    section("End to end", endToEndLines(result, scenario.protocol, columns)),
    verbose("Files", () => fileLines(result)),
    plain("Checks", summaryLines(input, rest, style)),
    section("Alerts", alertLines(result, style)),
    section("Error budget", sloLines(result, style)),
    section("Compared with the real outage", incidentLines(result, scenario.incident, style)),
    section(isFirstStated(result) ? "Other violations" : "Violated invariants", violationLines(input, style)),
    changeStory === undefined ? "" : section(changeStoryTitle(changeStory), changeStoryLines(changeStory, style.columns)),
    ...servicesSections(result.services).map(([title, lines]) => section(title, lines)),
    section(...errorSection(input)),
    section(scenario.experiment?.design?.asks ?? "Choosing a design", scenario.experiment?.design === undefined ? [] :
      ["  This is one run of one design. For the answer, use `sweep` instead of `run`."]),
    verbose(hasTable ? `Fault impact (${IMPACT_LEGEND})` : "Fault impact", () => impactLines(result, style)),
    answer,
    ending,
  ];
  return sections.filter((text) => text !== "").join("\n\n");
}

/** The same rows as a hunt prints. The timeline has what clients saw, and these have what the handlers did. */
function storyLines({ story }: ReportInput, { columns }: ReportStyle): string[] {
  if (!story?.rows?.length) return [];
  return shortAnswerLines(story, columns, "  ", rowColumns(columns));
}

/**
 * A store's timeline and totals count its failed operations. The full errors, which include those of its final reads,
 * are needed only if they may be why the verdict is unknown.
 */
function errorSection({ result, isVerbose }: ReportInput): [title: string, lines: string[]] {
  const { services, facts, verdict } = result;
  const lines = services === undefined ? [] : failedCallLines(services);
  if (facts === undefined) return ["Failed calls", lines];
  return ["Errors of operations and final reads", isVerbose || verdict === "unknown" ? lines : []];
}

/** A period that only `measure` names has its figures in the summary. */
const namesSlices = ({ slices = [], namedMetrics = [], quoted = [] }: Scenario): boolean =>
  slices.some(({ region }) => region === undefined) ||
  [...namedMetrics, ...quoted].some((name) => splitSlice(name).slice !== undefined);

/** Whether the line of `invariants` has the first violation. */
const isFirstStated = ({ expectations, violations: [first] }: RunResult): boolean =>
  expectations.some(({ name, event }) => name === "invariants" && event === first?.event);

/** Without facts, as for a test of services, the report shows every metric that the scenario or a remark names. */
const askedMetrics = ({ scenario, result }: ReportInput): string[] =>
  result.facts !== undefined ? unstatedHarms(scenario, result) : [
    ...(scenario.namedMetrics ?? []),
    ...(scenario.experiment?.measure ?? []),
    ...result.expectations.filter(isNotable).map(({ name }) => name),
    ...remarksOf(result).map(({ subject }) => subject),
  ];

/** The verdict with what failed, and the next commands. Those are never wrapped: they are there to be copied. */
function endingLines(input: ReportInput, style: ReportStyle): string[] {
  const [{ scenario, result, rerunWords }, { paint, program }] = [input, style];
  const shown = result.files.trace ?? result.files.scenario;
  const offer = { ...debugOfferOf(scenario.deployment, result), story: input.story };
  const debug = debugCommands(program, rerunWords, offer);
  return [
    verdictLine(input, style),
    ...keysLines(result, style),
    ...expectationLines({ expectations: result.expectations.filter(isNotable) }, style),
    ...warningLines(input, style),
    ...labelled([
      ["replay", shown && paint.bold(`${program} view ${shellQuoted(shown)}`)],
      ["explain", explainCommand(result, program)],
      ["evidence", evidenceCommand(input, program)],
      ...debug,
    ]),
  ];
}

/** The report has at most the key calls, so a protocol's failure points to the command that shows them all. */
function explainCommand({ verdict, facts, host, files }: RunResult, program: string): string | undefined {
  const isSimulatedProtocol = facts !== undefined && host !== "real";
  if (verdict !== "fail" || !isSimulatedProtocol || files.trace === undefined) return undefined;
  return `${program} explain ${shellQuoted(files.trace)}`;
}

/** For a check that failed after the end of the run, and so of the trace: a longer run, which includes the failure. */
function evidenceCommand({ result, rerunWords = ["-"] }: ReportInput, program: string): string | undefined {
  if (result.evidenceSettings === undefined || result.verdict !== "fail") return undefined;
  const settings = result.evidenceSettings.flatMap((setting) => ["--set", setting]);
  return `${program} run ${[...rerunWords, ...settings].map(shellQuoted).join(" ")}`;
}

/** One line, for `--quiet` and for scripts that read along; below it, one unwrapped line for each thing that is not good news. */
export function formatVerdictLine({ result, changed }: Pick<ReportInput, "result" | "changed">, paint: Paint): string {
  const mutant = result.mutant === undefined ? "" : ` (${result.mutant})`;
  const reservation = reservationOf(summaryOfFacts(result).remarks);
  const details = (run: RunResult, prefix: string, withHarm: boolean): string[] => {
    if (run.givenUp !== undefined) return [`  ${prefix}${abortedText(run)}`];
    const notable = run.expectations.filter(({ verdict, harm }) => verdict !== "pass" || (withHarm && harm === true));
    return notable.map((one) => `${marksOf(one, paint, prefix)} ${one.name}: ${one.detail}`);
  };
  const isInterrupted = result.interrupted === true;
  const word = isInterrupted && result.verdict !== "fail" ? "interrupted" : result.verdict;
  return [
    `${paintVerdict(result, paint, word)}  ${result.scenario}${mutant}  seed ${result.seed}  ${result.host === "real" ? "real processes, not repeatable" : `digest ${result.digest}`}`,
    ...(isInterrupted ? [`  ${verdictSentence(result, changed)}`] : []),
    ...(reservation === undefined ? [] : [`  ${paint.yellow("but")} ${reservation}`]),
    ...details(result, "", true),
    ...(result.cured === undefined ? [] : details(result.cured, "with the fix: ", false)),
    ...(changed?.givenUp === undefined ? [] : details(changed, "with the changed settings: ", false)),
    ...shownRemarks(result).map(({ label, text }) => `  ${paint.yellow(`${label}:`)} ${text}`),
  ].join("\n");
}

/** Wraps a text and paints each of its lines, so that a pager that shows only some of them keeps the colour. */
function painted(text: string, columns: number, colour: (line: string) => string, indent = ""): string {
  return paragraph(text, columns, indent).split("\n").map(colour).join("\n");
}

const paintedFigures = (text: string, columns: number, colour: (line: string) => string): string =>
  keepingFigures(columns, (keep) => [painted(keep(text), columns, colour)])[0]!;

function heading(text: string, { paint, columns }: ReportStyle): string {
  return painted(text, columns, (line) => paint.bold(paint.cyan(line)));
}

function header({ scenario: { world }, result, set }: ReportInput, { paint, columns }: ReportStyle): string {
  const mutant = result.mutant === undefined ? "" : ` with the mutant ${result.mutant}`;
  const { system = result.protocol, nodes = nodesText(world), settings = [] } = settingsFacts(result.configuration);
  const host = result.host === "real" ? ["real processes"] : [];
  const clients = countOf(world.workload.clients, "client");
  const facts = [system + mutant, nodes, clients, ...settings, `seed ${result.seed}`, ...host].join(" · ");
  const length = formatDuration(result.virtualTimeNs);
  const title = painted(result.scenario, columns, paint.bold);
  const subtitle = painted(`${facts} · ${length}`, columns, paint.dim);
  return [title, subtitle, ...overrideLines(set, { paint, columns })].join("\n");
}

/** `5 nodes`, `4 nodes (2 more join later)` */
function nodesText({ nodes, newcomers = 0, twins = [] }: Scenario["world"]): string {
  const first = countOf(nodes.length - newcomers, "node") + (twins.length === 0 ? "" : ` and ${countOf(twins.length, "twin")}`);
  const joining = newcomers - twins.length;
  return joining === 0 ? first : `${first} (${joining} more ${byCount(joining, "joins", "join")} later)`;
}

function answerLines({ question }: RunResult, { paint, columns }: ReportStyle): string[] {
  if (question === undefined) return [];
  const { answer, change = {}, changed } = question;
  const settings = listOf(Object.entries(change).map(([path, value]) => `${path}=${value}`));
  return [painted(answer, columns, paint.bold, "  "), ...(changed === undefined ? [] : [paragraph(`With ${settings}: ${changed}`, columns, "  ")])];
}

function verdictLine({ result, changed }: ReportInput, { paint, columns }: ReportStyle): string {
  const paintLines = result.facts === undefined ? painted : paintedFigures;
  return paintLines(verdictSentence(result, changed), columns, (line) => paint.bold(paintVerdict(result, paint, line)));
}

function shownRemarks(result: RunResult, isVerbose = false) {
  const shown = remarksOf(result).filter((one) => isVerbose || !rowOf(one).isRoutine?.((one.figures ?? {}) as never));
  return shortened(linesBelowVerdict(shown));
}

function warningLines({ result, isVerbose }: ReportInput, { paint, columns }: ReportStyle): string[] {
  return shownRemarks({ ...result, remarks: summaryOfFacts(result).remarks }, isVerbose).map(({ label, text }) => paragraph(text, columns, `  ${paint.yellow(`${label}:`)} `));
}

const MOST_VIOLATIONS = 8;

function violationLines({ result, isVerbose }: ReportInput, { paint, columns }: ReportStyle): string[] {
  const all = result.violations;
  const news = isVerbose ? all : all.filter((one) => all.find(({ invariant }) => invariant === one.invariant) === one);
  const violations = news.slice(isFirstStated(result) ? 1 : 0);
  const shown = violations.slice(0, MOST_VIOLATIONS);
  const times = shown.map(({ atNs }) => atNs);
  const lines = shown.flatMap(({ atNs, invariant, nodes, message }) => {
    const where = nodes.length === 0 ? "" : ` on ${listOf(nodes)}`;
    return [painted(`“${invariant}”${where} at ${formatInstant(atNs, times)}`, columns, paint.red, "  "), paragraph(message, columns, "    ")];
  });
  const more = violations.length - shown.length;
  return more === 0 ? lines : [...lines, painted(`… and ${formatCount(more)} more (see the replay or --json)`, columns, paint.dim, "  ")];
}

function scenarioLines(input: ReportInput, { paint, columns, program }: ReportStyle): string[] {
  const { scenario, result, isVerbose } = input;
  const { description, random, experiment } = scenario;
  const stop = result.stopped === undefined ? "" : `, stopping at ${result.stopped}`;
  const facts = [
    ...(result.host === "real" ? realHostFacts(scenario, result) : !isVerbose && stop === "" ? [] :
      [`Simulated ${formatDuration(result.virtualTimeNs)} (${countOf(result.events, "event")}) in ${formatDuration(Math.round(result.wallTimeMs) * 1_000_000)}${cpuText(result.cpuTimeMs)}${stop}.`]),
    ...(random === undefined ? [] : [randomText(random)]),
    ...(experiment === undefined ? [] : [experimentText(experiment, program)]),
  ];
  const about = description === "" ? [] : [paragraph(description.replace(/\s+/g, " ").trim(), columns, "  ")];
  return [...about, ...facts.map((fact) => painted(fact, columns, paint.dim, "  "))];
}

function realHostFacts({ protocol, invariants, world }: Scenario, { virtualTimeNs, events, notAsked = [] }: RunResult): string[] {
  const all = (protocol.invariants ?? []).map(({ name }) => name);
  const skipped = all.filter((name) => invariants !== "on" || notAsked.some((one) => one.name === name));
  const evaluated = `Evaluated ${all.length - skipped.length} of ${countOf(all.length, "invariant")}, on the state that the nodes reported after each handler.`;
  return [
    `Ran for ${formatDuration(virtualTimeNs)} (${countOf(events, "event")}) on ${countOf(world.nodes.length, "process")}. This run cannot be repeated from its seed; keep the trace.`,
    ...(all.length === 0 ? [] : [skipped.length === 0 ? evaluated : `${evaluated} Not evaluated: ${listOf(skipped)}.`]),
  ];
}

/** Which of an experiment's combinations of settings this run is. */
function experimentText({ axes }: Experiment, program: string): string {
  const count = axes.reduce((product, { values }) => product * values.length, 1);
  if (count === 1) return `This is one run of an experiment. \`${program} sweep\` runs all of its seeds.`;
  const settings = axes.map(({ path, values, override }) => `${path}=${override ?? values[0]?.label ?? ""}`).join(", ");
  if (axes.some(({ values, override }) => override !== undefined && !values.some(({ label }) => label === override)))
    return `This run uses ${settings}. Without that setting, \`${program} sweep\` runs the file's combinations.`;
  return `This run uses one of ${formatCount(count)} combinations of settings (${settings}). \`${program} sweep\` runs them all.`;
}

/** `13 random faults: 4 ring, 3 pause, …` */
function randomText({ kinds }: RandomSchedule): string {
  const total = sumBy(kinds, ({ count }) => count);
  if (total === 0) return "This seed generated no random faults.";
  return `${countOf(total, "random fault")}: ${kinds.map(({ kind, count }) => `${count} ${kind}`).join(", ")}.`;
}

function fileLines({ digest, files }: RunResult): string[] {
  return labelled([["digest", digest], ["trace", files.trace], ["history", files.history], ["faults", files.schedule]]);
}

function labelled(rows: readonly (readonly (string | undefined)[])[]): string[] {
  return alignRows(rows.flatMap(([name, value]) => (value === undefined ? [] : [[`  ${name as string}`, value]])));
}
