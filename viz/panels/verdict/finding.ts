/** Above the steps: a question with its answers, or an outage with its reported figures and its fix. */
import { errorMessage } from "../../../sim/text/errors.ts";
import { h, setText, withCode } from "../../dom.ts";
import { Pool } from "../../edit/pool.ts";
import {
  measurementOf,
  metricText,
  type FixedOutcome,
  type OutageShown,
  type QuestionShown,
  type RunOutcome,
} from "../../model/narrative/outcome.ts";
import type { View } from "../../view.ts";
import { figureTable, type Cell } from "../tables/figureTable.ts";
import type { PageActions } from "../header.ts";

/** For longer runs, the second run starts only when the reader asks to compare them. */
const MOST_EVENTS = 1_000_000;

/** The outcome of the second run, or a message about why there is none yet. */
type Second = FixedOutcome | string;

/** Undefined if the scenario is neither a question nor an outage. */
export function findingSection(view: View, actions: PageActions): HTMLElement | undefined {
  const { outcome, count } = view.run;
  const { question, outage } = outcome;
  const change = outage?.change ?? question?.change;
  if (change === undefined) return undefined;
  const element = h("section", { class: "finding", "aria-label": outage === undefined ? "Answer" : "Outage" });
  const compare = h(
    "button",
    { type: "button", class: "link", hidden: true, click: () => void branch(view, actions) },
    "Compare both runs",
  );
  const toggle = h("button", { type: "button", class: "link finding-toggle", "aria-expanded": "true" }, "Hide");
  toggle.addEventListener("click", () => {
    const isCollapsed = element.classList.toggle("is-collapsed");
    toggle.setAttribute("aria-expanded", String(!isCollapsed));
    setText(toggle, isCollapsed ? "Show" : "Hide");
  });
  const show = (second: Second): void =>
    element.replaceChildren(
      ...(question === undefined ? [] : questionParts(question, second, compare)),
      ...(outage === undefined ? [] : outageParts(outage, outcome, second, compare)),
      toggle,
    );
  show(count > MOST_EVENTS ? "" : "Running…");
  if (change === "") return element;
  element.setAttribute("aria-busy", "true");
  void secondRun(view, actions, compare)
    .then(show)
    .finally(() => element.removeAttribute("aria-busy"));
  return element;
}

async function branch({ link }: View, actions: PageActions): Promise<void> {
  const changed = await link.changed({ type: "fix", name: "with the fix" });
  if (!("problem" in changed)) actions.branch(changed);
}

/** Runs the scenario with the fix in a separate worker, so that the replay stays responsive. */
async function secondRun({ link, run, closed }: View, actions: PageActions, compare: HTMLElement): Promise<Second> {
  const scenario = await link.changed(undefined);
  const { result } = run.story;
  if ("problem" in scenario) return scenario.problem;
  compare.hidden = false;
  if (result === undefined || run.count > MOST_EVENTS || closed.aborted) return "";
  const pool = new Pool(actions.workshop, 1);
  closed.addEventListener("abort", () => pool.close(), { once: true });
  try {
    // Only a run that was made in this page can be saved. Any other trace may come from an older version.
    const second = await pool.do({ type: "fix", scenario, result, verify: actions.saveTrace === undefined });
    compare.hidden = typeof second !== "object";
    return second ?? "";
  } catch (error) {
    return errorMessage(error);
  } finally {
    pool.close();
  }
}

function questionParts({ asks, answer, change }: QuestionShown, second: Second, compare: HTMLElement): HTMLElement[] {
  const changed = typeof second === "string" ? second : (second.answer ?? "");
  return [
    h(
      "div",
      { class: "finding-text" },
      h("h2", {}, ...withCode(asks)),
      h("p", { class: "finding-answer" }, ...withCode(answer)),
      change !== "" &&
        h("p", { class: "finding-fix" }, "With ", h("code", {}, change), ...withCode(`: ${changed} `), compare),
    ),
  ];
}

function outageParts(outage: OutageShown, outcome: RunOutcome, second: Second, compare: HTMLElement): HTMLElement[] {
  const { date, source, note, reported, fitted, change } = outage;
  const fixed = typeof second === "string" ? undefined : second;
  const expected = [...outcome.checks, ...(fixed?.checks ?? [])].map(({ name }) => name);
  const names = [...new Set([...Object.keys(reported), ...expected])];
  const figures = names.map((name) => ({
    name,
    cells: [
      { text: Object.hasOwn(reported, name) ? reported[name]! : "–" },
      { ...withoutPraise(cellOf(outcome, name)), ...(Object.hasOwn(fitted, name) && { note: "fitted" }) },
      fixed === undefined ? { text: "–" } : cellOf(fixed, name),
    ],
  }));
  // Some reports have no figure that is comparable with a metric.
  const first = Object.keys(reported).length > 0 ? 0 : 1;
  const isLink = /^https?:\/\/\S+$/.test(source);
  const report = isLink ? h("a", { href: source, target: "_blank", rel: "noreferrer" }, "public report") : source;
  return [
    h(
      "div",
      { class: "finding-text" },
      h("h2", {}, `Outage of ${date} (`, report, ")"),
      note !== undefined && h("p", {}, `Reported: ${note.replace(/[.\s]*$/, "")}.`),
      h(
        "p",
        { class: "finding-fix" },
        "Fix: ",
        h("code", {}, change),
        ` ${typeof second === "string" ? second : ""} `,
        compare,
      ),
      caveats(outage),
    ),
    figureTable(
      "Reported and simulated figures",
      ["reported", "this run", "with the fix"].slice(first),
      figures.map(({ name, cells }) => ({ name, cells: cells.slice(first) })),
    ),
  ];
}

function caveats({ fitted, differences }: OutageShown): HTMLElement | undefined {
  const lines = Object.entries(fitted).map(([metric, how]) => `${metric} is fitted: ${how}`);
  if (differences !== undefined) lines.push(differences);
  if (lines.length === 0) return undefined;
  const summary = h("summary", {}, "How the model differs from the real outage");
  return h("details", {}, summary, ...lines.map((line) => h("p", {}, ...withCode(line))));
}

const tones = { pass: "good", fail: "bad", harm: "warn", unknown: "warn", absent: undefined } as const;
const states = { pass: "holds", absent: "holds", fail: "violated", harm: "violated", unknown: "unknown" } as const;

/** In the run that reproduces the outage, a figure that meets its expectation is not good news. */
const withoutPraise = (cell: Cell): Cell => (cell.tone === "good" ? { text: cell.text } : cell);

function cellOf(outcome: RunOutcome, name: string): Cell {
  const status = outcome.checks.find((check) => check.name === name)?.status;
  const tone = status && tones[status];
  if (measurementOf(outcome, name) !== undefined) return { text: metricText(outcome, name), tone };
  const text = status === undefined ? "–" : states[status];
  return { text: name === "invariants" && text === "holds" ? "hold" : text, tone };
}
