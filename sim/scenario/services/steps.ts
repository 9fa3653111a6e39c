/** The events inside a program that a fault can wait for, such as `logged(became leader)` and `renamed(state.json)`. */
import { misspelt, type Message } from "../reading/diagnostics.ts";

export const FILE_STEPS = ["syncing", "synced", "renamed"] as const;
export type FileStep = (typeof FILE_STEPS)[number];

/** Any statement, log line, sync or rename of a service. */
export const anyStep = {
  /** Its first occurrence within a fault's window. */
  distinct: "step(distinct)",
  /** The same, unless it also occurred between the start of the workload and the first fault. */
  new: "step(new)",
  /** Its first occurrence in a process that has restarted. */
  recovery: "step(recovery)",
} as const;

export interface StepTrigger {
  readonly kind: FileStep | "logged" | "step";
  /** `*` matches any text. */
  readonly pattern: string;
}

const MAX_TEMPLATE_LENGTH = 80;

/** Undefined for any other event. */
export function parseStep(event: string): StepTrigger | undefined {
  const [, kind, pattern] = /^(logged|syncing|synced|renamed|step)\((.*)\)$/s.exec(event) ?? [];
  return pattern === undefined ? undefined : { kind: kind as StepTrigger["kind"], pattern };
}

/** An error and its hint, if nothing can ever match. */
export function problemWithStep(
  { kind, pattern }: StepTrigger,
  hasPrograms: boolean,
): readonly [Message, string] | undefined {
  const words = Object.keys(anyStep);
  if (kind === "step") {
    return words.includes(pattern)
      ? undefined
      : [misspelt(`there is no \`step(${pattern})\``, pattern, words), `steps: ${words.join(", ")}`];
  }
  if (pattern.trim() === "") {
    return [`\`${kind}\` needs ${kind === "logged" ? "a text" : "a path"}`, `\`${kind}(*)\` matches any`];
  }
  if (kind === "logged" && /[\r\n]/.test(pattern)) return ["`logged` matches one line", "remove the line break"];
  if (kind !== "logged" && !hasPrograms) {
    return [`\`${kind}\` needs a real program`, "start a service with `command` in place of `run`"];
  }
  return undefined;
}

/** Whether the whole text matches the pattern, in which `*` stands for any text. */
function matchesGlob(pattern: string, text: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined || !text.startsWith(first)) return pattern === text;
  let position = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return text.length - last.length >= position && text.endsWith(last);
}

/** A text may be anywhere in a line. A relative path may be in any folder. */
export function matchesStep({ kind, pattern }: StepTrigger, subject: string): boolean {
  if (kind === "logged") return matchesGlob(`*${pattern}*`, subject);
  const path = pattern.replace(/^\.\//, "").replace(/(?<=.)\/$/, "");
  return matchesGlob(/^[/*]/.test(path) ? path : `*/${path}`, subject);
}

/**
 * The trigger that matches this line or path, and those that differ from it only in numbers, times and ids. For the
 * line `node 3 became leader`, it is `logged(node * became leader)`.
 */
export function templateOf(kind: FileStep | "logged", subject: string): string {
  if (kind !== "logged") return `${kind}(${subject.replace(/(?<=\btmp)\w{6,}|[\da-f-]*\d[\da-f-]*/g, "*")})`;

  // Words with a digit and characters outside printable ASCII become `*`. Wildcards with no letter between them merge.
  const words = subject.slice(0, 4 * MAX_TEMPLATE_LENGTH).split(/([^\w.:-]+)/);
  const masked = words.map((word) => (/\d/.test(word) ? "*" : word.replace(/[^ -~]+/g, "*"))).join("");
  const text = masked.replace(/[^ -~]/g, "*").replace(/\*[^a-zA-Z]*\*/g, "*");
  const trimmed = text
    .replace(/^[^a-zA-Z]+/, "")
    .slice(0, MAX_TEMPLATE_LENGTH)
    .replace(/[* ]+$/, "");
  return `logged(${trimmed || "*"})`;
}
