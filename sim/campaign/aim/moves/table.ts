/**
 * The table of moves. A move is what an aimed walk does at a moment. To add a kind of fault, add a row that passes it to
 * `walker.begin`, written as in a scenario. That function refuses what the protocol does not claim to survive.
 * `forgetting.ts` has no row, because it continues a copy of a walk.
 */
import type { Walker } from "../walker.ts";
import { moveClocks, repeatInstant, restartWithJump } from "./clocks.ts";
import { crashWhileSending, interrupt } from "./interruptions.ts";
import { failovers } from "./failovers.ts";
import { lateMessage } from "./late-message.ts";
import { longestOutages } from "./longest-outages.ts";
import { copyMessage, dropMessage, holdMessage, isolate, onLinks, partition } from "./network.ts";
import { bounce, command, crash, heal, losePower, onNode, pause } from "./nodes.ts";
import { staleLeader } from "./stale-leader.ts";
import { burst, invokeAny, survey } from "./operations.ts";

export interface Move {
  readonly weight: number;
  /** The share of walks that use it, if it should be in most. */
  readonly share?: number;
  /** The share of walks that consist of this move alone. It is for one that needs the protocol's whole allowance. */
  readonly aloneShare?: number;
  /** Default: always. */
  isPossible?(walker: Walker): boolean;
  /** False if it did nothing. */
  make(walker: Walker): boolean;
}

const hasClients = ({ cluster }: Walker): boolean => cluster.clients.length > 0;
const hasPeers = ({ cluster }: Walker): boolean => cluster.nodes.length > 1;
const hasDatagrams = ({ cluster }: Walker): boolean => cluster.hasDatagrams;
const movesClocks = ({ limits }: Walker): boolean => limits.jumpNs > 0;
const boundsEachNode = ({ limits }: Walker): boolean => limits.outagesMayOverlap && limits.outageNs !== Infinity;
const handlesDiskErrors = ({ cluster }: Walker): boolean => cluster.template.protocol.onDiskError !== undefined;
const hasShutdown = ({ cluster }: Walker): boolean => cluster.template.protocol.shutdown !== undefined;

export const MOVES: { readonly [name: string]: Move } = {
  operation: { weight: 6, share: 0.85, make: invokeAny, isPossible: hasClients },
  survey: { weight: 1.5, make: survey, isPossible: hasClients },
  burst: { weight: 0.7, make: burst, isPossible: hasClients },
  command: { weight: 3, make: command, isPossible: ({ cluster }) => cluster.commands.length > 0 },
  heal: { weight: 1.5, make: heal },

  crash: { weight: 2.5, make: (walker) => crash(walker) !== undefined },
  bounce: { weight: 2.5, make: bounce },
  powerLoss: { weight: 0.4, make: losePower },
  pause: { weight: 1.2, make: pause },
  stop: { weight: 2, make: onNode("stop"), isPossible: hasShutdown },
  diskStall: { weight: 0.4, make: onNode("diskStall"), isPossible: ({ learned }) => learned.usesDisk },
  diskFull: { weight: 0.75, make: onNode("diskFull"), isPossible: handlesDiskErrors },
  diskError: { weight: 0.75, make: onNode("diskError"), isPossible: handlesDiskErrors },

  isolate: { weight: 2, make: isolate, isPossible: hasPeers },
  partition: { weight: 0.5, make: partition, isPossible: ({ cluster }) => cluster.nodes.length > 3 },
  block: { weight: 2, make: onLinks("block") },
  clog: { weight: 1.2, make: onLinks("clog") },
  holdMessage: { weight: 3, make: (walker) => holdMessage(walker) !== undefined },
  dropMessage: { weight: 1.5, make: dropMessage, isPossible: hasDatagrams },
  copyMessage: { weight: 0.5, make: copyMessage, isPossible: hasDatagrams },

  moveClocks: { weight: 3, share: 0.85, make: moveClocks, isPossible: movesClocks },
  repeatInstant: { weight: 0.7, make: repeatInstant, isPossible: movesClocks },
  restartWithJump: { weight: 1.5, make: restartWithJump, isPossible: movesClocks },

  crashWhileSending: { weight: 1, make: crashWhileSending, isPossible: hasDatagrams },
  interrupt: { weight: 3.5, share: 0.6, make: interrupt },
  staleLeader: { weight: 1.2, make: staleLeader, isPossible: hasPeers },
  lateMessage: { weight: 1.2, make: lateMessage, isPossible: hasPeers },
  failovers: { weight: 1.5, make: failovers, isPossible: ({ cluster }) => cluster.nodes.length > 2 },
  longestOutages: { weight: 0, aloneShare: 0.4, make: longestOutages, isPossible: boundsEachNode },
};
