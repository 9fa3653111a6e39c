/**
 * A node is *exposed* while it can send although a durable field differs from its disk: no `persist()` has captured the
 * change, or the write is in the background. Correct protocols are exposed all the time, so this is no warning. It only
 * shows where a crash is worth trying (`moves/forgetting.ts`).
 *
 * Ordinary walks are copied just after the handler that exposes a node, and each copy is continued once. The copy is taken
 * at the change and not at the send, because most such bugs need a third node that never learns of the change. The
 * original walk goes on, and shows which sends are worth waiting for.
 *
 * The effort is spread over *causes*, each a pair of an input and a field, and within a cause over the handler's signatures.
 */
import type { Dice } from "../../scenario/random/dice.ts";
import type { SimulatedNode } from "../../world/node/simulated-node.ts";
import type { HandlerCall } from "./signatures.ts";
import type { AimedWalk } from "./walk.ts";
import type { Walker } from "./walker.ts";

export interface Exposure {
  /** It stands just after the call. */
  readonly walk: AimedWalk;
  readonly call: HandlerCall;
  /** The field that was not persisted. Undefined for a write that is not synced yet. */
  readonly field: string | undefined;
  /** By signature: the calls in which the original walk's node sent something while that field was unsaved. */
  readonly sends: Map<number, { readonly item: HandlerCall; readonly weight: number }>;
}

/** The exposures with one cause and one signature. */
interface ExposureKind {
  readonly cause: string;
  /** Those that were copied, and have not been continued. */
  readonly samples: Exposure[];
  occurrences: number;
  tries: number;
}

/** A kind gets so many tries in a slice, so that a protocol with few of them loses few steps. */
const MAX_TRIES = 16;
/** Up to so many in an average walk, every exposure of a kind is copied: only its later sends show which one matters. */
const RARE_PER_WALK = 2;
/** A stalled sync makes sends possible that the original did not have, so its weight cannot come from those. */
const UNSYNCED_WEIGHT = 0.5;

export const hasUnsyncedWrite = ({ storage: { buffer } }: SimulatedNode): boolean =>
  buffer.written > Math.max(buffer.durable, buffer.captured);

/** That of its rarest send. 0 if its node sent nothing. */
const weightOf = ({ field, sends }: Exposure): number =>
  field === undefined ? UNSYNCED_WEIGHT : Math.max(0, ...Array.from(sends.values(), ({ weight }) => weight));

function noteSend({ sends }: Exposure, call: HandlerCall, timesPerWalk: number): void {
  if (call.receivers.length === 0 || sends.has(call.signature)) return;
  sends.set(call.signature, { item: call, weight: 1 / (1 + timesPerWalk) });
}

export class Exposures {
  copies = 0;
  readonly #dice: Dice;
  readonly #kinds = new Map<string, ExposureKind>();
  #watchedWalks = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  /** Samples the exposures of a walk that has not begun. */
  watch(walker: Walker): void {
    const { walk, cluster, learned } = walker;
    this.#watchedWalks += 1;
    // By node: what its last handler left, and the samples whose field is still unsaved.
    const nodes = cluster.nodes.map(() => ({ unsaved: [] as readonly string[], written: 0, open: [] as Exposure[] }));

    walker.observer = (call, timesPerWalk) => {
      const before = nodes[call.node];
      const process = walk.world.simulated(call.node);
      if (before === undefined || !process.isUp) return;

      const unsaved = process.unsavedFields;
      const { written } = process.storage.buffer;
      const fields: (string | undefined)[] = unsaved.filter(
        (field) => !before.unsaved.includes(field) && !learned.isBundled(field),
      );
      if (written > before.written && hasUnsyncedWrite(process) && !learned.isBundled(call.inputName)) {
        fields.push(undefined);
      }

      const open = before.open.filter(({ field }) => unsaved.includes(field!));
      for (const exposure of open) noteSend(exposure, call, timesPerWalk);
      nodes[call.node] = { unsaved, written, open };

      // Fields that change together are mostly lost together, and one copy can be continued only once.
      const chosen = fields.filter((field) => this.#wantsSample(call, field));
      if (chosen.length === 0) return;
      walk.afterThisStep(() => {
        const exposure = this.#sample(walk, call, this.#dice.pick(chosen));
        if (exposure?.field === undefined) return;
        noteSend(exposure, call, timesPerWalk);
        open.push(exposure);
      });
    };
  }

  /** Removes a sample. It prefers what few walks reach, and what has had few tries. Undefined if none is worth a try. */
  take(): Exposure | undefined {
    for (const { samples } of this.#kinds.values()) samples.sort((a, b) => weightOf(a) - weightOf(b));
    const bestWeightOf = ({ samples }: ExposureKind): number => (samples.length > 0 ? weightOf(samples.at(-1)!) : 0);
    const kinds = [...this.#kinds.values()].filter((kind) => kind.tries < MAX_TRIES && bestWeightOf(kind) > 0);
    if (kinds.length === 0) return undefined;

    const weighted = kinds.map((item) => {
      const siblings = kinds.filter(({ cause }) => cause === item.cause);
      const occurrences = siblings.reduce((sum, sibling) => sum + sibling.occurrences, 0);
      return { item, weight: bestWeightOf(item) / (occurrences * Math.sqrt(siblings.length * (1 + item.tries))) };
    });
    const kind = this.#dice.weigh(weighted);
    kind.tries += 1;
    return kind.samples.pop();
  }

  #kindOf({ inputName, signature }: HandlerCall, field: string | undefined): ExposureKind {
    // A protocol may compute names such as `retry-17`.
    const cause = `${inputName.replace(/\d+/g, "")} ${field}`;
    const kind = this.#kinds.get(`${cause} ${signature}`) ?? { cause, samples: [], occurrences: 0, tries: 0 };
    this.#kinds.set(`${cause} ${signature}`, kind);
    return kind;
  }

  /** Counts an occurrence. A frequent kind is mostly copied only to replace a sample that was continued. */
  #wantsSample(call: HandlerCall, field: string | undefined): boolean {
    const kind = this.#kindOf(call, field);
    kind.occurrences += 1;
    const rarity = (RARE_PER_WALK * this.#watchedWalks) / kind.occurrences;
    return kind.tries < MAX_TRIES && (kind.samples.length === 0 || this.#dice.chance(rarity * rarity));
  }

  /** Undefined if the walk can have no fault now. */
  #sample(original: AimedWalk, call: HandlerCall, field: string | undefined): Exposure | undefined {
    const isEnding = [...original.active.keys()].some(({ fault }) => fault.lifetime === "permanent");
    const { faultsFromNs, faultsUntilNs } = original.start.limits;
    const isInTime = original.nowNs >= faultsFromNs && original.nowNs < faultsUntilNs;
    if (isEnding || original.hasViolation || !isInTime) return undefined;

    this.copies += 1;
    const exposure = { walk: original.copy(), call, field, sends: new Map() };
    this.#kindOf(call, field).samples.push(exposure);
    return exposure;
  }
}
