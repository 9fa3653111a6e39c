/** Gives the election metrics the facts that are in no event: the state of the links, and the protocol's voters. */
import type { ClusterView, Leaderships } from "../metrics/leaderships.ts";
import { optionsOfPart } from "../protocol/instances.ts";
import { fieldsOf } from "../protocol/parts.ts";
import type { Quorum } from "../protocol/quorums.ts";
import { thrownInWords } from "../runtime/thrown.ts";
import type { World } from "../world/world.ts";

export function watchLeaders(leaderships: Leaderships, world: World, instances?: readonly string[]): void {
  const { network, clogs } = world;
  const numbers = new Map(world.nodes.map(({ id, index }) => [id, index]));
  // A voter with a twin counts once, through an instance that the leader reaches.
  const instanceOf = (name: string, leader: number): number => {
    const node = numbers.get(name) ?? -1;
    const twin = world.topology.siblings.get(node);
    if (twin === undefined || !world.node(twin).isRunning) return node;
    return twin === leader || (view.isOpen(leader, twin) && view.isOpen(twin, leader)) ? twin : node;
  };
  const view: ClusterView = {
    isOpen: (from, to) => network.canDeliver(from, to) && !clogs.isClogged({ from, to }),
    quorums(part, leader) {
      try {
        const quorums: readonly Quorum[] = instances
          ? [{ voters: instances.filter((name) => exchangesMessages(world, leader, world.endpoint(name))) }]
          : declaredQuorums(world, part, leader);
        return quorums.map(({ voters, size }) => ({ voters: voters.map((name) => instanceOf(name, leader)), size }));
      } catch (error) {
        view.problem ??= `the protocol's \`quorums\` failed with ${thrownInWords(error)}`;
        return [];
      }
    },
  };
  leaderships.view = view;
  world.schedules.onChange = () => leaderships.review(world.now);
}

/** Instances that elect their leader through a lock in a database do not need each other. */
const exchangesMessages = ({ network }: World, leader: number, node: number): boolean =>
  node === leader || network.wasUsed(leader, node);

export function declaredQuorums(world: World, part: string, leader: number): readonly Quorum[] {
  const { protocol, topology } = world;
  const { parts = {} } = protocol;
  const nodes = Object.hasOwn(parts, part) ? topology.foundersOf(part) : topology.founders;
  const quorums = (part === "" ? protocol : parts[part])?.quorums;
  const changesMembers = (protocol.copes?.length ?? 0) > 0 || leader >= topology.founders.length;
  if (quorums === undefined && part === "" && changesMembers)
    return [{ voters: world.present.map((node) => world.nameOf(node)) }];
  const shown = quorums && world.node(leader).acting?.show();
  if (quorums === undefined || shown === undefined) return [{ voters: nodes }];
  if (part === "") return quorums(shown, nodes, topology.options);
  return quorums(fieldsOf(shown, parts, part), nodes, optionsOfPart(protocol, topology.options, part));
}
