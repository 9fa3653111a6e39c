/** Collects the state that instances report, shows it, and emits the events of elections. `../state` checks it. */
import type { GuestCtx } from "../../guests/common/guest.ts";
import type { StateRecord } from "../../guests/contract/records.ts";
import type { Value } from "../../protocol.ts";
import type { ReportedState } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import { reportsState, type Deployment } from "../../scenario/services/config.ts";
import { patternsOf, stateEvents, type StatePattern } from "../../scenario/services/state.ts";

/** The part of a node's state that lasts for one boot. */
export interface Reporting {
  reported?: ReportedState;
}

const MAX_FIELDS = 100;
const MAX_LINE_LENGTH = 2_000;
const COUNTERS = ["term", "commit", "last", "snapshots"];

const numberOr = (text: string): Value => (/^-?\d{1,15}$/.test(text) ? Number(text) : text);

/** hashicorp/raft, for one, gives its role as "Leader" and its term as "3". */
function normalized([field, value]: readonly [string, Value]): [string, Value] {
  if (typeof value !== "string") return [field, value];
  return [field, field === "role" ? value.toLowerCase() : COUNTERS.includes(field) ? numberOr(value) : value];
}

function emitChanges(before: ReportedState, update: ReportedState, state: ReportedState, ctx: GuestCtx): void {
  const { role, term } = update;
  const termOf = (one: ReportedState): ReportedState => (typeof one["term"] === "number" ? { term: one["term"] } : {});
  if (Number(update["snapshots"]) > Number(before["snapshots"] ?? 0)) ctx.emit(stateEvents.snapshot);
  const isNewTerm = typeof term === "number" && term !== (before["term"] ?? term);
  if (role === undefined || (role === before["role"] && !isNewTerm)) return;
  if (before["role"] === "leader") ctx.emit(stateEvents.steppedDown, termOf(before));
  if (role === "leader" || role === "candidate") ctx.emit(stateEvents[role], termOf(state));
}

export class ReportedStates {
  /** Whether a report may fail the run at any time. */
  isInUse: boolean;
  /** The instances that have reported a role, in any boot. */
  readonly withRole = new Set<string>();
  readonly #orchestrator: Orchestrator;
  readonly #patterns = new Map<string, readonly StatePattern[]>();
  readonly #boots = new Map<string, { readonly boot: number; readonly node: Reporting }>();

  constructor(orchestrator: Orchestrator, deployment: Deployment) {
    this.#orchestrator = orchestrator;
    this.isInUse = reportsState(deployment);
    for (const { instances, state } of deployment.services)
      for (const name of instances) this.#patterns.set(name, patternsOf(state));
  }

  onBoot(name: string, node: Reporting): void {
    this.#boots.set(name, { boot: (this.#boots.get(name)?.boot ?? 0) + 1, node });
  }

  add(record: StateRecord, ctx: GuestCtx): string | undefined {
    this.isInUse = true;
    if (record.type === "agree") return void this.#orchestrator.note({ ...record, node: ctx.self });
    const { boot = 0, node } = this.#boots.get(ctx.self) ?? {};
    if (node === undefined) return "only a service can report `state`";
    const before = node.reported ?? {};
    const update = Object.fromEntries(Object.entries(record.update).map(normalized));
    const fields = Object.entries({ ...before, ...update }).filter(([, value]) => value !== null);
    if (fields.length > MAX_FIELDS) return `an instance's \`state\` can have at most ${MAX_FIELDS} fields`;
    const state = Object.fromEntries(fields);
    node.reported = state;
    if ("role" in state) this.withRole.add(ctx.self);
    this.#orchestrator.note({ type: "state", node: ctx.self, boot, update, state });
    emitChanges(before, update, state, ctx);
    return undefined;
  }

  onLine(line: string, ctx: GuestCtx): void {
    for (const { match, set, counts } of this.#patterns.get(ctx.self) ?? []) {
      const found = match.exec(line.slice(0, MAX_LINE_LENGTH));
      if (found === null) continue;
      const update = { ...set };
      for (const [field, text] of Object.entries(found.groups ?? {}))
        if (text !== undefined) update[field] = numberOr(text);
      if (counts !== undefined) update[counts] = Number(this.#boots.get(ctx.self)?.node.reported?.[counts] ?? 0) + 1;
      this.add({ type: "state", update }, ctx);
    }
  }
}
