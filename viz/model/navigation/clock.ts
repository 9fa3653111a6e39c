/** The virtual time that open runs share: where one of them goes, the others go too. */
export class Clock {
  timeNs = 0;
  readonly #followers = new Map<object, (timeNs: number) => void>();

  /** `follow` is called whenever another participant moves the clock. */
  join(who: object, follow: (timeNs: number) => void): void {
    this.#followers.set(who, follow);
  }

  leave(who: object): void {
    this.#followers.delete(who);
  }

  move(timeNs: number, by: object): void {
    this.timeNs = timeNs;
    for (const [who, follow] of this.#followers) if (who !== by) follow(timeNs);
  }
}
