/** Everything about the current event, or about the selected node. */
import { withValues } from "../../sim/explain/meaning.ts";
import { fieldLabel } from "../../sim/explain/names.ts";
import { withReadableTimes } from "../../sim/explain/time-fields.ts";
import { countOf, formatBytes, formatCount, formatDuration } from "../../sim/text/units.ts";
import { formatValue } from "../../sim/explain/value.ts";
import { h, iconButton } from "../dom.ts";
import { momentText } from "../../sim/text/times.ts";
import { entryText, termOf } from "../model/layout/entries.ts";
import { termToken } from "../model/layout/palette.ts";
import { statesFailureAt } from "../model/narrative/opening.ts";
import type { Details, FieldDifference, Mention } from "../model/wire.ts";
import type { Panel, View } from "../view.ts";
import { byKey, contentsOf } from "./eventContents.ts";
import { hideCutLine } from "./fitting.ts";
import { tree } from "./tree.ts";
import { BROKEN_AS_EXPECTED } from "./verdict/verdicts.ts";
import { plainText } from "../model/layout/plainText.ts";
import { nodeParts } from "./nodeInspector.ts";
import { StepSection } from "../step/replay.ts";

/** The sentence of such an event says all that its definition would. */
const SELF_EVIDENT = new Set(["send", "deliver", "timer", "invoke", "ok"]);

export function inspectorPanel(view: View): Panel {
  return new InspectorPanel(view);
}

class InspectorPanel implements Panel {
  readonly element: HTMLElement;
  readonly #view: View;
  readonly #body = h("div", { class: "inspector-body", tabindex: 0 });
  readonly #close = iconButton("cross", "Deselect the node", "esc", () => this.#view.session.select(undefined));
  readonly #step: StepSection;
  #drawn: unknown;

