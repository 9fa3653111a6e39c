/** What the walks of one slice have seen of the protocol, which decides where later walks aim. */
import { ms, seconds } from "../../kernel/time.ts";
import { ln } from "../../kernel/math.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { variantOf } from "../../protocol/invariants/bundled.ts";
import { bundledNamesOf } from "./bundled-parts.ts";
import type { HandlerCall } from "./signatures.ts";

export const DAY_NS = seconds(86_400);
/** The longest wait. It outlasts a month, and three of them fit into virtual time. */
export const LONGEST_WAIT_NS = 33 * DAY_NS;
/** Durations that differ by less than this factor count as one. */
const LN_OF_SIMILAR = ln(1.4);
/** A message or timer that a variant adds to its base is so many times more likely to be the target. */
const ADDED_WEIGHT = 4;
/** A handler or message of a bundled part counts as occurring so many more times in each walk, so it is never rare. */
const BUNDLED_PER_WALK = 200;

export class Learned {
  readsClock = false;
  usesDisk = false;
  walks = 0;
  /** Durations that the protocol has: those of its options and timers, and the distances to its deadlines. */
  durationsNs: readonly number[] = [];
  /** By node: the nodes with which it has exchanged a message. */
  readonly peers = new Map<number, Set<number>>();

  readonly #durationsByMagnitude = new Map<number, number>();
  /** How often each type of message was sent, and each timer set. */
  readonly #nameCounts = new Map<string, number>();
  /** How often handlers had each signature. */
  readonly #signatureCounts = new Map<number, number>();
  readonly #addedNames: ReadonlySet<string>;
  readonly #bundledNames: ReadonlySet<string>;

  constructor(protocol: AnyProtocol) {
    const inherited = handlerNamesOf(variantOf(protocol) ?? protocol);
    this.#addedNames = new Set(handlerNamesOf(protocol).filter((name) => !inherited.includes(name)));
    this.#bundledNames = bundledNamesOf(protocol);
  }

  addDuration(durationNs: number): void {
    if (durationNs < ms(1) || durationNs > LONGEST_WAIT_NS) return;

    const magnitude = Math.round(ln(durationNs) / LN_OF_SIMILAR);
    if (durationNs <= (this.#durationsByMagnitude.get(magnitude) ?? 0)) return;
    this.#durationsByMagnitude.set(magnitude, durationNs);
    this.durationsNs = [...this.#durationsByMagnitude.values()];
  }

  addLink(from: number, to: number): void {
    if (this.peers.get(from)?.has(to)) return;
    this.peers.set(from, (this.peers.get(from) ?? new Set<number>()).add(to));
    this.peers.set(to, (this.peers.get(to) ?? new Set<number>()).add(from));
  }

  countName(name: string): void {
    this.#nameCounts.set(name, (this.#nameCounts.get(name) ?? 0) + 1);
  }

  /** Whether a message, a timer or a field belongs to an unchanged bundled part, in any of its instances. */
  isBundled(name: string): boolean {
    return this.#bundledNames.size > 0 && this.#bundledNames.has(name.replace(/-\d+\//, "/"));
  }

  /** Returns how often a walk has its signature, on average. What a bundled part does counts as routine. */
  countCall({ signature, inputName }: HandlerCall): number {
    const count = (this.#signatureCounts.get(signature) ?? 0) + 1;
    this.#signatureCounts.set(signature, count);
    return count / this.walks + (this.isBundled(inputName) ? BUNDLED_PER_WALK : 0);
  }

  /** The distinct names, weighted so that rare ones are preferred: their code has had the least testing. */
  byRarity(names: readonly string[]): { item: string; weight: number }[] {
    return [...new Set(names)].map((name) => {
      const perWalk = (this.#nameCounts.get(name) ?? 0) / this.walks + (this.isBundled(name) ? BUNDLED_PER_WALK : 0);
      return { item: name, weight: (this.#addedNames.has(name) ? ADDED_WEIGHT : 1) / Math.sqrt(4 + perWalk) };
    });
  }
}

const handlerNamesOf = ({ onMessage = {}, onTimer = {} }: AnyProtocol): string[] => [
  ...Object.keys(onMessage),
  ...Object.keys(onTimer),
];
