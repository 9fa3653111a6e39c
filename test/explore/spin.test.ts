// @module-tag programs
import { expect } from "vitest";
import { explore } from "../../sim/library.ts";
import { programTest } from "../programs.ts";
import { searched, twoPhaseCommit } from "./models.ts";
import { oneVote } from "./one-vote.ts";
import { promela, spin, twoPhaseCommitInPromela } from "./spin.ts";

const programs = ["spin", "gcc"];
const bounds = { timeouts: 3, crashes: 1, drops: 1, duplicates: 1 };
const nodes = [0, 1, 2];

/** `oneVote` with the network, disks and crashes that the manual describes. A vote is a node's number plus one. */
function oneVoteInPromela(isDurable: boolean): string {
  const steps = nodes.flatMap((self): [string, string][] => {
    const peers = nodes.filter((peer) => peer !== self);
    const asks = peers.map((peer) => `ask[${3 * self + peer}]++`).join("; ");
    const send = `if :: voted[${self}] == ${self + 1} -> ${asks} :: else -> yes[${3 * self - 1} + voted[${self}]]++ fi`;
    const vote = (node: number): string =>
      `if :: voted[${self}] == 0 -> voted[${self}] = ${node + 1}; ${isDurable ? `syncing[${self}] = 1` : send} :: else -> skip fi`;
    const lead = `leads[${self}] = 1; assert(leads[0] + leads[1] + leads[2] < 2)`;
    const receive = (count: string, handler: string): [string, string][] => [
      [`${count} > 0`, `${count}--; ${handler}`],
      [`${count} > 0 && duplicates > 0`, `duplicates--; ${handler}`],
      [`${count} > 0 && drops > 0`, `drops--; ${count}--`],
    ];
    return [
      [`!fired[${self}] && timeouts > 0`, `timeouts--; fired[${self}] = 1; ${vote(self)}`],
      [`syncing[${self}]`, `syncing[${self}] = 0; saved[${self}] = voted[${self}]; ${send}`],
      [
        "crashes > 0",
        `crashes--; boots[${self}]++; voted[${self}] = saved[${self}]; leads[${self}] = 0; fired[${self}] = 0; syncing[${self}] = 0`,
      ],
      ...peers.flatMap((peer) => [
        ...receive(`ask[${3 * peer + self}]`, vote(peer)),
        ...receive(`yes[${3 * peer + self}]`, lead),
      ]),
    ];
  });
  const budgets = Object.entries(bounds).map(([name, count]) => `${name} = ${count}`);
  return promela(
    `byte voted[3], saved[3], boots[3], leads[3], fired[3], syncing[3], ask[9], yes[9], ${budgets.join(", ")};`,
    steps,
  );
}

programTest(programs, "Spin counts the same states for two-phase commit with six managers", () => {
  expect(searched(twoPhaseCommit(6)).states).toBe(spin(twoPhaseCommitInPromela(6)).states);
});

programTest(
  programs,
  "Spin counts the same states for a protocol module with syncs, a crash, a drop and a duplicate",
  () => {
    const ours = explore({ version: 1, protocol: oneVote, explore: bounds }, { symmetry: false, partialOrder: false });
    const theirs = spin(oneVoteInPromela(true));
    expect([ours.verdict, theirs.errors]).toEqual(["pass", 0]);
    // Ours has one more state per node, before that node's first boot.
    expect(ours.states).toBe(theirs.states + nodes.length);
  },
);

programTest(programs, "Spin also finds two leaders if the vote is not saved", () => {
  expect(explore({ version: 1, protocol: oneVote, explore: bounds }, { mutant: "forgetful" }).verdict).toBe("fail");
  expect(spin(oneVoteInPromela(false)).errors).toBe(1);
});
