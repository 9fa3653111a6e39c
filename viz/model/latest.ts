/** Asks one question at a time and, when the answer comes, only the newest of those that came up meanwhile. */
export class Latest<Question, Reply> {
  readonly #ask: (question: Question) => Promise<Reply>;
  readonly #onReply: (reply: Reply, question: Question) => void;
  #isAsking = false;
  #next: Question | undefined;
  /** When the question in flight came up, and when the first one after it did. */
  #outdatedAt: number[] = [];

  constructor(ask: (question: Question) => Promise<Reply>, onReply: (reply: Reply, question: Question) => void) {
    this.#ask = ask;
    this.#onReply = onReply;
  }

  /** For how many milliseconds the last reply has been out of date. Undefined if it answers the newest question. */
  get waitedMs(): number | undefined {
    const [since] = this.#outdatedAt;
    return since === undefined ? undefined : performance.now() - since;
  }

  want(question: Question): void {
    if (this.#outdatedAt.length < 2) this.#outdatedAt.push(performance.now());
    this.#send(question);
  }

  #send(question: Question): void {
    if (this.#isAsking) {
      this.#next = question;
      return;
    }
    this.#isAsking = true;
    void this.#ask(question).then((reply) => {
      this.#isAsking = false;
      this.#outdatedAt.shift();
      this.#onReply(reply, question);
      const next = this.#next;
      this.#next = undefined;
      if (next !== undefined) this.#send(next);
    });
  }
}
