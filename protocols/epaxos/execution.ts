/**
 * EPaxos's execution algorithm. A command is executed once every command that it depends on, directly or indirectly,
 * is committed. Dependencies run first, and the commands of a cycle run in the order of their ids.
 *
 * `state.pending` maps each committed instance that is not executed yet to its blocker: the uncommitted instance that
 * it waits for, or null if it can be tried.
 *
 * An instance `n2.7` is the seventh that n2 coordinates. Dependencies of `{ n2: 7 }` stand for all conflicting
 * commands among n2.1 to n2.7. `state.executed` has, for each coordinator, the number up to which all are executed.
 */
import type { NodeId } from "../../sim/protocol.ts";
import { applyInstance } from "./clients.ts";
import type { EPaxosCtx } from "./context.ts";
import { conflict, coordinatorOf, covers, idOf, inOrder, numberOf, type Command, type Id } from "./dependencies.ts";
import { showVertex, trimGraph } from "./graph.ts";
import { instanceOf, type State } from "./state.ts";

/** The node has learned an instance's command or outcome. Tries that instance, and those that waited for it. */
export function executeAfter(state: State, learned: Id, ctx: EPaxosCtx): void {
  const ready: Id[] = [];
  state.pending.forEach((blocker, id) => {
    if (blocker === null || blocker === learned) ready.push(id);
  });
  for (const id of ready) state.pending = state.pending.set(id, null);
  executeAll(state, ready, ctx);
}

export function executeAll(state: State, ids: readonly Id[], ctx: EPaxosCtx): void {
  for (const id of inOrder(ids)) if (state.pending.get(id) === null) search(state, id, ctx);
}

/**
 * Tarjan's algorithm for strongly connected components, without recursion because a backlog can be deep. `stack` has
 * the visited instances that are not executed yet, and `path` replaces the call stack. A frame's `lowest` is the lowest
 * position in `stack` that it reaches. The search stops at the first dependency that is uncommitted or blocked.
 */
function search(state: State, root: Id, ctx: EPaxosCtx): void {
  const stack: Id[] = [];
  const positions = new Map<Id, number>();
  const path: { readonly position: number; lowest: number; readonly edges: Iterator<Id, undefined> }[] = [];
  const enter = (id: Id): void => {
    const position = stack.push(id) - 1;
    positions.set(id, position);
    path.push({ position, lowest: position, edges: edgesOf(state, id) });
  };

  enter(root);
  for (let frame = path.at(-1); frame !== undefined; frame = path.at(-1)) {
    const next = frame.edges.next().value;
    if (next === undefined) {
      path.pop();
      if (frame.lowest === frame.position) executeComponent(state, stack.splice(frame.position), ctx);
      else path.at(-1)!.lowest = Math.min(path.at(-1)!.lowest, frame.lowest);
    } else if (positions.has(next)) {
      frame.lowest = Math.min(frame.lowest, positions.get(next)!);
    } else if (state.pending.get(next) === null) {
      enter(next);
    } else {
      // `next` is uncommitted, or is itself blocked. Everything on the stack now waits for it, or for its blocker.
      return block(state, stack, state.pending.get(next) ?? next);
    }
  }
}

function block(state: State, ids: readonly Id[], blocker: Id): void {
  for (const id of ids) state.pending = state.pending.set(id, blocker);
  if (!state.graph.has(blocker)) showVertex(state, blocker, "initial");
}

/** The dependencies that are not executed yet. */
function* edgesOf(state: State, id: Id): Generator<Id, undefined> {
  const { command, deps } = instanceOf(state, id);
  // A null command is a no-op.
  if (command === null) return;
  for (const [node, latest] of Object.entries(deps)) {
    yield* conflictsUpTo(state, command, node, latest);
    // Reordered messages can make n2.5 depend on `{ n2: 7 }`. The scan from n2.7 may stop early, and n2.7 leads back
    // only to n2.5 itself. So scan again from n2.4.
    if (node === coordinatorOf(id) && latest >= numberOf(id)) {
      yield* conflictsUpTo(state, command, node, numberOf(id) - 1);
    }
  }
}

/** Yields a node's unexecuted instances up to `latest` that conflict with `command`, or whose command is not known. */
function* conflictsUpTo(state: State, command: Command, node: NodeId, latest: number): Generator<Id> {
  for (let number = latest; number > (state.executed[node] ?? 0); number -= 1) {
    const id = idOf(node, number);
    const other = instanceOf(state, id);
    if (other.phase !== "committed") {
      if (other.proposal === null || conflict(command, other.proposal.command)) yield id;
    } else if (other.command !== null && conflict(command, other.command)) {
      if (state.pending.has(id)) yield id;
      // `other` conflicts with all that `command` does, and depends on its coordinator's earlier instances.
      if (covers(other.command, command)) return;
    }
  }
}

function executeComponent(state: State, ids: readonly Id[], ctx: EPaxosCtx): void {
  if (ids.length > 1) ctx.sometimes("cycle.executed");
  for (const id of ctx.rules.orderCycle(ids, state)) {
    const { command } = instanceOf(state, id);
    const submission = state.submissions.get(id);
    markExecuted(state, id);
    if (command === null) continue;
    if (submission !== undefined) ctx.emit("command.executed", { command: submission.first, component: ids.length });
    applyInstance(state, id, submission !== undefined, ctx);
  }
}

function markExecuted(state: State, id: Id): void {
  state.pending = state.pending.delete(id);
  state.submissions = state.submissions.delete(id);
  showVertex(state, id, "executed");

  // Advances the coordinator's prefix of executed instances.
  const node = coordinatorOf(id);
  for (let number = (state.executed[node] ?? 0) + 1; ; number += 1) {
    const next = idOf(node, number);
    if (instanceOf(state, next).phase !== "committed" || state.pending.has(next)) return;
    state.executed = { ...state.executed, [node]: number };
    trimGraph(state, next);
  }
}
