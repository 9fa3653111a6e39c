/**
 * Collects the state that instances report, in records or in log lines that match the service's `state` patterns.
 * An update such as `{ role: "leader", term: 3 }` is merged into the state of the current boot, and null removes a
 * field. Elections and snapshots become events. The checks are in `../state`, and read the notes that are made here.
 *
 * A record is a `state` update, an `entry` of a replicated log, or a value on which instances must `agree`.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { GuestCtx } from "../../guests/common/guest.ts";
import type { StateRecord } from "../../guests/contract/records.ts";
import { equal, type Log, type Value } from "../../protocol.ts";
import type { ReportedEntry, ReportedState, StateChange } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import { reportsState, type Deployment } from "../../scenario/services/config.ts";
import { patternsOf, stateEvents, type StatePattern } from "../../scenario/services/state.ts";
import { ReportedLog, type ShownEntry } from "./reported-log.ts";

/** The part of a node's state that lasts for one boot. */
export interface Reporting {
  reported?: ReportedState;
  log?: Log<ShownEntry>;
}

const MAX_FIELDS = 100;
const MAX_LINE_LENGTH = 2_000;
const COUNTERS = ["term", "commit", "first", "last", "snapshots"];

const numberOrText = (text: string): Value => (/^-?\d{1,15}$/.test(text) ? Number(text) : text);

/** etcd's library names its roles "StateLeader" and so on. */
const roleOf = (text: string): string => text.toLowerCase().replace(/^state(?=leader|follower|(pre)?candidate)/, "");

/** Normalizes roles and counters. For example, hashicorp/raft reports its role as "Leader" and its term as "3". */
function normalized([field, value]: readonly [string, Value]): [string, Value] {
  if (typeof value !== "string") return [field, value];
  if (field === "role") return [field, roleOf(value)];
  return [field, COUNTERS.includes(field) ? numberOrText(value) : value];
}

/** The events that an update implies. A leader that reports a new term has stepped down and been elected again. */
function changesIn(before: ReportedState, { role, term, snapshots }: ReportedState): StateChange[] {
  const hasNewSnapshot = Number(snapshots) > Number(before["snapshots"] ?? 0);
  const changes: StateChange[] = hasNewSnapshot ? ["snapshot"] : [];
  if (role === undefined) return changes;

  const isNewTerm = typeof term === "number" && term !== (before["term"] ?? term);
  if (role === before["role"] && !isNewTerm) return changes;
  if (before["role"] === "leader") changes.push("steppedDown");
  if (role === "leader" || role === "candidate") changes.push(role);
  return changes;
}

const termOf = ({ term }: ReportedState): ReportedState => (typeof term === "number" ? { term } : {});

export class ReportedStates {
  /** Whether the scenario declares state reports, or one has arrived. A report may then fail the run at any time. */
  isInUse: boolean;
  /** The instances that have reported a role, in any boot. */
  readonly withRole = new Set<string>();
  readonly #orchestrator: Orchestrator;
  readonly #patterns = new Map<string, readonly StatePattern[]>();
  readonly #boots = new Map<string, { readonly boot: number; readonly node: Reporting }>();
  readonly #logs = new Map<string, ReportedLog>();
  /** The last term that each instance has led. */
  readonly #led = new Map<string, number>();
  readonly #services: Deployment["services"];

  constructor(orchestrator: Orchestrator, deployment: Deployment) {
    this.#orchestrator = orchestrator;
    this.#services = deployment.services;
    this.isInUse = reportsState(deployment);
    for (const { instances, state } of deployment.services) {
      for (const name of instances) this.#patterns.set(name, patternsOf(state));
    }
  }

  onBoot(name: string, node: Reporting): void {
    this.#boots.set(name, { boot: (this.#boots.get(name)?.boot ?? 0) + 1, node });
    this.#showLog(name, node);
  }

  #showLog(name: string, node: Reporting): void {
    const log = this.#logs.get(name);
    if (log !== undefined) node.log = log.shown;
  }

  #peersOf(name: string): readonly string[] {
    return this.#services.find(({ instances }) => instances.includes(name))?.instances ?? [];
  }

  /**
   * Whether it claims a term that it led before, although a peer has since led a later one. An Openraft leader restarts
   * that way, and it must not count as an election.
   */
  #resumesStaleTerm(name: string, { term }: ReportedState): boolean {
    if (typeof term !== "number" || this.#led.get(name) !== term) return false;
    return this.#peersOf(name).some((peer) => (this.#led.get(peer) ?? 0) > term);
  }

  /** Stores a log entry, and notes it with the first peer that has a different entry at that index. */
  #store(entry: ReportedEntry, name: string, node: Reporting, boot: number): void {
    const log = getOrAdd(this.#logs, name, () => new ReportedLog());
    const replaced = log.store(entry);
    this.#showLog(name, node);

    const [conflict] = this.#peersOf(name).flatMap((peer) => {
      const other = this.#logs.get(peer)?.entryAt(entry.index);
      return other === undefined || equal(other, log.entryAt(entry.index)) ? [] : { node: peer, term: other.term };
    });
    this.#orchestrator.note({ ...entry, type: "entry", node: name, boot, replaced, conflict });
  }

  /** Applies a record. Returns the reason if it is invalid. */
  add(record: StateRecord, ctx: GuestCtx): string | undefined {
    this.isInUse = true;
    if (record.type === "agree") {
      this.#orchestrator.note({ ...record, node: ctx.self });
      return undefined;
    }

    const { boot = 0, node } = this.#boots.get(ctx.self) ?? {};
    if (node === undefined) return `only a service can report \`${record.type}\``;
    if (record.type === "entry") {
      this.#store(record, ctx.self, node, boot);
      return undefined;
    }

    const before = node.reported ?? {};
    const update = Object.fromEntries(Object.entries(record.update).map(normalized));
    const fields = Object.entries({ ...before, ...update }).filter(([, value]) => value !== null);
    if (fields.length > MAX_FIELDS) return `an instance's \`state\` can have at most ${MAX_FIELDS} fields`;

    const state = Object.fromEntries(fields);
    node.reported = state;
    if ("role" in state) this.withRole.add(ctx.self);
    this.#logs.get(ctx.self)?.onState(before, state);
    this.#showLog(ctx.self, node);

    const changes = changesIn(before, update).filter(
      (change) => change !== "leader" || !this.#resumesStaleTerm(ctx.self, state),
    );
    if (changes.includes("leader") && typeof state["term"] === "number") this.#led.set(ctx.self, state["term"]);
    this.#orchestrator.note({ type: "state", node: ctx.self, boot, update, state, changes });
    for (const change of changes) {
      if (change === "snapshot") ctx.emit(stateEvents.snapshot);
      else ctx.emit(stateEvents[change], termOf(change === "steppedDown" ? before : state));
    }
    return undefined;
  }

  /** Applies each pattern that matches a log line. Named groups set fields, and `counts` increments one. */
  onLine(line: string, ctx: GuestCtx): void {
    for (const { match, set, counts } of this.#patterns.get(ctx.self) ?? []) {
      const found = match.exec(line.slice(0, MAX_LINE_LENGTH));
      if (found === null) continue;

      const update = { ...set };
      for (const [field, text] of Object.entries(found.groups ?? {})) {
        if (text !== undefined) update[field] = numberOrText(text);
      }
      if (counts !== undefined) {
        const reported = this.#boots.get(ctx.self)?.node.reported;
        update[counts] = Number(reported?.[counts] ?? 0) + 1;
      }
      this.add({ type: "state", update }, ctx);
    }
  }
}
