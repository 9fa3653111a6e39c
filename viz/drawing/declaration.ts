/**
 * Reads a protocol's `drawn` declaration from a trace's header. It says which of a node's fields to draw, and as what:
 * `{ log: { field: "log", … }, fields: ["votedFor"] }`. Malformed entries are dropped.
 */
import type { Drawn } from "../../sim/protocol.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import { isRecord } from "./fields.ts";

/** The `drawn` declarations of a protocol and of its parts, as a trace stores them. */
export type DrawnInTrace = Drawn & { readonly parts?: { readonly [part: string]: Drawn } };

/** Undefined if the header has no declaration. */
export function drawnIn({ drawn }: Pick<TraceHeader, "drawn">): DrawnInTrace | undefined {
  if (!isRecord(drawn)) return undefined;

  const { parts, ...ofProtocol } = drawn;
  if (!isRecord(parts)) return readDrawn(ofProtocol);

  const ofParts = Object.entries(parts).map(([part, ofPart]) => [part, isRecord(ofPart) ? readDrawn(ofPart) : {}]);
  return { ...readDrawn(ofProtocol), parts: Object.fromEntries(ofParts) };
}

/** Apart from `fields`, `notes` and `row`, each entry is a section of settings, such as `log` or `queue`. */
function readDrawn({ fields, notes, row, ...sections }: { readonly [name: string]: unknown }): Drawn {
  const validSections: [string, unknown][] = [];
  for (const [name, section] of Object.entries(sections)) {
    if (!isRecord(section)) continue;
    const settings = Object.entries(section).filter(([, value]) => isValidSetting(value));
    validSections.push([name, Object.fromEntries(settings)]);
  }

  return {
    ...(Object.fromEntries(validSections) as Drawn),
    ...(isString(row) && { row }),
    ...(Array.isArray(fields) && { fields: fields.filter(isString) }),
    ...(Array.isArray(notes) && { notes: notes.filter(isString) }),
  };
}

/** A setting is a field's name, a list of such names, or a flag. */
function isValidSetting(value: unknown): boolean {
  return Array.isArray(value) ? value.every(isString) : isString(value) || typeof value === "boolean";
}

const isString = (value: unknown): value is string => typeof value === "string";
