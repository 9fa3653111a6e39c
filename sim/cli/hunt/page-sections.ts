/**
 * The HTML page of a hunt of services: the verdict, each failure with its commands, and then the coverage, which shows
 * the assertions, faults and statements that the runs reached. A section without content is left out.
 *
 * A statement is a database statement that a service sent. `before` and `after` count the runs in which a fault
 * interrupted it before or after its effect. An advisory is a failure that is reported without failing the hunt.
 * `markup` is a template tag that escapes its values, and leaves out `false`.
 */
import { seedOf } from "../../app/hunt/file-seed.ts";
import { unreachedConditionsIn } from "../../campaign/ledger/ledger.ts";
import { countOf, formatCount, formatDuration, formatRatio } from "../../explain/index.ts";
import { reservationOf } from "../../explain/remarks/words.ts";
import { shellQuoted } from "../../platform/program.ts";
import { countsText } from "./assertions.ts";
import { missingSentence } from "../../app/merge/missing.node.ts";
import { huntRemarkLines } from "../../app/hunt/remarks.ts";
import { failureNotes, verdictSentence } from "./report.ts";
import type { HuntFailure, HuntResult } from "../../app/hunt/result.ts";
import { whyUntested } from "../../app/hunt/diagnostics.ts";
import { listing, markup, pageText, section, table, type Content } from "./page-html.ts";
import { progressChart, progressSentence } from "./page-progress.ts";
import { repeatCommands } from "../../app/hunt/undecided.ts";

const STATUS_CLASSES = { held: "pass", violated: "fail", unreached: "unknown", neverTrue: "unknown" };
const highlighted = (text: string): Content => markup`<span class="unknown">${text}</span>`;
const countOrNever = (count: number | undefined): Content => (count ? formatCount(count) : highlighted("never"));

function pageHeader(result: HuntResult): Content {
  const { scenario, verdict, remarks, firstSeed, operations, virtualTimeNs, missing = [] } = result;
  const { invoked = 0, answered = 0, assertions = 0 } = operations ?? {};
  const facts = [
    `seeds from ${firstSeed}`,
    `${formatDuration(virtualTimeNs)} of virtual time`,
    `${countOf(invoked, "call")}${invoked === 0 ? "" : `, ${formatRatio(answered / invoked)} succeeded`}`,
    `${countOf(assertions, "assertion")} of the test evaluated`,
  ];

  const notes = [...(verdict === "fail" ? [] : whyUntested(result)), ...missing.map(missingSentence)];
  const lines = huntRemarkLines(result).map(
    ({ label, text }) => markup`<p>${highlighted(label === "note" ? "Note:" : "Warning:")} ${text}</p>`,
  );

  // A pass with a caveat ("PASS, but …") gets the colour of an unknown verdict.
  const tone = verdict === "pass" && reservationOf(remarks) ? "unknown" : verdict;
  return markup`<h1>${scenario}</h1><p class="dim">${facts.join(" · ")}</p>
<p class="verdict ${tone}">${verdictSentence(result)}</p>
${notes.map((note) => markup`<p>${note}</p>`)}${lines}`;
}

function failureArticle(failure: HuntFailure, replay: string | undefined): Content {
  const { name, runs, details = [], scenario, trace, recordedOnly, debugOn, hangs, shrinkingStopped } = failure;
  // `view` loads the user's modules from the scenario's file, so it needs that file if there are any.
  const view = trace === "" ? [] : [`view ${shellQuoted(failure.hasModules ? scenario : trace)}`];
  const file = shellQuoted(scenario);
  const commands = [
    `run ${file}`,
    ...view,
    ...(debugOn === undefined ? [] : [`debug ${file} --on ${shellQuoted(debugOn)}`]),
    ...(hangs === true ? [`debug ${file} --stacks`] : []),
    ...(shrinkingStopped === undefined ? [] : [`shrink ${file}`]),
    `keep ${file}`,
  ];

  // A `recordedOnly` failure exists only in a journal. It has no files, so the commands are left out.
  return markup`<article><h3>${name} <span class="dim">in ${countOf(runs, "run")}, seed ${seedOf(failure)}</span></h3>
${failureNotes(failure).map((note) => markup`<p>${note}</p>`)}
${listing(details)}
${replay !== undefined && markup`<p><a href="./${encodeURIComponent(replay)}">Open the replay</a></p>`}
${recordedOnly !== true && listing(commands.map((command) => `splitbrain ${command}`))}</article>`;
}

/** Of all `runs`, a check was `decided` in those where it held or failed. */
function expectationCell(decided: number, failed: number, runs: number): Content {
  const parts = [
    ...(failed > 0 ? [`failed in ${countOf(failed, "run")}`] : []),
    ...(decided > failed ? [`held in ${countOf(decided - failed, "run")}`] : []),
    ...(runs > decided ? [`undecided in ${countOf(runs - decided, "run")}`] : []),
  ];
  return markup`<span class="${failed > 0 ? "fail" : "pass"}">${parts.join("; ")}</span>`;
}

