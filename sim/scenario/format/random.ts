/** `random`: a schedule of faults that is drawn from the seed. */
import { drawable } from "../random/kinds.ts";
import { memberKinds } from "../random/members.ts";
import type { FaultKind, FieldsShape, FileShape, ShapeOf } from "../reading/shape.ts";
import { FORMS_OF_FAULTS } from "../contract/features.ts";

/** Kinds that a schedule may be drawn of: all but `heal`, which would end what the others began. */
export const drawableKinds: readonly string[] = [...Object.keys(drawable), ...Object.keys(memberKinds)];

/** The same, with those of a protocol's own; undefined: of a protocol that is not known. */
export function randomWith(own: readonly string[] | undefined): FaultKind {
  const { fields } = random.params as FieldsShape;
  const of: FileShape = own === undefined ? { type: "text" } : { type: "choice", of: [...drawableKinds, ...own] };
  return { ...random, params: { type: "fields", fields: { ...fields, kinds: { ...(fields["kinds"] as ShapeOf<"list">), of } } } };
}

/**
 * Made of the world's faults when the file is read: each seed switches whole kinds on or off, as in Groce et al., “Swarm
 * testing”, ISSTA 2012. Trouble and calm take turns, and the last phase is calm.
 */
export const random: FaultKind = {
  summary:
    "Generates a fault schedule from the seed. Each seed enables a subset of the fault kinds and picks their timing, targets and severity. The schedule ends with a fault-free period.",
  source: "Groce et al., “Swarm testing”, ISSTA 2012.",
  company: ["at", "for", "between", "name"],
  params: {
    type: "fields",
    fields: {
      kinds: {
        type: "list",
        of: { type: "choice", of: drawableKinds },
        summary:
          "The fault kinds to choose from. Default: all that apply, except lostWrite, misdirected, join, leave, upgrade and protocol commands. By default bitrot hits only a minority, and only if the protocol halts on a damaged disk. Crashes never lose the whole disk.",
      },
      without: {
        type: "list",
        of: { type: "choice", of: [...drawableKinds, ...FORMS_OF_FAULTS] },
        summary: "The faults to leave out. A hunt of a scenario lists those of the protocol's `swarm.without` here.",
      },
      nodes: { type: "selector", summary: "The nodes that faults may target. A selector such as minority or random is resolved once for the whole schedule. Default: all." },
      atMost: {
        type: "limit",
        words: ["minority"],
        summary: "The most nodes affected at once: a number, or a minority of `nodes`. Excludes faults that affect every node, such as ring. Default: no limit.",
      },
      intensity: { type: "ratio", default: 0.3, summary: "The percentage of time during which a fault is active, averaged over seeds." },
      length: {
        type: "durationRange",
        summary: "Generates long faults instead: one to three at a time, which start together and last this long. Replaces intensity, phases, moments and gambits.",
      },
      moments: {
        type: "boolean",
        default: true,
        summary: "Allows event-triggered faults: in half of the seeds, some faults start at a protocol event instead of a fixed time.",
      },
      gambits: {
        type: "boolean",
        default: true,
        summary:
          "Allows fault patterns: in most seeds, some phases combine related faults, such as alternating majorities that overlap in one node. If false, all faults are independent.",
      },
      phases: { type: "boolean", default: true, summary: "Alternates periods of many faults with fault-free periods. If false, faults are spread evenly." },
      heal: {
        type: "choice",
        of: ["all", "quorum"],
        default: "all",
        summary: "What recovers for the final period: every node, or only a random majority.",
      },
    },
  },
};
