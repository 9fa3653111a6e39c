/** The sections of an architecture's report: its figures from end to end, and the story of a change. */
import { figuresOf } from "../../app/run/figures.ts";
import { changeStepLine, type ChangeStory } from "../../explain/changes.ts";
import { countOf, formatTimeColumn } from "../../explain/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import type { RunResult } from "../../result/result.ts";
import { fitRows } from "../output/terminal.ts";

export function endToEndLines(result: RunResult, protocol: AnyProtocol, columns: number): string[] {
  const layout = architectureOf(protocol)?.layout;
  if (layout === undefined) return [];
  const { number, text, counted } = figuresOf(result);
  const copies = Object.entries(layout.sources).map(([copy, source]) => {
    const lag = `lag p50 ${text(`${copy}.lag.p50`)}, max ${text(`${copy}.lag.max`)}`;
    return [
      `  ${source} → ${copy}`,
      number(`${copy}.lag.count`) === 0 ? "no change arrived" : lag,
      ...counted(`${copy}.missing.count`, "missing change"),
      ...counted(`${copy}.repeated.count`, "repeated write"),
      ...counted(`${copy}.late.count`, "late write"),
    ];
  });
  const stores = layout.boxes
    .filter(({ name, kind }) => (kind === "store" || kind === "cache") && !(name in layout.sources))
    .flatMap(({ name }) => counted(`${name}.repeated.count`, "repeated write").map((count) => [`  ${name}`, count]));
  const services = layout.boxes.filter(({ kind }) => kind === "service");
  const rows = services.map(({ name }) => {
    const thrown = result.handlerErrors?.find(({ service }) => service === name);
    const example = thrown ? ` (${thrown.count} in ${thrown.handler}: “${thrown.error}”)` : "";
    const toTargets = (metric: string, noun: string, plural?: string): string[] =>
      layout.boxes.flatMap((target) =>
        counted(`${metric}(${name}/${target.name}).count`, noun, plural).map((count) => `${count} to ${target.name}`),
      );
    return [
      `  ${name}`,
      countOf(number(`handlers.inputs(${name}).count`), "input"),
      ...counted(`handlers.failures(${name}).count`, "failure").map((count) => count + example),
      ...counted(`handlers.repeated(${name}).count`, "input").map((count) => `${count} handled again`),
      ...counted(`handlers.crashes(${name}).count`, "crash", "crashes"),
      ...toTargets("calls.timeouts", "timed-out call"),
      ...toTargets("calls.retries", "retry", "retries"),
      ...toTargets("calls.refused", "refused call"),
    ];
  });
  return fitRows(
    [...copies, ...stores, ...rows].map(([label, ...parts]) => [label!, parts.join(", ")]),
    columns,
  );
}

export function changeStoryLines(story: ChangeStory, columns: number): string[] {
  const times = formatTimeColumn(story.steps.map(({ atNs }) => atNs));
  return fitRows(
    story.steps.map((step, at) => [`  ${times[at]!}`, changeStepLine(step, story)]),
    columns,
  );
}
