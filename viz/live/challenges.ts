/** Short tasks for a live cluster. The session's checkers decide whether one is solved. */
import type { Action, Setup, SideView } from "./wire.ts";

export interface Challenge {
  readonly id: string;
  readonly title: string;
  readonly task: string;
  readonly hint: string;
  /** Shown once it is solved. */
  readonly lesson: string;
  readonly setup: Setup;
  /** A design that the same actions do not break. */
  readonly contrast?: { readonly name: string; readonly setup: Setup };
  /** What is left to do, if the user is nearly there. */
  remaining?(side: SideView): string | undefined;
  isSolved(side: SideView, actions: readonly Action[]): boolean;
}

const raft = { name: "Raft", setup: { protocol: "raft" } };
const uses = (actions: readonly Action[], type: Action["type"]): boolean =>
  actions.some((action) => action.type === type);
const losesWrite = ({ checks }: SideView): boolean =>
  checks.some(({ name, verdict }) => name === "writes.lost" && verdict === "fail");

export const challenges: readonly Challenge[] = [
  {
    id: "stale-read",
    title: "Cause a stale read",
    task: "Every node of this store responds at once, and replicates later. Make a read miss a write that has completed.",
    hint: "Drag a node away from the others. Write at another node, wait for the response, and read at the isolated one.",
    lesson:
      "The node responded from its own replica. That keeps it available in a partition, but it cannot know about newer writes.",
    setup: { protocol: "lww-register" },
    contrast: raft,
    isSolved: ({ tally }) => tally.stale > 0,
  },
  {
    id: "skewed-clock",
    title: "Lose a write with a skewed clock",
    task: "This store keeps the write with the highest timestamp. Use a wrong clock to make it discard an acknowledged write.",
    hint: "Move one node's clock ahead and write there. After the response, write at another node, and let time pass.",
    lesson:
      "The older write had the higher timestamp, so every replica kept it. The replicas agree, and the newer write is gone.",
    setup: { protocol: "lww-register" },
    contrast: raft,
    isSolved: (side, actions) => losesWrite(side) && uses(actions, "skew") && !uses(actions, "wipe"),
  },
  {
    id: "failover",
    title: "Lose a write in a failover",
    task: "The primary database acknowledges a write before its replicas have it. Lose one without erasing a disk.",
    hint: "Isolate the primary database and write there at once. Skip ahead until another is promoted, heal the network, and skip again.",
    lesson: "The new primary never received the write, and the old one discarded it when it rejoined.",
    setup: { protocol: "primary-backup-kv", options: { replication: "asynchronous" } },
    contrast: {
      name: "majority replication",
      setup: { protocol: "primary-backup-kv", options: { replication: "majority" } },
    },
    remaining: ({ checks }) =>
      checks.some(({ isMissing }) => isMissing)
        ? "Nearly: no running node has the write, but a disk may. Restart every node, heal the network, and skip ahead."
        : undefined,
    isSolved: (side, actions) => losesWrite(side) && !uses(actions, "wipe"),
  },
  {
    id: "deposed-leader",
    title: "Read from a deposed leader",
    task: "This Raft has a bug: a leader serves reads without confirming that it still leads. Get a stale read from it.",
    hint: "Isolate the leader, and wait until the others elect a new one. Write at the new leader, then read at the old one.",
    lesson:
      "A partitioned leader does not know that it has been replaced. Correct Raft contacts a majority before each read.",
    setup: { protocol: "raft", options: { mutant: "local-reads" } },
    contrast: { ...raft, name: "correct Raft" },
    isSolved: ({ tally }) => tally.stale > 0,
  },
  {
    id: "lost-disk",
    title: "Break Raft with one lost disk",
    task: "This Raft is correct, but it trusts its disks. Erase only one, and get a leader elected that lacks a committed write.",
    hint: "Isolate a follower and write at the leader. Then crash the leader, erase the other follower's disk, and heal the network.",
    lesson:
      "Two majorities share at least one node, and that node forgot the write. A node that lost its disk must rejoin as a new member.",
    setup: { protocol: "raft", nodes: 3 },
    isSolved: ({ violated }, actions) =>
      violated.includes("leader completeness") && actions.filter(({ type }) => type === "wipe").length === 1,
  },
];

export const challengeOf = (id: string | undefined): Challenge | undefined =>
  challenges.find((challenge) => challenge.id === id);
