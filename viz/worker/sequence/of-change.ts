/**
 * The story of a change in an architecture (how one update travelled through its services and stores), as a sequence
 * diagram with a lifeline for each box. A box is one service or store of the architecture, which may have several
 * nodes. Only the worker imports this.
 */
import {
  callText,
  changeStepText,
  entry,
  letterOf,
  resultText,
  type ChangeStep,
} from "../../../sim/explain/changes.ts";
import type { Summary } from "../../../sim/explain/steps/index.ts";
import type { TraceHeader } from "../../../sim/trace/event.ts";
import type { SequenceRow } from "../../model/narrative/story.ts";
import { onLifelines, type Diagram } from "./lifelines.ts";

const CLIENT = "a client";
/** With more lifelines than this, those without a step are left out. */
const MOST_WITH_IDLE = 6;

/** A row whose ends are names of boxes, or "" for a row across all of them. */
type BoxRow = Pick<SequenceRow, "type" | "label"> & { from: string; to: string; change?: string };

/** `box` is where the step happened, and `boxes` are the names of all boxes. */
function rowOfStep(step: ChangeStep, box: string, boxes: readonly string[]): BoxRow {
  const note = (label: string, at = box): BoxRow => ({ type: "note", from: at, to: at, label });
  switch (step.type) {
    case "input": {
      // An input that comes from no other box is a client's request, and is labelled with its handler.
      const label = `${step.from === null ? `${step.handler} ` : ""}${entry(step.key, step.value)}`;
      return { type: "message", from: step.from ?? CLIENT, to: box, label };
    }
    case "call": {
      const change = resultText(step).replace(/^: /, "");
      // A call to something that has no lifeline is a note on the caller's. `change` is the call's result.
      if (!boxes.includes(step.target)) return { ...note(callText(step)), change };
      // A rejection is a proper reply, so it is not drawn as a lost message.
      const hasFailed = step.ended !== undefined && step.ended.reply.type !== "ok" && !step.ended.isRejected;
      const keys = step.items?.map(({ key }) => key).join(", ");
      const label = `${step.method} ${keys ?? entry(step.key, step.method === "scan" ? null : step.value)}`;
      return { type: hasFailed ? "lost" : "message", from: box, to: step.target, label, change };
    }
    case "tick":
      return note(`starts ${step.handler}`);
    case "retried":
      return { type: "message", from: box, to: step.target, label: "retry" };
    case "written":
      return note(`${step.value === null ? "deletes" : "stores"} ${entry(step.key, step.value)}`, step.store);
    case "responded":
      return { type: "message", from: box, to: CLIENT, label: "response" };
    case "threw":
      return note("throws");
    case "crashed":
      return { ...note("crashes"), type: "fault" };
    case "fault":
      return { ...note(changeStepText(step)), type: "fault" };
    default:
      return { ...note("…", ""), type: "fold" };
  }
}

/**
 * Undefined unless the summary's steps are exactly those of its change, plus the violation at the index `focus`. Each
 * step becomes one row. If there are several requests, a letter tells their rows apart.
 */
export function changeSequenceOf(
  { change: story, steps, focus }: Summary,
  { architecture, nodes, roles = [] }: TraceHeader,
): Diagram | undefined {
  const stepsWithoutViolation = steps.toSpliced(focus, 1);
  if (architecture === undefined || story?.steps.length !== stepsWithoutViolation.length) return undefined;
  if (story.steps.some(({ event }, at) => stepsWithoutViolation[at]!.event !== event)) return undefined;

  const { boxes } = architecture;
  const names = boxes.map(({ name }) => name);
  const boxRows = story.steps.map((step): BoxRow => {
    // A fault on the nodes of one box is drawn on its lifeline, and any other across all of them.
    const affected: string[] = step.type === "fault" ? (Object(step.data).nodes ?? []) : [step.node];
    const box = boxes.find(
      (candidate) =>
        affected.length > 0 && affected.every((node) => candidate.roles.includes(roles[nodes.indexOf(node)]!)),
    );
    const row = rowOfStep(step, box?.name ?? "", names);
    const hasLetter = story.requests > 1 && row.type !== "fold" && step.type !== "fault";
    return hasLetter ? { ...row, label: `${letterOf(step.request)}: ${row.label}` } : row;
  });
  boxRows.splice(focus, 0, { type: "note", from: "", to: "", label: "violated" });

  const used = [...new Set([CLIENT, ...boxRows.flatMap(({ from, to }) => [from, to])])].filter(Boolean);
  // Idle boxes are shown if there is room, because a lost change never reaches the boxes that matter most.
  const withIdle = [...new Set([...used, ...names])];
  const rows = boxRows.map((row, step) => ({
    change: "",
    ...row,
    event: steps[step]!.event,
    timeNs: steps[step]!.timeNs,
    step,
  }));
  const detailOf = (name: string): string => (name === CLIENT ? "" : (boxes[names.indexOf(name)]?.model ?? "service"));
  return onLifelines(rows, withIdle.length <= MOST_WITH_IDLE ? withIdle : used, (name) => ({
    name,
    detail: detailOf(name),
  }));
}
