/** Distinguishes Pub/Sub messages from replies. A subscription is confirmed once for each of its channels. */
import { getOrAdd } from "../../data/maps.ts";
import type { RedisValue } from "./values.ts";

export class Subscriptions {
  /** By the prefix of their commands: none, `p` for patterns, or `s` for shards. */
  readonly #channels = new Map<string, Set<unknown>>();
  /** How many confirmations the oldest pending command has had. */
  #confirmed = 0;
  /**
   * Whether the server has sent a RESP3 push (the type `>`). In RESP2 a message is a plain array instead, and a
   * subscribed connection has no other array that starts like one.
   */
  #hasPushes = false;

  /** Whether this value completes the oldest pending command, which has this name and this many arguments. */
  isReply({ type, content }: RedisValue, name = "", count = 0): boolean {
    if (typeof content === "string" || content === null) {
      if (name === "RESET") this.#channels.clear();
      return true;
    }

    this.#hasPushes ||= type === ">";
    const first = content[0]?.content;
    const kind = typeof first === "string" ? first : "";
    const [isConfirmation, prefix = "", isLeaving] = /^([ps]?)(un)?subscribe$/.exec(kind) ?? [];
    if (isConfirmation === undefined || kind !== name.toLowerCase()) {
      if (type === ">") return false;
      const isResp2Message = !this.#hasPushes && /^[ps]?message$/.test(kind) && this.#isSubscribed;
      return !isResp2Message;
    }

    const channels = getOrAdd(this.#channels, prefix, () => new Set());
    channels[isLeaving ? "delete" : "add"](content[1]?.content);
    this.#confirmed += 1;
    // An UNSUBSCRIBE without arguments is confirmed once for each channel that it leaves.
    const expectsMore = count === 0 ? channels.size > 0 : this.#confirmed < count;
    if (expectsMore) return false;
    this.#confirmed = 0;
    return true;
  }

  get #isSubscribed(): boolean {
    return [...this.#channels.values()].some(({ size }) => size > 0);
  }
}
