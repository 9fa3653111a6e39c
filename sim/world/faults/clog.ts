import type { Selector } from "../config.ts";
import { block } from "./block.ts";
import type { ActiveFault, FaultDefinition, FaultWorld } from "./fault.ts";
import { chooseLinks, eachDirection, linkFields } from "./links.ts";

/**
 * Nothing arrives over the struck links, in both directions, until the fault ends; then all that was held arrives at
 * once, in its order. Nothing is lost by it: nodes hear nothing for a while, and then the past. What is held meets cuts
 * and nodes that are down when it goes on, as if it came then. Of a struck node all links to other nodes are clogged;
 * clients reach it unless they are struck too. On an ordered connection, held messages wait until a partition heals.
 */
export const clog: FaultDefinition = {
  kind: "clog",
  summary: "Holds all messages to and from the selected nodes, then delivers them at once and in order when the fault ends.",
  source: "Zhou et al., “FoundationDB: a distributed unbundled transactional key value store”, SIGMOD 2021, §4.",
  params: {
    type: "either",
    scalar: { type: "selector", summary: "Affects every link between these nodes and other nodes." },
    map: {
      type: "fields",
      fields: {
        link: linkFields.link,
        from: { type: "selector", summary: "Affects only messages from these senders." },
        to: { type: "selector", summary: "Their receivers." },
        message: { type: "text", summary: "Holds only this message type, client operation or `reply`. Others overtake it, except with `fifo`." },
        count: { type: "integer", min: 1, summary: "Holds only the first N such messages in each direction of a link." },
        copy: {
          type: "boolean",
          summary: "The messages arrive as usual, and a second copy of each is held. Not on links with `fifo`.",
        },
      },
      oneOf: [["link", "from"], ["link", "to"]],
    },
  },
  strikesClients: true,
  choose(world, fault) {
    const value = fault.params.value as Selector | ClogFields;
    if ("type" in value) return chooseLinks(world, { ...fault, params: { value: { nodes: value } } });
    const { link, message, count, copy } = value;
    const struck = link === undefined ? block.choose(world, fault) : chooseLinks(world, fault);
    const filter = { ...(message !== undefined && { message }), ...(count !== undefined && { count }) };
    return { ...struck, data: { ...(link === undefined && { oneWay: true }), ...filter, ...(copy && { copy }) } };
  },
  begin(world, fault, struck) {
    if (struck.data?.["oneWay"] !== true) return eachDirection(struck, (from, to) => clogDirection(world, fault, from, to));
    const [senders = [], receivers = []] = struck.groups ?? [];
    for (const from of senders) for (const to of receivers) if (from !== to) clogDirection(world, fault, from, to);
  },
  end(world, fault) {
    world.unclog(holderOf(fault));
  },
};

interface ClogFields {
  readonly link?: readonly [Selector, Selector];
  readonly message?: string;
  readonly count?: number;
  readonly copy?: boolean;
}

function clogDirection(world: FaultWorld, fault: ActiveFault, from: number, to: number): void {
  const value = fault.params.value as Selector | ClogFields;
  const { message, count, copy = false }: ClogFields = "type" in value ? {} : value;
  const holder = holderOf(fault);
  if (message === undefined && count === undefined && !copy) return world.clogs.clog(holder, from, to);
  if (world.isClient(from) && world.isClient(to)) return;
  const isOrdered = world.network.link(from, to).config.fifo;
  if (copy && isOrdered) return;
  const copiedBy = copy ? fault.id : undefined;
  world.clogs.addFilter({ holder, from, to, message, left: count ?? Infinity, isOrdered, copiedBy });
}

const holderOf = (fault: ActiveFault): string => `clog ${fault.id}`;
