/** When an operation may be asked again. */
import type { Nanoseconds } from "../../kernel/time.ts";

export interface RetryConfig {
  /** False: one attempt only. */
  readonly enabled: boolean;
  /** How long an attempt waits for its reply before another node is asked. */
  readonly after: Nanoseconds;
  /** The pause before the second attempt; it doubles with each, up to `max`, and `jitter` is the share of it that is drawn. */
  readonly backoff: Nanoseconds;
  readonly max: Nanoseconds;
  readonly jitter: number;
  /** How often an operation is tried at most; redirections that are followed and hedges do not count. Undefined: no limit. */
  readonly attempts?: number | undefined;
  /** For each operation a client may send so many requests more, retries and hedges: a share. Undefined: no limit. */
  readonly budget?: number | undefined;
  /** Whether a client avoids the nodes that have timed out since its last response. */
  readonly rotate?: boolean | undefined;
}

/** Hedged requests: what is not answered soon is asked of another node as well, and the first answer counts. */
export interface HedgeConfig {
  /** How long after a request the next is sent. */
  readonly after: Nanoseconds;
  /** As many are under way at a time, the first one included. */
  readonly most: number;
  /** Which operations; undefined: all. */
  readonly operations?: readonly string[] | undefined;
}

/**
 * Exponential backoff with jitter: `draw` in [0, 1) decides over the jittered share, so that a jitter of 1 is the “full
 * jitter” of Brooker 2015, “Exponential backoff and jitter”, AWS Architecture Blog. Nanoseconds.
 */
export function backoff(retry: RetryConfig, pauses: number, draw: number): number {
  const full = Math.min(retry.max, retry.backoff * (1 << Math.min(pauses, 30)));
  return Math.round(full * (1 - retry.jitter * draw));
}

/** Tokens are counted in millionths, so that ten times 10 % are a whole one. */
const TOKEN = 1_000_000;
/** As many requests may be saved up for. */
const MOST_TOKENS = 10;

/**
 * A client's retry budget: each operation adds a share of a token, each request beyond its first takes a whole one, and
 * without one none is sent. So retries cannot multiply the load of a cluster that is down to more than the budget says
 * (Beyer, Jones, Petoff, Murphy 2016, “Site Reliability Engineering”, ch. 21, per-client retry budget; as a token bucket
 * in gRFC A6, “gRPC retry design”, retry throttling). It begins with one token.
 */
export class RetryBudget {
  readonly #share: number | undefined;
  #tokens = TOKEN;

  /** `share`: retries for each operation; undefined: no limit. */
  constructor(share: number | undefined) {
    this.#share = share === undefined ? undefined : Math.round(share * TOKEN);
  }

  /** An operation begins. */
  earn(): void {
    if (this.#share !== undefined) this.#tokens = Math.min(MOST_TOKENS * TOKEN, this.#tokens + this.#share);
  }

  /** Takes a token; false where there is none. */
  spend(): boolean {
    if (this.#share === undefined) return true;
    if (this.#tokens < TOKEN) return false;
    this.#tokens -= TOKEN;
    return true;
  }

  copy(): RetryBudget {
    const copy = new RetryBudget(this.#share === undefined ? undefined : this.#share / TOKEN);
    copy.#tokens = this.#tokens;
    return copy;
  }
}
