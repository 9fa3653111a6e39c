/**
 * The safety properties of causal-store. Causal consistency itself is checked on the history.
 *
 * A site is a data center, with one node for each partition. A site "shows" a write once reads there can return it.
 * A node's stable time says that its whole site has received every remote write up to that timestamp.
 * `view.shown(node)` is the node's inspected state after a change, and `view.before(node)` the state before it.
 */
import { SortedMap, type Breach, type Invariant, type NodeId, type View } from "../../sim/protocol.ts";
import { ALL_SITES, idOf, type Shown, type Update } from "./state.ts";
import { nodesIn, ownerOf, replicasOf, siteOf } from "./topology.ts";
import { isNewer } from "./visibility.ts";

/** By node: the replication streams into its site, each from a remote replica to a node of the site. */
type Streams = { readonly [node: NodeId]: readonly (readonly [receiver: NodeId, sender: NodeId])[] };

/** Finds a remote write that the node's stable time covers, but that has not reached the node's site. */
function missingBelowStable(streams: Streams, node: NodeId, view: View<Shown>): Breach | undefined {
  const stable = view.shown(node)?.stable;
  if (stable === undefined) return undefined;

  for (const [receiver, sender] of streams[node] ?? []) {
    const site = siteOf(sender);
    // A site's writes to a partition are numbered, and `received` is the last that arrived. `outbox` has them by
    // number.
    const firstMissing = (view.shown(receiver)?.received[site] ?? 0) + 1;
    const missing = view.shown(sender)?.outbox.get(firstMissing);
    if (missing === undefined) continue;

    // The stable time is either one for each remote site, or a single one under ALL_SITES.
    const stableTime = stable[site] ?? stable[ALL_SITES] ?? 0;
    if (missing.time > stableTime) continue;

    const message = `${node}'s stable time has passed ${sender}'s write to ${missing.key}, which ${receiver} has not received`;
    return { message, nodes: [...new Set([node, receiver, sender])] };
  }
  return undefined;
}

const stableTimeIsSafe: Invariant<Shown, Streams> = {
  name: "the stable time is safe",
  summary: "Every remote write up to a node's stable time has been received by its partition in that site.",
  onceShown: "stable",
  begin(nodes) {
    const streamsOf = (node: NodeId) =>
      nodesIn(siteOf(node), nodes).flatMap((receiver) =>
        replicasOf(receiver, nodes).map((sender) => [receiver, sender] as const),
      );
    return Object.fromEntries(nodes.map((node) => [node, streamsOf(node)]));
  },
  onChange(streams, node, view) {
    // A new write may fall below any node's stable time.
    const hasWritten = view.shown(node)?.outbox !== view.before(node)?.outbox;
    for (const affected of hasWritten ? view.nodes : [node]) {
      const breach = missingBelowStable(streams, affected, view);
      if (breach !== undefined) return breach;
    }
    return undefined;
  },
};

const changedValues = (node: NodeId, view: View<Shown>) =>
  (view.shown(node) as Shown).values.changes(view.before(node)?.values ?? SortedMap.of<string, Update>());

const dependenciesFirst: Invariant<Shown, null> = {
  name: "dependencies are visible first",
  summary:
    "With explicit dependencies, a site shows a remote write only after it has applied each write that it lists.",
  fields: ["values"],
  begin: () => null,
  onChange(_, node, view) {
    const site = siteOf(node);
    for (const { key, after: update } of changedValues(node, view)) {
      // An update's own `after` lists the writes that it depends on.
      for (const dependency of update?.after ?? []) {
        const origin = siteOf(dependency.origin);
        if (origin === site) continue;

        const owner = ownerOf(dependency.key, nodesIn(site, view.nodes));
        const shown = view.shown(owner);
        const hasArrived = dependency.sequence <= (shown?.received[origin] ?? 0);
        const isApplied = hasArrived && shown?.waiting.has(idOf(dependency)) === false;
        if (isApplied) continue;

        const message = `${node} shows a write to ${key} before ${owner} has applied the write to ${dependency.key} that it depends on`;
        return { message, nodes: [...new Set([node, owner])] };
      }
    }
    return undefined;
  },
};

/** The memory has each node's incarnation at its last change, so that the change at a restart is not checked. */
const valuesOnlyAdvance: Invariant<Shown, { [node: NodeId]: number }> = {
  name: "values never go back",
  summary: "While a node is up, it replaces a key's value only by a write with a later timestamp.",
  begin: () => ({}),
  onChange(incarnations, node, view) {
    const hasRestarted = incarnations[node] !== view.incarnation(node);
    incarnations[node] = view.incarnation(node);
    if (hasRestarted) return undefined;

    for (const { key, before, after } of changedValues(node, view)) {
      if (after === undefined || !isNewer(after, before)) {
        return { message: `${node} replaced its value of ${key} by an older one`, nodes: [node] };
      }
    }
    return undefined;
  },
};

export const invariants = [stableTimeIsSafe, dependenciesFirst, valuesOnlyAdvance];
