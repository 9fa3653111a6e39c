/**
 * Finds out what a violated invariant read, so that an explanation can start from the calls that wrote it.
 *
 * `instrument` wraps the invariant for a rerun of the failing scenario. The invariant then sees the nodes through a view
 * that records each field that is read, and its memory is watched too (`memory-reads.ts`). Until the violation, the
 * wrapper notes which event changed each field. At the violation, it fills in the public fields of this class.
 *
 * A node's fields are what it "shows" to invariants, which may differ from its state.
 */
import { originalOf } from "../../../data/readable/original.ts";
import type { ClockReading, Subject } from "../../../explain/steps/index.ts";
import {
  copyState,
  type AnyProtocol,
  type Breach,
  type Invariant,
  type View,
  type ViewTime,
} from "../../../protocol.ts";
import { derivedFrom, recordOf } from "../../../protocol/invariants/check-record.ts";
import { watchedView, type FieldRead } from "../../../protocol/invariants/watched-view.ts";
import { withCloning } from "../../../runtime/invariants/cloning.ts";
import { callHook, hooksCalling, type Occasion } from "../../../runtime/invariants/dispatch.ts";
import { copyMemory } from "../../../runtime/invariants/memory.ts";
import type { Shown } from "../../../trace/change.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import { MemoryReads, type MemoryRead } from "./memory-reads.ts";

/** The kinds of event for which a node's handler is called. */
const INPUT_KINDS = new Set(["deliver", "timer", "boot", "synced", "disconnect", "diskError"]);

type NodeView = View<Shown>;

/** Evaluates the invariant again on another view, with its memory as it was before the violation. */
type Recheck = (view: NodeView) => Breach | undefined;

type PassesWith = (node: string, fields: Shown) => boolean;

interface NodeHistory {
  /** What it showed after its first boot. */
  readonly initialState: Shown | undefined;
  readonly bootEvent: number;
  /** By field: the events of its last two changes, the later one first. */
  readonly changeEvents: Map<string, readonly number[]>;
  /** By field: what the node showed before that field's last change. */
  readonly stateBeforeChange: Map<string, Shown | undefined>;
}

export class ViolationReads implements TraceSink {
  /** The entries of the invariant's memory, in the order of reading. */
  memory: readonly MemoryRead[] = [];
  /** For each node that the violation needs: the fields that were read, with their values. */
  readonly fields = new Map<string, Shown>();
  /** Every node's clock at the violation. Undefined unless the invariant reads the time. */
  clocks: ClockReading[] | undefined;
  /** For each such node: the event that last changed one of those fields. */
  deciding: readonly number[] = [];
  /** The events that set what the invariant read of the changed node's previous state. */
  overwritten: readonly number[] = [];
  /** Whether the violation is gone if a node shows other values in some fields. Unset if it cannot be repeated. */
  passesWith: PassesWith | undefined;
  /** Whether a hook other than `onEnd` failed. */
  hasFailedEarly = false;

