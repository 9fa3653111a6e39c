/** Leadership and replication lag as series, for any protocol or part whose nodes show `role` or `commitIndex`. */
import { getOrAdd } from "../../data/maps.ts";
import type { Change, TraceEvent } from "../../trace/event.ts";
import { partOf, withinPart } from "../../record/leaders.ts";
import { builtIn } from "./families.ts";
import type { Target } from "./target.ts";

/** A part's fields are shown with the part's name and a separator before them. */
const FIELD = /^(?:(.+)[./])?(role|commitIndex)$/;

interface Member {
  isLeader?: boolean;
  commitIndex?: number;
}

export class ConsensusSeries {
  readonly #targets: readonly Target[];
  /** By part and node. The protocol itself is the part "". */
  readonly #parts = new Map<string, Map<number, Member>>();
  /** A cache of `FIELD`'s match for each field name. */
  readonly #fields = new Map<string, RegExpExecArray | null>();

  constructor(targets: readonly Target[]) {
    this.#targets = targets;
  }

  change(node: number, change: Change): void {
    for (const field in change) {
      const match = getOrAdd(this.#fields, field, () => FIELD.exec(field));
      const update = change[field];
      if (!match || update?.type !== "set") continue;

      const part = match[1] ?? "";
      if (match[2] === "role") this.#setRole(part, node, update.value === "leader" || update.value === "primary");
      else if (typeof update.value === "number") this.#member(part, node).commitIndex = update.value;
    }
  }

  /** Counts the elections of a protocol that shows no role. */
  emit({ name, node }: TraceEvent): void {
    if (withinPart(name) !== "election.won") return;
    const part = partOf(name);
    if (this.#member(part, node).isLeader === undefined) {
      this.#targets[node]?.of(builtIn.leaderChanges, { part }).add(1);
    }
  }

  /** Sets the gauges. Call it before each scrape. */
  collect(): void {
    for (const [part, members] of this.#parts) {
      let highest = 0;
      for (const { commitIndex = 0 } of members.values()) highest = Math.max(highest, commitIndex);
      for (const [node, { isLeader, commitIndex }] of members) {
        const target = this.#targets[node] as Target;
        // `of` creates the counter at 0, so that it exists before the first change.
        target.of(builtIn.leaderChanges, { part });
        if (isLeader !== undefined) target.of(builtIn.isLeader, { part }).set(Number(isLeader));
        if (commitIndex === undefined) continue;
        target.of(builtIn.commitIndex, { part }).set(commitIndex);
        target.of(builtIn.followerLag, { part }).set(highest - commitIndex);
      }
    }
  }

  #setRole(part: string, node: number, isLeader: boolean): void {
    const member = this.#member(part, node);
    if (isLeader && member.isLeader !== true) this.#targets[node]?.of(builtIn.leaderChanges, { part }).add(1);
    member.isLeader = isLeader;
  }

  #member(part: string, node: number): Member {
    const members = getOrAdd(this.#parts, part, () => new Map());
    return getOrAdd(members, node, () => ({}));
  }
}
