/**
 * The safety properties of orders. The first node is the orchestrator, and each other node is a service with one step
 * of every order. A step is "done" while it is in effect, and "undone" once it is compensated.
 *
 * `shown(node)` is a node's current state, and `before(node)` its state before the latest change. `steps` maps an
 * order to the state of that service's step. The orchestrator's `sagas` has each order's phase.
 */
import type { Invariant, MapChange, NodeId, View } from "../../../sim/protocol.ts";
import type { State, Step } from "./state.ts";

/** Each node's incarnation (its number of boots) at its last change. */
type Incarnations = { [node: NodeId]: number };

/**
 * The latest changes to a service's steps. None after a restart, where lost unsaved changes would look like new
 * ones.
 */
function changesAt(
  incarnations: Incarnations,
  node: NodeId,
  { shown, before, incarnation }: View<State>,
): readonly MapChange<number, Step>[] {
  const isSameIncarnation = incarnations[node] === incarnation(node);
  incarnations[node] = incarnation(node);
  const current = shown(node);
  const previous = before(node);
  return isSameIncarnation && current !== undefined && previous !== undefined
    ? current.steps.changes(previous.steps)
    : [];
}

const neverAfter: Invariant<State, Incarnations> = {
  name: "nothing is done after it was undone",
  summary: "A service never executes a step after compensating it.",
  begin: () => ({}),
  onChange(incarnations, node, view) {
    const redone = changesAt(incarnations, node, view).find(
      ({ before, after }) => before === "undone" && after === "done",
    );
    return (
      redone && { message: `${node} executed its step of order ${redone.key} after compensating it`, nodes: [node] }
    );
  },
};

const inReverse: Invariant<State, Incarnations> = {
  name: "the last step is undone first",
  summary: "Steps are compensated in reverse order: none while the next service's step is still in effect.",
  begin: () => ({}),
  onChange(incarnations, node, view) {
    const next = view.nodes[view.nodes.indexOf(node) + 1];
    const nextServiceSteps = next === undefined ? undefined : view.shown(next)?.steps;
    const prematureUndo = changesAt(incarnations, node, view).find(
      ({ key, after }) => after === "undone" && nextServiceSteps?.get(key) === "done",
    );
    return (
      prematureUndo && {
        message: `${node} compensated its step of order ${prematureUndo.key} while the later step on ${next} was still in effect`,
        nodes: [node, next as string],
      }
    );
  },
};

const allOrNothing: Invariant<State> = {
  name: "an order is done or undone",
  summary: "At the end of the run, either all steps of an order are in effect or none is.",
  begin: () => ({}),
  onEnd(_, { nodes, shown }) {
    const [orchestrator, ...services] = nodes;
    for (const saga of shown(orchestrator as string)?.sagas.keys() ?? []) {
      const inEffect = services.filter((node) => shown(node)?.steps.get(saga) === "done");
      if (inEffect.length !== 0 && inEffect.length !== services.length) {
        return {
          message: `order ${saga} is neither complete nor compensated: it is in effect only on ${inEffect.join(" and ")}`,
          nodes: inEffect,
        };
      }
    }
    return undefined;
  },
};

/** Its memory has, for each order that got a reply, whether that reply was a success. */
const outcomesAreFinal: Invariant<State, Map<number, boolean>> = {
  name: "a reported outcome is final",
  summary:
    "Every order finishes, with the outcome that its client received. A completed one has all its steps in effect.",
  begin: () => new Map(),
  onReply(reported, _node, { operation }, { type }) {
    if (type !== "redirect") reported.set(operation, type === "ok");
    return undefined;
  },
  onEnd(reported, { nodes, shown }) {
    const [orchestrator, ...services] = nodes as [NodeId, ...NodeId[]];
    const sagas = shown(orchestrator)?.sagas;
    const problemOf = (order: number): string | undefined => {
      const phase = sagas?.get(order)?.phase;
      if (phase !== "done" && phase !== "undone") return phase === undefined ? "was forgotten" : "never finished";
      // The client was told of success for an undone order, or of failure for a completed one.
      if (reported.get(order) === (phase === "undone")) {
        return `is ${phase}, but its client received the opposite outcome`;
      }

      const isComplete = phase === "done";
      const inconsistent = services.find((node) => (shown(node)?.steps.get(order) === "done") !== isComplete);
      return (
        inconsistent && `is ${phase}, but its step on ${inconsistent} is ${isComplete ? "not" : "still"} in effect`
      );
    };

    const order = [...reported.keys(), ...(sagas?.keys() ?? [])].find(
      (candidate) => problemOf(candidate) !== undefined,
    );
    return order === undefined ? undefined : { message: `order ${order} ${problemOf(order)}`, nodes: [orchestrator] };
  },
};

export const invariants = [neverAfter, inReverse, allOrNothing, outcomesAreFinal];
