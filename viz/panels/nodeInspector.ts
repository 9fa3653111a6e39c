/** The inspector's view of the selected node, in the replay and in a live cluster. */
import { fieldLabel, roleName, termName } from "../../sim/explain/names.ts";
import { withReadableTimes } from "../../sim/explain/time-fields.ts";
import { countOf } from "../../sim/text/units.ts";
import { formatValue } from "../../sim/explain/value.ts";
import { h, icon } from "../dom.ts";
import { plainText, sizeText } from "../model/layout/plainText.ts";
import { clockTextAt } from "../model/narrative/evidence.ts";
import type { Span } from "../model/narrative/story.ts";
import type { FieldShown } from "../model/wire.ts";
import type { StateHeader, StateView } from "../view.ts";
import { statusSentence } from "./cluster/clusterWords.ts";
import { tree } from "./tree.ts";
import { withLabel } from "../labels.ts";

/** A link to an event, whose text is `before` and the event's time. */
type LinkTo = (event: number, before: string) => HTMLElement;

/** A longer value is shown as a tree. */
const LONGEST_LINE = 48;

function roleText(span: Span | undefined, header: StateHeader): string {
  if (span === undefined || span.role === "" || span.away !== undefined) return "";
  const part = span.part === undefined ? "" : ` of ${span.part}`;
  return ` (${roleName(span.role, header)}${part}${span.term < 0 ? "" : ` in ${termName(header)} ${span.term}`})`;
}

/** Without `linkTo`, it does not say when each field changed. */
export function nodeParts(view: StateView, linkTo?: LinkTo): HTMLElement[] {
  const { run, session, shown } = view;
  const node = session.selectedNode ?? -1;
  const span = run.roleAt(node, session.event);
  const version = span?.version === undefined ? "" : `, version ${span.version}`;
  const id = run.nodes[node] ?? "";
  const sentence = statusSentence(id, span) + roleText(span, run.story.header) + version;
  const fields = (shown?.node ?? []).map((field) => nodeField(view, field, linkTo));
  const isCrashed = span?.status === "down" && span.away === undefined && fields.length > 0;
  const clock = clockTextAt(run.story, session.event, id);
  return [
    h("p", { class: "event-sentence" }, sentence),
    ...(clock === undefined ? [] : [h("p", { class: "hint" }, `Its clock shows ${clock}.`)]),
    ...(span && linkTo ? [h("p", { class: "event-means" }, "since ", linkTo(span.from, ""))] : []),
    ...(withLabel(id) === id ? [] : [h("p", { class: "hint" }, withLabel(id))]),
    ...(isCrashed ? [h("p", { class: "hint" }, "These are its last values. Only what is on disk survives.")] : []),
    h("div", { class: "node-fields" }, ...fields),
  ];
}

function nodeField({ run, session }: StateView, field: FieldShown, linkTo: LinkTo | undefined): HTMLElement {
  const isNew = field.since === session.event;
  const name = h("span", { class: "node-field-name" }, fieldLabel(field.name, run.story.header));
  const when = isNew
    ? h("span", { class: "changed-mark" }, icon("check"), "just changed")
    : linkTo?.(field.since, "since ");
  const head = h("div", { class: "node-field-head" }, name, when);
  return h("div", { class: `node-field${isNew ? " is-changed" : ""}` }, head, valueOf(field));
}

function valueOf({ name, value: raw, summary }: FieldShown): HTMLElement {
  const value = withReadableTimes(raw, name);
  if (summary?.type === "log" && Array.isArray(value)) {
    const byIndex = Object.fromEntries(value.map((entry, at) => [summary.length - value.length + at + 1, entry]));
    return h("details", {}, h("summary", {}, countOf(summary.length, "entry")), tree(byIndex));
  }
  if (typeof value !== "object" || value === null) return h("span", { class: "leaf" }, formatValue(value, 200));
  if (formatValue(value, 200).length <= LONGEST_LINE) return h("span", { class: "leaf" }, plainText(value));
  return h("details", { open: !Array.isArray(value) }, h("summary", {}, sizeText(value)), tree(value));
}
