/** Random faults in which nodes join or leave permanently. */
import type { AnyProtocol } from "../../protocol.ts";
import type { Dice } from "./dice.ts";
import type { DrawableKind } from "./kinds.ts";
import type { Scene } from "./victims.ts";
import { membershipChanges } from "../contract/members.ts";

/** A node's group is its name without the number, such as `broker-`. A new node is named after a group. */
const groupOf = (name: string): string => name.replace(/\d+$/, "");

/** For `isOnlyNamed`: these kinds are generated only if they are asked for by name. */
const always = (): boolean => true;
const pickNode = ({ nodes, reach }: Scene, dice: Dice): string =>
  dice.pick(reach === undefined ? nodes : reach.among.filter((name) => nodes.includes(name)));

/** These faults have no end. {@link Members} finalizes their targets once the whole schedule is generated. */
export const memberKinds: { readonly [kind: string]: DrawableKind } = {
  join: { isOnlyNamed: always, draw: (dice, { nodes }) => ({ value: groupOf(dice.pick(nodes)) }) },
  leave: {
    isOnlyNamed: always,
    lacks: ({ nodes, reach }) => {
      if (nodes.length < 3) return "at least three nodes";
      const hasNamedTarget = reach === undefined || reach.among.some((name) => nodes.includes(name));
      return hasNamedTarget ? undefined : "targets that are selected by name, zone or role";
    },
    draw: (dice, scene) => ({ value: pickNode(scene, dice) }),
  },
};

/** Whether the kind is a permanent change of membership. */
export const isForGood = (kind: string): boolean => Object.hasOwn(memberKinds, kind);

/** The additional kinds of faults that a protocol declares support for. */
export const copedWith = (protocol: AnyProtocol): readonly string[] => [
  ...membershipChanges(protocol),
  ...(protocol.versions === undefined ? [] : ["upgrade"]),
  ...(protocol.twins?.tolerated === undefined ? [] : ["twin"]),
];

/** Gives new nodes unused names, and keeps a majority of each group from leaving. */
export class Members {
  readonly #nodes: readonly string[];
  readonly #names: Set<string>;
  readonly #left = new Set<string>();

  /** `nodes` are the initial nodes, and `others` are further names that are taken. */
  constructor(nodes: readonly string[], others: readonly string[] = []) {
    this.#nodes = nodes;
    this.#names = new Set([...nodes, ...others]);
  }

  /** Names each joining node, and drops each `leave` that repeats a node or would not leave its group a majority. */
  settle<Fault extends object>(faults: readonly Fault[]): Fault[] {
    return faults.flatMap((fault) => {
      const { join, leave } = fault as { readonly join?: string; readonly leave?: string };
      if (join !== undefined) return [{ ...fault, join: this.#newName(join) }];
      return leave === undefined || this.#mayLeave(leave) ? [fault] : [];
    });
  }

  #newName(group: string): string {
    let number = this.#nodes.filter((name) => groupOf(name) === group).length + 1;
    while (this.#names.has(`${group}${number}`)) number += 1;
    this.#names.add(`${group}${number}`);
    return `${group}${number}`;
  }

  #mayLeave(name: string): boolean {
    const isOfGroup = (other: string): boolean => groupOf(other) === groupOf(name);
    const size = this.#nodes.filter(isOfGroup).length;
    const departed = [...this.#left].filter(isOfGroup).length;
    if (this.#left.has(name) || departed + 1 > Math.floor((size - 1) / 2)) return false;
    this.#left.add(name);
    return true;
  }
}
