/**
 * Warns about two opposite `block` faults that look like one cut link, but are not. Each resolves its own selectors, so
 * "leader to follower" and "follower to leader" may choose different followers.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { Run } from "../../run/run.ts";

const textOf = (value: unknown): string => JSON.stringify(value);

export function oppositeBlocks({ faults, world, scenario }: Run): Remark[] {
  const blocks = faults.all.flatMap(({ id, kind, data, fromNs, untilNs }) => {
    if (kind !== "block" || data.groups === undefined) return [];
    const position = world.schedules.positions[id]!;
    const config = world.config.faults[position];
    if (config === undefined || scenario.random?.isGenerated[position] === true) return [];
    // `from` and `to` are the selectors as written. `senders` and `receivers` are the nodes that they chose.
    const { from, to } = Object(config.params.value);
    const [senders, receivers] = data.groups.map((group) => group.toSorted().join(", "));
    return { from: textOf(from), to: textOf(to), senders, receivers, fromNs, untilNs };
  });

  for (const block of blocks) {
    const opposites = blocks.filter(({ from, to, fromNs, untilNs }) => {
      const isReversed = from !== to && from === block.to && to === block.from;
      return isReversed && fromNs < block.untilNs && block.fromNs < untilNs;
    });
    const [other] = opposites;
    if (other === undefined) continue;
    const cutsOneLink = opposites.some(
      ({ senders, receivers }) => senders === block.receivers && receivers === block.senders,
    );
    if (cutsOneLink) continue;

    const side = (names = ""): string => (names.includes(",") ? `[${names}]` : names);
    const cut = `flaky: { link: [${side(block.senders)}, ${side(block.receivers)}], loss: 100% }`;
    const figures = {
      first: `${block.senders} to ${block.receivers}`,
      second: `${other.senders} to ${other.receivers}`,
    };
    return [remark("meaning.twoLinks", cut, figures)];
  }
  return [];
}
