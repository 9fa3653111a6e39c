/**
 * Executes a command once all that it reaches in the dependency graph is committed: dependencies first, cycles by id.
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
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const next = top.edges.next().value;
    if (next === undefined) {
      path.pop();
      if (top.lowest === top.position) executeComponent(state, stack.splice(top.position), ctx);
      else path.at(-1)!.lowest = Math.min(path.at(-1)!.lowest, top.lowest);
    } else if (positions.has(next)) {
      top.lowest = Math.min(top.lowest, positions.get(next)!);
    } else if (state.pending.get(next) === null) {
      enter(next);
    } else {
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
  if (command === null) return;
  for (const [node, latest] of Object.entries(deps)) {
    yield* conflictsUpTo(state, command, node, latest);
    // After reordering, an instance can depend on a later one of its coordinator, which leads back only to itself.
    if (node === coordinatorOf(id) && latest >= numberOf(id)) {
      yield* conflictsUpTo(state, command, node, numberOf(id) - 1);
    }
  }
}

/** Yields a node's unexecuted instances up to `latest` that may conflict. One whose command has not arrived may. */
function* conflictsUpTo(state: State, command: Command, node: NodeId, latest: number): Generator<Id> {
  for (let number = latest; number > (state.executed[node] ?? 0); number -= 1) {
    const id = idOf(node, number);
    const other = instanceOf(state, id);
    if (other.phase !== "committed") {
      if (other.proposal === null || conflict(command, other.proposal.command)) yield id;
    } else if (other.command !== null && conflict(command, other.command)) {
      if (state.pending.has(id)) yield id;
      if (covers(other.command, command)) return; // It depends on the rest, because its coordinator knew them.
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