  readonly #subject: Subject;
  readonly #memoryReads = new MemoryReads();
  readonly #histories = new Map<string, NodeHistory>();
  readonly #watchedViews = new WeakMap<NodeView, NodeView>();
  /** Those of the current evaluation. */
  #reads: FieldRead[] = [];
  #lastInput = -1;
  #lastEvent = -1;
  #hasFailed = false;
  #readsTime = false;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  event({ id, kind }: TraceEvent): void {
    this.#lastEvent = id;
    if (INPUT_KINDS.has(kind)) this.#lastInput = id;
  }

  instrument(protocol: AnyProtocol): AnyProtocol {
    if (protocol.invariants === undefined) return protocol;

    const invariants = protocol.invariants.map((invariant) => {
      if (invariant.name !== this.#subject.name) return invariant;
      // Changes are followed even for an invariant that has no `onChange`.
      const withOnChange = { ...invariant, onChange: () => undefined };
      const hooks = hooksCalling((...args) => this.#evaluate(invariant, ...args), withOnChange);
      return derivedFrom(invariant, { ...invariant, ...hooks });
    });
    return { ...protocol, invariants };
  }

  /** Stands in for each hook of the invariant. */
  #evaluate(invariant: Invariant, memory: unknown, node: string | undefined, occasion: Occasion, view: NodeView) {
    const isChange = occasion.type === "change" || occasion.type === "clientChange";
    if (isChange) this.#noteChange(node!, view);

    const mayBeTheViolation = !this.#hasFailed && this.#lastEvent >= this.#subject.event!;
    const noteViolation = (nodes: string[]): void => {
      this.hasFailedEarly = occasion.type !== "end";
      this.#recordViolation(invariant, view, nodes);
    };
    const memoryBefore = mayBeTheViolation ? copyMemory(memory) : undefined;
    const callInvariant = (givenMemory: unknown, givenView: NodeView) =>
      withCloning(() => callHook(invariant, givenMemory, node, occasion, givenView));

    this.#reads = [];
    let breach: Breach | undefined;
    try {
      const watchedMemory = this.#memoryReads.watch(memory, this.#causeOfEvaluation(isChange, node));
      breach = callInvariant(watchedMemory, this.#watched(view));
    } catch (error) {
      if (mayBeTheViolation) noteViolation(this.#nodesInvolved());
      throw error;
    }
    if (!mayBeTheViolation || breach === undefined) return breach;

    const recheck: Recheck = (otherView) => callInvariant(copyMemory(memoryBefore), otherView);
    noteViolation(this.#withoutBystanders(node, view, recheck));
    this.passesWith = whatIfTest(view, breach, recheck);
    return breach;
  }

  /** The event that counts as the writer of what this evaluation stores in the memory. -1 if it concerns no node. */
  #causeOfEvaluation(isChange: boolean, node: string | undefined): number {
    if (isChange) return this.#lastInput;
    return node === undefined ? -1 : this.#lastEvent;
  }

  #watched(view: NodeView): NodeView {
    if (!this.#watchedViews.has(view)) {
      const watched = watchedView(view, (read) => this.#reads.push(read));
      const time = (): ViewTime => {
        this.#readsTime = true;
        return view.time();
      };
      this.#watchedViews.set(view, { ...watched, time });
    }
    return this.#watchedViews.get(view)!;
  }

  #noteChange(node: string, view: NodeView): void {
    const history = this.#histories.get(node);
    if (history === undefined) {
      this.#histories.set(node, {
        initialState: view.shown(node),
        bootEvent: this.#lastInput,
        changeEvents: new Map(),
        stateBeforeChange: new Map(),
      });
      return;
    }

    // A large record is a getter that builds it. Comparing descriptors leaves it out.
    const descriptorsOf = (state: Shown | undefined) => Object.getOwnPropertyDescriptors(originalOf(state) ?? {});
    const after = descriptorsOf(view.shown(node));
    const before = descriptorsOf(view.before(node));
    for (const field in { ...before, ...after }) {
      if (Object.is(after[field]?.value, before[field]?.value)) continue;
      const [lastChange] = history.changeEvents.get(field) ?? [];
      if (lastChange === this.#lastInput) continue;

      history.changeEvents.set(field, lastChange === undefined ? [this.#lastInput] : [this.#lastInput, lastChange]);
      history.stateBeforeChange.set(field, view.before(node));
    }
  }

  /** The nodes that the violation names, and those that the invariant read. */
  #nodesInvolved(): string[] {
    const named = this.#subject.nodes ?? [];
    return [...new Set([...named, ...this.#reads.map(({ node }) => node)])];
  }

  /**
   * A check of all nodes reads bystanders too. A node that the violation does not name is a bystander if the check
   * still fails with that node as it first booted. That alone is not enough, because a node may boot with a lock: the
   * check must also fail without the node's last change to each field that it read.
   */
  #withoutBystanders(changedNode: string | undefined, view: NodeView, recheck: Recheck): string[] {
    const reads = [...this.#reads];
    const failsWithOthersReset = (kept: readonly string[]): boolean =>
      failsWith(view, recheck, (node) => (kept.includes(node) ? undefined : this.#histories.get(node)?.initialState));
    const failsWithoutLastChanges = (candidate: string): boolean => {
      const fieldsRead = reads.filter(({ node }) => node === candidate).map(({ field }) => field);
      const history = this.#histories.get(candidate);
      const earlierStates = new Set(fieldsRead.map((field) => history?.stateBeforeChange.get(field)));
      return [...earlierStates].every((state) =>
        failsWith(view, recheck, (node) => (node === candidate ? state : undefined)),
      );
    };

    let needed = this.#nodesInvolved();
    const unnamed = needed.filter((node) => node !== changedNode && !this.#subject.nodes?.includes(node));
    if (unnamed.length === 0 || !failsWithOthersReset(needed)) return needed;

    for (const candidate of unnamed.filter(failsWithoutLastChanges)) {
      const others = needed.filter((node) => node !== candidate);
      if (failsWithOthersReset(others)) needed = others;
    }
    return needed;
  }

  /** Sets the public fields, for the `nodes` that the violation needs. */
  #recordViolation(invariant: Invariant, view: NodeView, nodes: readonly string[]): void {
    this.#hasFailed = true;

    // A predicate's memory only counts restarts, which play no part in its violation.
    const isPredicate = recordOf(invariant).predicate !== undefined;
    const bootEvents = [...this.#histories.values()].map(({ bootEvent }) => bootEvent);
    this.memory = isPredicate ? [] : this.#memoryReads.reads.filter(({ writer }) => !bootEvents.includes(writer));

    const reads = this.#reads.filter(({ node }) => nodes.includes(node));
    this.#copyFields(reads, view);
    this.deciding = this.#decidingEvents(nodes, reads);
    this.overwritten = this.#overwrittenEvents(reads);
    if (!this.#readsTime) return;

    const { now, clockOf } = view.time();
    this.clocks = view.nodes.map((node) => ({ node, timeNs: clockOf(node), aheadNs: clockOf(node) - now }));
  }

  #copyFields(reads: readonly FieldRead[], view: NodeView): void {
    const inOrderOfNodes = reads.toSorted((a, b) => view.nodes.indexOf(a.node) - view.nodes.indexOf(b.node));
    for (const { node, field } of inOrderOfNodes) {
      const copied = this.fields.get(node) ?? {};
      if (field in copied) continue;

      const value = originalOf(view.shown(node))?.[field];
      this.fields.set(node, { ...copied, ...copyState({ [field]: value }) });
    }
  }

  #decidingEvents(nodes: readonly string[], reads: readonly FieldRead[]): number[] {
    // A node that the check knows only from a list or a count in its memory got there through the same fields.
    const fieldsOfUnreadNodes = this.memory.length === 0 ? [...new Set(reads.map(({ field }) => field))] : [];

    const deciding: number[] = [];
    for (const node of nodes) {
      const copied = this.fields.get(node);
      const fields = copied === undefined ? fieldsOfUnreadNodes : Object.keys(copied);
      const changes = fields.flatMap((field) => this.#changeEventsOf(node, field));
      if (changes.length > 0) deciding.push(Math.max(...changes));
    }
    return deciding;
  }

  /** For each old value that was read and that the last input replaced, the event that had set it. */
  #overwrittenEvents(reads: readonly FieldRead[]): number[] {
    const events: number[] = [];
    for (const { node, field, isCurrent } of reads) {
      if (isCurrent) continue;
      const [lastChange, previousChange] = this.#changeEventsOf(node, field);
      if (lastChange === this.#lastInput && previousChange !== undefined) events.push(previousChange);
    }
    return events;
  }

  #changeEventsOf(node: string, field: string): readonly number[] {
    return this.#histories.get(node)?.changeEvents.get(field) ?? [];
  }
}

/** Whether the invariant still fails if each node for which `replacementOf` returns a state shows that state. */
function failsWith(view: NodeView, recheck: Recheck, replacementOf: (node: string) => Shown | undefined): boolean {
  try {
    const breach = recheck({
      ...view,
      shown: (node) => replacementOf(node) ?? view.shown(node),
      before: (node) => replacementOf(node) ?? view.before(node),
    });
    return breach !== undefined;
  } catch {
    return false;
  }
}

/** A copy of the time that the view shows now. */
function frozenTime(view: NodeView, nodes: readonly string[]): ViewTime {
  const time = view.time();
  const clocks = new Map(nodes.map((node) => [node, time.clockOf(node)]));
  const paused = nodes.filter((node) => time.isPaused(node));
  return { now: time.now, clockOf: (node) => clocks.get(node)!, isPaused: (node) => paused.includes(node) };
}

/** Builds `passesWith`. Undefined if the violation does not occur again without any change. */
function whatIfTest(view: NodeView, breach: Breach, recheck: Recheck): PassesWith | undefined {
  const { nodes, clients } = view;
  // The run goes on, so this copies what the view shows now.
  const copyOf = (shown: Shown | undefined) => shown && copyState(originalOf(shown));
  const snapshotOf = (node: string) => ({
    shown: copyOf(view.shown(node)),
    before: copyOf(view.before(node)),
    isUp: view.isUp(node),
    incarnation: view.incarnation(node),
  });
  const snapshots = new Map([...nodes, ...(clients ?? [])].map((node) => [node, snapshotOf(node)]));
  // Reading the time changes when an invariant is checked, so it is copied only if the recheck below reads it.
  let time: ViewTime | undefined;

  const passesWith: PassesWith = (changedNode, fields) => {
    const changedState = { ...snapshots.get(changedNode)?.shown, ...fields };
    const otherBreach = recheck({
      nodes,
      clients,
      shown: (node) => (node === changedNode ? changedState : snapshots.get(node)?.shown),
      before: (node) => snapshots.get(node)?.before,
      isUp: (node) => snapshots.get(node)?.isUp ?? false,
      incarnation: (node) => snapshots.get(node)?.incarnation ?? 0,
      time: () => (time ??= frozenTime(view, [...snapshots.keys()])),
    });
    // A violation on other nodes is another violation.
    return String(otherBreach?.nodes) !== String(breach.nodes);
  };

  try {
    const passesUnchanged = passesWith("", {});
    return passesUnchanged ? undefined : passesWith;
  } catch {
    return undefined;
  }
}
