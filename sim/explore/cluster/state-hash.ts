/**
 * Computes the 64-bit fingerprint by which the search recognizes a state that it has already visited.
 *
 * Each component of a state (the history, the invariants' memories, each process and each message) has a row in
 * `Fingerprints.table`, whose position is its `hashes`. The row has a high and a low word for each permutation of
 * the nodes. We add the rows up and take the smallest sum, so that states that differ only in the names of nodes
 * are equal.
 *
 * A sum ignores order. Where position matters, the component's hash is first mixed with a salt: a message's place
 * on an ordered link, or 1 for the process in focus, which is the only one that may take the next step.
 */
import { mixHigh, mixLow } from "../search/fingerprint.ts";
import { withRoom } from "../values/tuples.ts";
import type { Cluster } from "./cluster.ts";
import type { History } from "./histories.ts";
import { BUDGET, FIRST_PROCESS, FOCUS, HISTORY, MEMORIES, NEXT_OPERATION } from "./layout.ts";
import type { Message } from "./messages.ts";
import type { Local } from "./processes.ts";

export class StateHash {
  readonly #cluster: Cluster;
  /** The `hashes` of the components. */
  #plain = new Int32Array(64);
  #plainCount = 0;
  /** Pairs of `hashes` and a salt, for the process in focus and for messages that are not first on an ordered link. */
  #salted = new Int32Array(128);
  #saltedCount = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Writes the fingerprint of the state's first `length` words to `into`, as a high and a low word. */
  write(state: Int32Array, length: number, into: Int32Array): void {
    this.#collect(state, length);
    // The low half is needed only for the permutations with the smallest high half.
    let high = this.#sum(0);
    let least = 0;
    for (let word = 2; word < 2 * this.#cluster.fingerprints.count; word += 2) {
      const sum = this.#sum(word);
      if (sum > high || (sum === high && this.#sum(word + 1) >= this.#sum(least + 1))) continue;
      high = sum;
      least = word;
    }
    // No renaming affects these two, so they are mixed in afterwards.
    const budget = state[BUDGET] as number;
    const operation = state[NEXT_OPERATION] as number;
    into[0] = high + mixHigh(mixHigh(budget) + operation);
    into[1] = this.#sum(least + 1) + mixLow(mixLow(budget) + operation);
  }

  /** Lists the state's components in `#plain` and `#salted`. */
  #collect(state: Int32Array, length: number): void {
    const { monitor, histories, processes, messages, setup } = this.#cluster;
    this.#plain = withRoom(this.#plain, length);
    this.#salted = withRoom(this.#salted, 2 * length);
    this.#plainCount = this.#saltedCount = 0;
    this.#add((histories.byId[state[HISTORY] as number] as History).hashes, 0);
    this.#add(monitor.hashes[state[MEMORIES] as number] as number, 0);
    for (let endpoint = 0; endpoint < setup.processes; endpoint += 1) {
      this.#add(
        (processes.byId[state[FIRST_PROCESS + endpoint] as number] as Local).hashes,
        endpoint === state[FOCUS] ? 1 : 0,
      );
    }
    for (let at = FIRST_PROCESS + setup.processes, link = -1, position = 0; at < length; at += 1) {
      const message = messages.byId[state[at] as number] as Message;
      position = message.isOrdered && message.link === link ? position + 1 : 0;
      link = message.link;
      this.#add(message.hashes, position);
    }
  }

  #add(hashes: number, salt: number): void {
    if (salt === 0) this.#plain[this.#plainCount++] = hashes;
    else {
      this.#salted[this.#saltedCount++] = hashes;
      this.#salted[this.#saltedCount++] = salt;
    }
  }

  /**
   * The sum of one word of the components' rows. Permutation n has its high word at 2n, and its low word at 2n + 1.
   */
  #sum(word: number): number {
    const { table } = this.#cluster.fingerprints;
    const plain = this.#plain;
    const salted = this.#salted;
    let sum = 0;
    for (let at = 0; at < this.#plainCount; at += 1) sum = (sum + table[plain[at]! + word]!) | 0;
    for (let at = 0; at < this.#saltedCount; at += 2) {
      sum = (sum + mixHigh(table[salted[at]! + word]! + salted[at + 1]!)) | 0;
    }
    return sum;
  }
}
