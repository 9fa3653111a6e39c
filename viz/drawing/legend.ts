/** What the marks of copies, logs and queues mean. */
import { s } from "../dom.ts";
import type { Run } from "../model/run.ts";
import type { Entry } from "../panels/legend.ts";
import { drawnIn } from "./drawing.ts";

const mark = (...shapes: SVGElement[]): SVGElement =>
  s("svg", { viewBox: "0 0 32 20", width: 32, height: 20, class: "legend-mark node-figure" }, ...shapes);
const box = (is: string, x = 4, width = 24, height = 14): SVGElement =>
  s("rect", { class: is, x, y: 10 - height / 2, width, height, rx: height > 10 ? 4 : 1 });

export function drawnLegend({ story }: Run): readonly Entry[] {
  const { replicas, log, queue, parts = {} } = drawnIn(story.header) ?? {};
  const hasVersions = replicas?.version !== undefined;
  const ofReplicas: readonly Entry[] = [
    [
      mark(box(hasVersions ? "copy is-newest" : "copy")),
      hasVersions ? "has the latest version of the key" : "has the most common value of the key",
    ],
    [
      mark(box(hasVersions ? "copy is-older" : "copy is-other")),
      hasVersions ? "has a stale version" : "has a different value",
    ],
    ["–", "does not have the key"],
  ];
  const ofLogs: readonly Entry[] = [
    [
      mark(box("log-safe", 3, 6, 7), box("log-safe", 11, 6, 7), box("log-open", 19, 6, 7)),
      "tail of the log; committed entries are filled",
    ],
    ...(log?.readers === undefined
      ? []
      : ([[mark(s("path", { class: "log-reader", d: "M16 6l5 7h-10z" })), "a reader's offset"]] as const)),
  ];
  const ofQueues: readonly Entry[] = [
    [mark(box("job is-leased", 4, 8, 8), box("job", 16, 8, 8)), "a leased job, and a waiting job"],
  ];
  return [
    ...(replicas === undefined ? [] : ofReplicas),
    ...(log === undefined && Object.values(parts).every((part) => part.log === undefined) ? [] : ofLogs),
    ...(queue === undefined ? [] : ofQueues),
  ];
}