  constructor(view: View) {
    this.#view = view;
    this.#step = new StepSection(view);
    this.#close.classList.add("inspector-close");
    this.element = h("section", { class: "panel inspector", "aria-label": "Inspector" }, this.#close, this.#body);
    hideCutLine(this.#body, this.element);
  }

  update(): void {
    this.#step.update(this.element);
    const { session, details, shown } = this.#view;
    const subject = session.selectedNode === undefined ? details : shown?.node;
    if (subject === undefined || subject === this.#drawn) return;
    this.#drawn = subject;
    this.#close.hidden = session.selectedNode === undefined;
    const parts = session.selectedNode === undefined ? eventParts(this.#view, details as Details) : selectedParts(this.#view);
    this.#body.replaceChildren(...parts);
    this.#body.querySelector(".event-sentence")?.after(this.#step.element);
  }
}

function eventParts(view: View, details: Details): HTMLElement[] {
  const { event, sentence } = details;
  const { run } = view;
  const parts: HTMLElement[] = [];
  for (const trouble of run.troublesAt(event.id).slice(statesFailureAt(run, event.id) ? 1 : 0)) {
    parts.push(h("div", { class: `callout ${trouble.expected ? "is-warn" : "is-bad"}` }, h("strong", {}, trouble.expected ? `${trouble.title}: ${BROKEN_AS_EXPECTED}` : `${trouble.type === "violation" ? "Violated" : "Failed"}: ${trouble.title}`), h("p", {}, trouble.message)));
  }
  for (const { name, status, finding } of event.id === run.count - 1 ? run.checksAtEnd() : []) {
    parts.push(h("div", { class: `callout ${status === "harm" ? "is-warn" : "is-bad"}` }, h("strong", {}, status === "harm" ? `${name}: ${BROKEN_AS_EXPECTED}` : `Failed: ${name}`), h("p", {}, finding)));
  }
  parts.push(h("p", { class: "event-sentence" }, sentence));
  if (!SELF_EVIDENT.has(event.kind))
    parts.push(h("p", { class: "event-means" }, withValues(firstSentence(details.means), event.data)));
  parts.push(factList(view, details));
  if (details.operation !== undefined) parts.push(section("Operation", mention(view, details.operation.begin), details.operation.end === undefined ? h("p", { class: "hint" }, "never completed") : mention(view, details.operation.end)));
  if (details.changes.length > 0) parts.push(section("What changed", ...details.changes.flatMap((change) => byKey(change)).map((change) => changeLine(view, change))));
  if (details.lines.length > 0) parts.push(section("Node output", ...details.lines.map((line) => h("p", { class: `log-line is-${line.level}` }, h("span", { class: "log-level" }, line.level), ` ${line.text} ${line.fields === null || line.fields === undefined ? "" : formatValue(withReadableTimes(line.fields), 200)}`))));
  const contents = contentsOf(event, details.contents, sentence);
  if (contents !== undefined) parts.push(section(event.kind === "deliver" || event.kind === "drop" ? "Message contents" : "Contents", typeof contents === "string" ? h("pre", { class: "payload" }, contents) : tree(contents)));
  parts.push(causeSection(view, details));
  return parts;
}

function factList(view: View, { event, counterpart }: Details): HTMLElement {
  const { run } = view;
  const skew = event.nodeTime - event.time;
  const rows: [string, Node | string][] = [
    ["time", momentText(event.time)],
    ["event", `${formatCount(event.id)}, ${event.kind}`],
  ];
  if (event.node >= 0) rows.push(["node", `${run.endpoints[event.node]}${event.incarnation > 1 ? `, boot ${event.incarnation}` : ""}`]);
  if (event.nodeTime !== 0 && skew !== 0) rows.push(["node clock", `${momentText(event.nodeTime)} (${skew > 0 ? "+" : "−"}${formatDuration(Math.abs(skew))})`]);
  if (event.reason !== "" && event.kind !== "write") rows.push(["reason", event.reason]);
  if (event.message >= 0) rows.push(["message", `${formatCount(event.message)}${event.bytes > 0 ? `, ${formatBytes(event.bytes)}` : ""}`]);
  else if (event.bytes > 0) rows.push(["bytes", formatBytes(event.bytes)]);
  if (event.operation >= 0) rows.push(["operation", `${formatCount(event.operation)}${event.attempt > 1 ? `, attempt ${event.attempt}` : ""}`]);
  if (event.fault >= 0 && event.kind !== "fault") rows.push(["fault", faultLink(view, event.fault)]);
  if (counterpart !== undefined) {
    const isLater = counterpart.event > event.id;
    const apart = Math.abs(counterpart.timeNs - event.time);
    const when = apart === 0 ? "at the same instant" : `${formatDuration(apart)} ${isLater ? "later" : "earlier"}`;
    rows.push([isLater ? "ends" : "sent", link(view, counterpart.event, `${when}: ${counterpart.kind}`)]);
  }
  return h("dl", { class: "facts" }, ...rows.flatMap(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]));
}

function faultLink(view: View, number: number): Node | string {
  const fault = view.run.story.faults.find((each) => each.fault === number);
  return fault === undefined ? String(number) : link(view, fault.begin, fault.name);
}

function causeSection(view: View, { cause, effects, effectCount }: Details): HTMLElement {
  const rest = effectCount - effects.length;
  return section("Cause and effects",
    cause === undefined ? h("p", { class: "hint" }, "No earlier event caused this one.") : h("div", { class: "mention-group" }, h("span", { class: "mention-title" }, "caused by"), mention(view, cause)),
    effects.length === 0 ? h("p", { class: "hint" }, "It caused no other events.") : h("div", { class: "mention-group" }, h("span", { class: "mention-title" }, countOf(effectCount, "effect")), ...effects.map((effect) => mention(view, effect))),
    rest > 0 && h("p", { class: "hint" }, `and ${formatCount(rest)} more`),
  );
}

function section(title: string, ...children: (Node | string | false)[]): HTMLElement {
  return h("section", { class: "inspector-section" }, h("h3", {}, title), ...children);
}

/** What follows the first sentence is about fields. */
function firstSentence(text: string): string {
  return /^.*?[.](?=\s|$)/.exec(text)?.[0] ?? text;
}

function goTo(view: View, event: number): void {
  view.session.playing = false;
  view.session.goTo(event);
  view.session.keepInView();
}

function link(view: View, event: number, words: string): HTMLElement {
  return h("button", { type: "button", class: "link", click: () => goTo(view, event) }, words);
}

/** An event as a line that leads to it. */
function mention(view: View, { event, timeNs, sentence }: Mention): HTMLElement {
  return h("button", { type: "button", class: "mention", click: () => goTo(view, event), title: `event ${event}` }, h("span", { class: "mention-time" }, momentText(timeNs)), h("span", {}, sentence));
}

function changeLine(view: View, { node, field, before, after, log }: FieldDifference): HTMLElement {
  const label = fieldLabel(field, view.run.story.header);
  const name = h("span", { class: "change-name" }, `${view.run.endpoints[node]} ${label}`);
  if (log === undefined) {
    return h("div", { class: "change" }, name, h("span", { class: "change-values" }, before !== undefined && h("del", {}, plainText(before, field)), before !== undefined && " → ", h("ins", {}, after === undefined ? "removed" : plainText(after, field))));
  }
  const entries = log.appended.slice(-6).map((entry) => h("span", { class: "entry-chip", style: `--term: var(${termToken(termOf(entry))})` }, entryText(entry)));
  return h("div", { class: "change" }, name, h("span", { class: "change-values" },
    log.cut > 0 && h("del", {}, `${formatCount(log.cut)} truncated `),
    h("span", {}, `${log.appended.length > 0 ? `+${formatCount(log.appended.length)}, ` : ""}${countOf(log.length, "entry")} `),
    ...entries,
  ));
}

function selectedParts(view: View): HTMLElement[] {
  return nodeParts(view, (event, before) => link(view, event, before + momentText(view.run.timeOf(event))));
}
