/** The guarantees of sessions as options, the same for each protocol that gives them. */
import type { OptionShapes } from "../../protocol.ts";

/** Terry et al., “Session guarantees for weakly consistent replicated data”, PDIS 1994. They are judged by the levels of the same names. */
export interface SessionGuarantees {
  readonly readYourWrites: boolean;
  readonly monotonicReads: boolean;
  readonly monotonicWrites: boolean;
  readonly writesFollowReads: boolean;
}

export const sessionGuarantees: OptionShapes<SessionGuarantees> = {
  readYourWrites: {
    type: "boolean",
    default: false,
    summary: "Read your writes: a client reads its own latest write or a newer value.",
  },
  monotonicReads: {
    type: "boolean",
    default: false,
    summary: "Monotonic reads: a client never reads a value older than one it has already read.",
  },
  monotonicWrites: {
    type: "boolean",
    default: false,
    summary: "Monotonic writes: a client that sees a write also sees the writer's earlier writes.",
  },
  writesFollowReads: {
    type: "boolean",
    default: false,
    summary: "Writes follow reads: a client that sees a write also sees the values that the writer had read before it.",
  },
};

/** Whether clients are given any of them, so that they have to carry a token. */
export const givesGuarantees = ({
  readYourWrites,
  monotonicReads,
  monotonicWrites,
  writesFollowReads,
}: Partial<SessionGuarantees>): boolean =>
  [readYourWrites, monotonicReads, monotonicWrites, writesFollowReads].includes(true);

/** The session guarantees that these options turn on, for `promisesWith`. */
export function sessionLevels(options: { readonly [Level in keyof SessionGuarantees]?: boolean | undefined }): {
  [level: string]: true;
} {
  const levels = Object.keys(sessionGuarantees).filter((level) => options[level as keyof SessionGuarantees]);
  return Object.fromEntries(levels.map((level) => [level, true]));
}