function assertionsTable({ assertions = [], checked = {}, violated = {}, runs }: HuntResult): Content {
  const named = assertions.map((total) => [
    total.name,
    total.kind,
    markup`<span class="${STATUS_CLASSES[total.status]}">${countsText(total)}</span>`,
  ]);
  const expectations = Object.entries(checked).map(([name, count]) => [
    name,
    "expectation",
    expectationCell(count, violated[name] ?? 0, runs),
  ]);
  return table(["Name", "Kind", "Result"], [...named, ...expectations]);
}

/** A row for each kind of fault, and a column for each service. */
function faultsTable({ targets = [], services = [], faults }: HuntResult): Content {
  const names = [...new Set([...services, ...targets.map(({ service }) => service)])];
  const kinds = Object.entries(faults).filter(([kind]) => kind !== "heal");
  const rows = kinds.map(([kind, { runs }]) => {
    const targetsOfKind = targets.filter(({ fault }) => fault === kind);
    const cells = names.map((name) => targetsOfKind.find(({ service }) => service === name)?.runs ?? "–");
    return [kind, formatCount(runs), ...cells];
  });
  return table(["Fault", "All", ...names], rows);
}

function statementsTable({ statements = [] }: HuntResult): Content {
  const rows = statements.map(({ service, statement, runs, before, after }) => [
    service,
    markup`<code>${statement}</code>`,
    formatCount(runs),
    countOrNever(before),
    countOrNever(after),
  ]);
  return table(["Service", "Statement", "Sent", "Before its effect", "After its effect"], rows);
}

function neverReachedList({
  assertions = [],
  ledger,
  services = [],
  targets = [],
  statements = [],
}: HuntResult): Content {
  const unmet = assertions.filter(({ status }) => status === "unreached" || status === "neverTrue");
  const isNeverTrue = (name: string): boolean =>
    unmet.some((assertion) => assertion.name === name && assertion.status === "neverTrue");
  const conditions = new Set([...unmet.map(({ name }) => name), ...unreachedConditionsIn(ledger)]);
  const untargeted = services.filter((name) => !targets.some(({ service }) => service === name));
  const uninterrupted = statements.filter(({ before, after }) => before + after === 0).length;

  const items = [
    ...[...conditions].map((name) => (isNeverTrue(name) ? `“${name}” was never true.` : `No run reached “${name}”.`)),
    ...untargeted.map((name) => `No fault named ${name}.`),
    ...(uninterrupted === 0 ? [] : [`Statements that no fault interrupted: ${uninterrupted} of ${statements.length}.`]),
  ];
  return items.length > 0 && markup`<ul>${items.map((item) => markup`<li>${item}</li>`)}</ul>`;
}

/**
 * The failures that the page lists, in order: each failure or advisory, followed by its variants with other
 * messages.
 */
export const shownFailures = ({ failures, advisories = [] }: HuntResult): HuntFailure[] =>
  [...failures, ...advisories].flatMap((failure) => [failure, ...(failure.variants ?? [])]);

/** Which runs the coverage counts. Shrinking simplifies faults, so a failure may show a fault that no table has. */
function coverageScope({ runs, failures, ended }: HuntResult): string {
  const scope = `This part counts the hunt's ${countOf(runs, "run")}`;
  if (failures.length === 0) return `${scope}.`;
  const more = ended === "failure" ? " The hunt stopped at its first failure; --keep-going covers more." : "";
  return `${scope}, and not the attempts to shrink a failure. A cause above may therefore have other faults.${more}`;
}

/** `replays` has the name of each failure's exported replay, which is beside the page. */
export function huntPage(result: HuntResult, replays: readonly (string | undefined)[]): string {
  const undecided = result.withoutVerdict.map((group) => [
    formatCount(group.runs),
    group.seed,
    group.message || group.kind,
    repeatCommands(group).join(),
  ]);
  const progress = result.discoveries && [markup`<p>${progressSentence(result)}</p>`, progressChart(result)];
  const definitionOfNew =
    "A statement, its first interruption, a condition, an event or a warning that no earlier run had.";

  return pageText(`${result.verdict.toUpperCase()}: ${result.scenario}`, [
    pageHeader(result),
    section(
      result.failures.length === 0 ? "Failures that only qualify the pass" : "Failures",
      shownFailures(result).map((failure, index) => failureArticle(failure, replays[index])),
    ),
    section("Runs without a verdict", table(["Runs", "First seed", "Reason", "Rerun"], undecided)),
    markup`<h2 class="part">Coverage</h2><p class="dim">${coverageScope(result)}</p>`,
    section("Never reached", neverReachedList(result)),
    section("Assertions", assertionsTable(result)),
    section(
      "Faults",
      faultsTable(result),
      "The runs in which each fault took effect, and in which it named each service.",
    ),
    section(
      "Statements",
      statementsTable(result),
      "The runs that sent each statement, and in which a fault interrupted it.",
    ),
    section("New behaviour", progress, definitionOfNew),
  ]);
}
