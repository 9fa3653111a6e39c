/** The page's end of a live session: it sends commands to the worker, and advances time while playing. */
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { Command, Frame, LiveAnswer, Recording, Setup, SideOptions } from "./wire.ts";

/** By default a message is in flight for about half a second. */
export const SPEEDS = [1 / 100, 1 / 25, 1 / 5, 1, 10] as const;
/** A hidden tab gets no frames, and must not catch up when it returns. */
const LONGEST_FRAME_MS = 100;

export class Player {
  frame: Frame | undefined;
  protocols: readonly string[] = [];
  options: readonly SideOptions[] = [];
  setups: readonly Setup[] = [];
  challenge: string | undefined;
  problem: string | undefined;
  speed: number = SPEEDS[1];
  isPlaying = false;
  onChange: () => void = () => {};
  /** The recording has changed, other than by the passing of time. */
  onRecorded: () => void = () => {};
  readonly #worker: Worker;
  readonly #modulesOf: (source: string) => readonly CarriedModule[];
  readonly #waiting: ((answer: LiveAnswer) => void)[] = [];
  /** Open menus and drags, during which time stands still. */
  readonly #holds = new Set<object>();
  #isTicking = false;
  #seeking: number | undefined;

  constructor(worker: Worker, modulesOf: (source: string) => readonly CarriedModule[]) {
    this.#worker = worker;
    this.#modulesOf = modulesOf;
    worker.addEventListener("message", ({ data }) => this.#waiting.shift()?.(data));
    worker.addEventListener("error", () => this.fail("The background worker stopped. Reload the page to continue."));
  }

  get recording(): Recording {
    return { setups: this.setups, actions: this.frame?.actions ?? [], now: this.frame?.now, challenge: this.challenge };
  }

  open(recording: Recording): Promise<LiveAnswer> {
    return this.send({ do: "open", recording, modules: this.#modulesOf(JSON.stringify(recording)) });
  }

  /** Replaces, adds or removes one side, and repeats the actions. Those on its messages and timers must still fit. */
  setSide(side: number, setup: Setup | undefined): Promise<LiveAnswer> {
    const { recording } = this;
    const setups = setup === undefined ? this.setups.toSpliced(side, 1) : this.setups.toSpliced(side, 1, setup);
    const [before, after] = [this.setups[side], setup].map((one) => JSON.stringify([one?.protocol, one?.["nodes"]]));
    const actions = recording.actions
      .filter((action) => !("side" in action) || action.side !== side || before === after)
      .map((action) =>
        "side" in action && action.side > side && !setup ? { ...action, side: action.side - 1 } : action,
      );
    const now = actions.length === 0 ? undefined : recording.now;
    return this.open({ setups, actions, now, challenge: side === 0 ? undefined : this.challenge });
  }

  async send(command: Command): Promise<LiveAnswer> {
    this.#worker.postMessage({ type: "live", ...command });
    const answer = await new Promise<LiveAnswer>((resolve) => this.#waiting.push(resolve));
    if (answer.problem !== undefined) this.fail(answer.problem);
    if (answer.frame === undefined) return answer;
    if (command.do === "open") ({ setups: this.setups, challenge: this.challenge } = command.recording);
    if (command.do !== "advance") this.problem = undefined;
    this.protocols = answer.protocols ?? this.protocols;
    this.options = answer.options ?? this.options;
    this.frame = answer.frame;
    this.onChange();
    if (!this.isPlaying || command.do !== "advance") this.onRecorded();
    return answer;
  }

  /** While the time bar is dragged, only its latest position is sent. */
  async seek(to: number): Promise<void> {
    const isBusy = this.isSeeking;
    this.#seeking = to;
    this.play(false);
    if (isBusy) return;
    for (let sent; sent !== this.#seeking;) await this.send({ do: "seek", to: (sent = this.#seeking) });
    this.#seeking = undefined;
    this.onChange();
  }

  get isSeeking(): boolean {
    return this.#seeking !== undefined;
  }

  fail(problem: string): void {
    this.problem = problem;
    this.play(false);
  }

  play(isPlaying: boolean): void {
    this.isPlaying = isPlaying;
    if (isPlaying) this.problem = undefined;
    this.onChange();
    if (!isPlaying) this.onRecorded();
    void this.#tick();
  }

  hold(holder: object, isHeld: boolean): void {
    if (isHeld) this.#holds.add(holder);
    else this.#holds.delete(holder);
    void this.#tick();
  }

  close(): void {
    this.isPlaying = false;
    this.#worker.terminate();
  }

  async #tick(): Promise<void> {
    if (this.#isTicking) return;
    this.#isTicking = true;
    const isRunning = (): boolean => this.isPlaying && this.#holds.size === 0;
    for (let last: number | undefined; isRunning();) {
      const now = await new Promise(requestAnimationFrame);
      const elapsedMs = Math.min(LONGEST_FRAME_MS, now - (last ?? now));
      last = now;
      if (isRunning()) await this.send({ do: "advance", by: elapsedMs * 1e6 * this.speed });
    }
    this.#isTicking = false;
  }
}
