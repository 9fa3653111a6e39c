/** What must hold at every moment. That the nodes agree in the end is an expectation of scenarios: `converged`. */
import { equal } from "../../sim/protocol.ts";
import type { Invariant, MapChange, NodeId, Value, View } from "../../sim/protocol.ts";
import { isNewer } from "./rules.ts";
import type { Register, Registers } from "./state.ts";

export interface Shown {
  /** By key: the write with the highest timestamp that the node has. */
  readonly registers: Registers;
}

const describe = (register: Register): string => `${JSON.stringify(register.value)} (timestamp ${register.stamp} from ${register.node})`;

export const stampsNeverGoBack: Invariant<Shown, { readonly incarnation: { [node: NodeId]: number } }> = {
  name: "stamps never go back",
  summary: "While a node is up, its version of a key is only replaced by a newer one.",
  begin: () => ({ incarnation: {} }),
  onChange({ incarnation }, node, view) {
    const isSameBoot = incarnation[node] === view.incarnation(node);
    incarnation[node] = view.incarnation(node);
    const [worse] = isSameBoot ? setBack(node, view) : [];
    if (worse === undefined) return undefined;
    const instead = worse.after === undefined ? "no value" : describe(worse.after);
    return { message: `${worse.key} on ${node} went back from ${describe(worse.before!)} to ${instead}`, nodes: [node] };
  },
};

/** The keys of which a node now holds something older than before, or nothing. */
function setBack(node: NodeId, view: View<Shown>): MapChange<string, Register>[] {
  const before = view.before(node)?.registers;
  if (before === undefined) return [];
  // Copied first, because to filter a frozen list is slow.
  return [...view.shown(node)!.registers.changes(before)].filter((change) => change.before !== undefined && (change.after === undefined || isNewer(change.before, change.after)));
}

/** By key, the newest write that a client was told of. */
interface Acknowledged {
  readonly newest: Map<string, Register>;
}

/** Older writes give way to newer ones, but the newest that was acknowledged is held somewhere, or something newer is. */
export const nothingAcknowledgedIsLost: Invariant<Shown, Acknowledged> = {
  name: "nothing acknowledged is lost",
  summary: "The newest acknowledged write of each key, or a newer one, is stored on some node.",
  begin: () => ({ newest: new Map() }),
  onReply({ newest }, node, request, reply) {
    if (reply.type !== "ok" || request.f === "read") return undefined;
    // What the node holds by now may be the same write once more, which its client has sent again, and not yet be on disk.
    const [stamp] = reply.version as readonly [number, number];
    const value = request.f === "cas" ? (request.value as readonly Value[])[1]! : request.value;
    const register = { value, stamp, node };
    if (isNewer(register, newest.get(request.key))) newest.set(request.key, register);
    return undefined;
  },
  onChange({ newest }, node, view) {
    for (const { key } of setBack(node, view)) {
      const lost = newest.get(key);
      if (lost === undefined || isHeld(lost, key, view)) continue;
      const message = `the acknowledged write of ${describe(lost)} to ${key} is no longer stored on any node`;
      return { message, nodes: [node] };
    }
    return undefined;
  },
};

const isHeld = (register: Register, key: string, view: View<Shown>): boolean =>
  view.nodes.some((node) => {
    const held = view.shown(node)?.registers.get(key);
    return held !== undefined && !isNewer(register, held);
  });

export const comparesByValue: Invariant<Shown> = {
  name: "compare-and-set compares by value",
  summary: "A compare-and-set succeeds if the node's value equals the expected one, whatever the order of its keys.",
  begin: () => ({}),
  onReply(_memory, node, request, reply) {
    if (request.f !== "cas" || reply.type !== "fail" || reply.value === undefined) return undefined;
    const [expected] = request.value as readonly Value[];
    if (!equal(reply.value, expected)) return undefined;
    const message = `${node} failed a compare-and-set on ${request.key} although ${JSON.stringify(reply.value)} equals the expected ${JSON.stringify(expected)}`;
    return { message, nodes: [node] };
  },
};
