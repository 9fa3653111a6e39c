/**
 * The run's verdicts in the header: a chip for every check that did not simply pass, and a summary that opens the
 * details. Besides `pass`, `fail` and `unknown`, a check's status can be `harm` (a violation that the scenario expects)
 * or `absent` (an expected violation that did not occur, which counts as a failure). A "neutral" check passed only
 * because a metric has the value that the scenario describes, which is not good news, so it gets a plain chip.
 */
import { countOf } from "../../../sim/text/units.ts";
import { h, icon } from "../../dom.ts";
import {
  isNeutral,
  measurementOf,
  metricText,
  statuses,
  worstStatus,
  type Check,
  type Status,
} from "../../model/narrative/outcome.ts";
import type { View } from "../../view.ts";
import { menu } from "../menu.ts";

/** The label of a violation that the scenario expects. */
export const BROKEN_AS_EXPECTED = "violated, as expected";

const classes: { readonly [Kind in Status]: string } = {
  fail: "is-fail",
  absent: "is-fail",
  harm: "is-expected",
  unknown: "is-unknown",
  pass: "is-pass",
};

/** The row of chips. It also notes a truncated or interrupted run, and each check that was skipped (`notAsked`). */
export function verdicts(view: View): HTMLElement {
  const { complete, cutShort, result } = view.run.story;
  const checks = view.run.outcome.checks.toSorted((a, b) => statuses.indexOf(a.status) - statuses.indexOf(b.status));
  const note = (className: string, text: string, title: string): HTMLElement =>
    h("span", { class: `chip is-note ${className}`, title }, text);

  return h(
    "div",
    { class: "verdicts", role: "group", "aria-label": "Verdicts" },
    cutShort !== undefined && note("is-unknown", "truncated: no verdict", `${cutShort} The intact part is shown.`),
    cutShort === undefined && !complete && note("is-unknown", "interrupted", "The run was interrupted before its end."),
    checks.length > 0 && summary(view, checks),
    ...checks
      .filter((check) => check.status !== "pass" || isNeutral(view.run.outcome, check))
      .map((check) => chip(view, check)),
    ...(result?.notAsked ?? []).map(({ name, reason }) => note("is-skipped", `${name}: skipped`, reason)),
  );
}

/** "3 passed", or "1 failed, 1 expected violation, 2 passed". */
function summaryText({ run }: View, checks: readonly Check[]): string {
  const expected = checks.flatMap((check) => (check.status === "harm" ? run.violationsOf(check) : []));
  const count = (...wanted: Status[]): number => checks.filter(({ status }) => wanted.includes(status)).length;
  const parts = [
    `${count("fail", "absent")} failed`,
    countOf(expected.length, "expected violation"),
    `${count("unknown")} unknown`,
    `${count("pass")} passed`,
  ];
  return parts.filter((part) => !part.startsWith("0 ")).join(", ");
}

/** The summary button, and its menu with a row for each check. */
function summary(view: View, checks: readonly Check[]): HTMLElement {
  const rows = checks.map((check) => {
    const target = targetOf(view, check);
    const className = `verdict-row ${classes[check.status]}`;
    const content = [markOf(check), h("strong", {}, check.name), h("span", {}, check.detail)];
    if (target === undefined) return h("div", { class: className }, ...content);
    return h(
      "button",
      { type: "button", class: `menu-item ${className}`, click: () => view.session.showEvent(target) },
      ...content,
    );
  });

  const isViolationAbsent = checks.some(({ status }) => status === "absent");
  const className = classes[isViolationAbsent ? "fail" : worstStatus(view.run.outcome)!];
  return menu(
    { class: `verdict-summary ${className}`, title: "Show each expectation and its result" },
    [h("span", {}, summaryText(view, checks))],
    rows,
    view.closed,
  );
}

function chipText({ run }: View, check: Check): string {
  const { outcome } = run;
  const { name, status } = check;
  if (measurementOf(outcome, name) !== undefined) {
    const isExpected = status === "harm" || isNeutral(outcome, check);
    return `${name}: ${metricText(outcome, name)}${isExpected ? ", as expected" : ""}`;
  }
  if (status === "absent") return `${name}: the expected violation did not occur`;

  const { length } = run.violationsOf(check);
  if (length > 1) return `${name}: ${countOf(length, "violation")}${status === "harm" ? ", as expected" : ""}`;
  return status === "harm" ? `${name}: ${BROKEN_AS_EXPECTED}` : name;
}

function chip(view: View, check: Check): HTMLElement {
  const { status, detail } = check;
  const text = chipText(view, check);
  const isPlain = isNeutral(view.run.outcome, check);
  const isStatusInText = status === "harm" || status === "absent";
  const attributes = {
    class: `chip ${classes[status]}${isPlain ? " is-neutral" : ""}`,
    "aria-label": `${isStatusInText ? text : `${text}: ${status}`}. ${detail}`,
  };

  const target = targetOf(view, check);
  const content = [!isPlain && markOf(check), h("span", {}, text)];
  if (target === undefined) return h("span", { ...attributes, title: detail, role: "img" }, ...content);
  const title = `${detail} Click to go to this event.`;
  return h("button", { ...attributes, type: "button", title, click: () => view.session.showEvent(target) }, ...content);
}

function markOf({ status }: Check): Node {
  if (status !== "unknown" && status !== "harm") return icon(status === "pass" ? "check" : "cross");
  return h("span", { class: "chip-mark", "aria-hidden": "true" }, status === "harm" ? "!" : "?");
}

/**
 * The event to go to on a click. `troubles` are the run's noted failures and violations. An expectation's own entry
 * there overrides the check's event, and failed invariants lead to the first entry.
 */
function targetOf({ run }: View, { name, status, event }: Check): number | undefined {
  if (event === undefined) {
    const isViolatedInvariant = status === "fail" && name === "invariants";
    return isViolatedInvariant ? run.story.troubles[0]?.event : undefined;
  }
  const trouble = run.story.troubles.findLast(({ title, type }) => type === "expectation" && title === name);
  return trouble?.event ?? event;
}
