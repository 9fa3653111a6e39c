/** A period in which a group had no leader that reaches a quorum, and why none was elected. Times are nanoseconds. */

export type GapCause =
  /** The protocol's `live.noLeader` gave this reason. */
  | { readonly type: "declared"; readonly text: string }
  /** `largest`: the most voters that a running node reached, including itself. */
  | { readonly type: "noQuorum"; readonly largest: number; readonly needed: number; readonly voters: number }
  /** No node with a quorum was a candidate. `node` ended that, after its `timer` had expired. */
  | { readonly type: "noCandidate"; readonly node?: string | undefined; readonly timer?: string | undefined }
  | {
      readonly type: "elections";
      readonly candidates: readonly string[];
      /** 0 if the protocol does not emit `election.started`. */
      readonly started: number;
      /** The terms that had several candidates and no winner. */
      readonly splitTerms: number;
      /** The votes that were denied because the candidate's log was behind. */
      readonly staleLogs: number;
      /** The nodes that requested those votes. Unlike `candidates`, they need not reach a quorum. */
      readonly staleCandidates?: readonly string[];
      readonly deniedPreVotes: number;
    };

export interface GapPhase {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly cause: GapCause;
}

export interface LeaderGap {
  /** "" for the protocol itself. */
  readonly part: string;
  readonly event: number;
  readonly fromNs: number;
  readonly untilNs: number;
  /** Whether it lasted until the end of the run. */
  readonly isOpen: boolean;
  /** The previous leader, and what happened to it. */
  readonly lost?:
    | { readonly node: string; readonly how: "down" | "paused" | "partitioned" | "steppedDown" }
    | undefined;
  /** The node that led next, which may be the previous leader. */
  readonly successor?: string | undefined;
  /** In order. Of many, the longest. */
  readonly phases: readonly GapPhase[];
}

/** The leader returned, and no election was seen. The protocol may have none, as with a fixed primary. */
export const isOnlyAbsence = ({ isOpen, lost, successor, phases }: LeaderGap): boolean =>
  !isOpen &&
  lost !== undefined &&
  successor === lost.node &&
  phases.every(({ cause }) => cause.type === "noCandidate" && cause.timer === undefined);
