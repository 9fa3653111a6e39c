/** Outages and firing alerts, below the lanes and on their axis. Clicking a bar goes to its start. */
import { describeAlert, describeOutage, gradeOf } from "../../../sim/explain/alerts.ts";
import { formatInstant } from "../../../sim/text/times.ts";
import type { AlertGrades, FiredAlert } from "../../../sim/metrics/alerts/grade.ts";
import { h } from "../../dom.ts";
import type { View } from "../../view.ts";

/** Further rules share the last row. */
const MOST_RULE_ROWS = 3;
const MOST_BARS_IN_ROW = 300;

const UNCAUGHT: { readonly [grade: string]: string } = { missed: "missed by the alerts", unknown: "not graded" };

interface Span {
  readonly fromNs: number;
  readonly untilNs: number | null;
  readonly kind: "missed" | "unknown" | "caught" | "pending" | "firing" | "false-alarm";
  readonly label: string;
  readonly description: string;
}

export class AlertStrip {
  /** Undefined if the scenario has no alerts. */
  readonly element: HTMLElement | undefined;
  readonly #view: View;
  readonly #bars: { readonly span: Span; readonly element: HTMLElement }[] = [];
  readonly #now = h("i", { class: "figure-now" });
  #placedFor = "";

  constructor(view: View) {
    this.#view = view;
    const alerts = view.run.story.result?.alerts;
    if (alerts === undefined) return;
    const rows = rowsOf(alerts);
    const bars = rows.map(({ spans }) =>
      h("div", { class: "alert-row" }, ...spans.slice(0, MOST_BARS_IN_ROW).map((span) => this.#bar(span))),
    );
    this.element = h(
      "div",
      { class: "timeline-alerts", role: "group", "aria-label": "Outages and alerts" },
      h("div", { class: "alert-names" }, ...rows.map(({ name }) => h("span", { title: name }, name))),
      h("div", { class: "alert-field" }, ...bars, this.#now),
    );
  }

  #bar(span: Span): HTMLElement {
    const title = `${formatInstant(span.fromNs)}: ${span.description}`;
    const click = (): void => this.#view.session.goToTime(span.fromNs);
    const element = h(
      "button",
      { type: "button", class: `alert-bar is-${span.kind}`, title, "aria-label": `${span.label}, ${title}`, click },
      span.label,
    );
    this.#bars.push({ span, element });
    return element;
  }

  update(): void {
    if (this.element === undefined) return;
    const { run, session } = this.#view;
    const [from, to] = session.window;
    const percent = (position: number): number => (100 * (position - from)) / (to - from);
    this.#now.style.left = `calc(${percent(session.position)}% - 0.75px)`;

    const shown = `${session.axis.kind} ${from} ${to}`;
    if (shown === this.#placedFor) return;
    this.#placedFor = shown;

    const at = (timeNs: number): number =>
      percent(session.axis.ofMoment(run.eventAt(timeNs), Math.min(timeNs, run.endNs)));
    for (const { span, element } of this.#bars) {
      const left = Math.max(0, at(span.fromNs));
      const right = Math.min(100, at(span.untilNs ?? run.endNs));
      element.hidden = right < left;
      element.style.left = `${left}%`;
      element.style.width = `${right - left}%`;
    }
  }
}

function rowsOf({ outages, fired }: AlertGrades): { readonly name: string; readonly spans: readonly Span[] }[] {
  const outageSpans = outages.map((outage): Span => ({
    fromNs: outage.fromNs,
    untilNs: outage.untilNs,
    kind: gradeOf(outage),
    label: outage.detection === null ? UNCAUGHT[gradeOf(outage)]! : `caught by ${outage.detection.alert}`,
    description: describeOutage(outage),
  }));
  const names = [...new Set(fired.map(({ name }) => name))];
  const withOwnRow = names.length > MOST_RULE_ROWS ? names.slice(0, MOST_RULE_ROWS - 1) : names;
  const others = fired.filter(({ name }) => !withOwnRow.includes(name));
  return [
    { name: outages.length === 0 ? "No outage" : "Outages", spans: outageSpans },
    ...withOwnRow.map((name) => ({ name, spans: fired.filter((alert) => alert.name === name).flatMap(spansOf) })),
    ...(others.length > 0 ? [{ name: "Other alerts", spans: others.flatMap(spansOf) }] : []),
    ...(fired.length === 0 ? [{ name: "No alert fired", spans: [] }] : []),
  ];
}

function spansOf(alert: FiredAlert): Span[] {
  const { name, pendingNs, firedNs, resolvedNs, isFalseAlarm } = alert;
  const pending: Span = {
    fromNs: pendingNs,
    untilNs: firedNs,
    kind: "pending",
    label: "pending",
    description: `${name} is pending`,
  };
  const firing: Span = {
    fromNs: firedNs,
    untilNs: resolvedNs,
    kind: isFalseAlarm ? "false-alarm" : "firing",
    label: isFalseAlarm ? "false alarm" : "firing",
    description: describeAlert(alert),
  };
  return pendingNs < firedNs ? [pending, firing] : [firing];
}
