/**
 * The page's end of a live session: it sends commands to the worker, and advances time while playing. The worker
 * replies to commands in order, usually with a `Frame`: everything that the page shows at one time. Undo and redo
 * reopen an earlier `Recording` (the setups and the user's actions). The "takeover" is the time at which a scenario
 * stops and the user takes control. A "side" is one of the compared clusters, and a "preset" is a protocol with a real
 * system's settings, whose timeouts take seconds.
 */
import type { CarriedModule } from "../model/navigation/carried.ts";
import { playOf } from "./scenario.ts";
import type { Command, Frame, LiveAnswer, Recording, Setup, SideOptions } from "./wire.ts";
import type { LiveState, Look } from "./stateWire.ts";
import { useLabelsOf } from "../labels.ts";

/** Virtual time per real time. By default a message is in flight for about half a second. */
export const SPEEDS = [1 / 100, 1 / 25, 1 / 5, 1, 10] as const;
const USUAL_SPEED = SPEEDS[1];
/** A failover of 30 s would take 12 minutes at the usual speed. */
const PRESET_SPEED = 1;
/** A hidden tab gets no frames, and must not catch up when it returns. */
const LONGEST_FRAME_MS = 100;
/** A scenario plays at the lowest speed at which it takes no longer than this. */
const LONGEST_PLAY_NS = 40e9;

export class Player {
  frame: Frame | undefined;
  states: readonly LiveState[] = [];
  /** Counts the commands that did more than advance time. */
  revision = 0;
  protocols: readonly string[] = [];
  sizes: NonNullable<LiveAnswer["sizes"]> = {};
  summaries: NonNullable<LiveAnswer["summaries"]> = {};
  options: readonly SideOptions[] = [];
  setups: readonly Setup[] = [];
  challenge: string | undefined;
  problem: string | undefined;
  notice: string | undefined;
  speed: number = USUAL_SPEED;
  isPlaying = false;
  onChange: () => void = () => {};
  /** The recording has changed, other than by the passing of time. */
  onRecorded: () => void = () => {};
  readonly #worker: Worker;
  readonly #modulesOf: (source: string) => readonly CarriedModule[];
  /** The resolvers of the commands that await a reply, oldest first. */
  readonly #waiting: ((answer: LiveAnswer) => void)[] = [];
  /** Open menus and drags. Time does not advance while there is one. */
  readonly #holds = new Set<object>();
  /** The session before each change, and before each undo. */
  readonly #undoStack: Recording[] = [];
  readonly #redoStack: Recording[] = [];
  /** Undos wait for each other, because each starts from the result of the last. */
  #restoring: Promise<unknown> = Promise.resolve();
  /** The user's speed, while a scenario plays at another. */
  #userSpeed: number | undefined;
  /** By side: which part of its state the worker sends with each frame. */
  readonly #looks: Look[] = [];
  #hasPreset = false;
  #isTicking = false;
  /** The latest time passed to `seek`, while a seek is in progress. */
  #seeking: number | undefined;

  constructor(worker: Worker, modulesOf: (source: string) => readonly CarriedModule[]) {
    this.#worker = worker;
    this.#modulesOf = modulesOf;
    worker.addEventListener("message", ({ data }) => this.#waiting.shift()?.(data));
    worker.addEventListener("error", ({ message }) =>
      this.fail(`The background worker stopped. ${message || "Reload the page to continue."}`),
    );
  }

  get recording(): Recording {
    const { actions = [], now, key } = this.frame ?? {};
    return { setups: this.setups, actions, now, challenge: this.challenge, key };
  }

  /** Starts a session from a recording. This can be undone, unless it changes neither the clusters nor the actions. */
  open(recording: Recording): Promise<LiveAnswer> {
    return this.send(this.#openCommand(recording));
  }

  #openCommand(recording: Recording): Command {
    return { do: "open", recording, modules: this.#modulesOf(JSON.stringify(recording)) };
  }

  /** Plays from just before the scenario's first step, and pauses where the user takes over. */
  async playScenario(setups: Setup | readonly Setup[]): Promise<LiveAnswer> {
    const answer = await this.open({ setups: [setups].flat(), actions: [] });
    if (answer.frame !== undefined) this.playToTakeover();
    return answer;
  }

  playToTakeover(): void {
    const { now, takeover = now } = this.frame!;
    if (takeover > now) {
      this.#userSpeed ??= this.speed;
      this.speed = SPEEDS.slice(1).find((speed) => (takeover - now) / speed <= LONGEST_PLAY_NS) ?? SPEEDS.at(-1)!;
    }
    this.play(true);
  }

  get canUndo(): boolean {
    return this.#undoStack.length + this.recording.actions.length > 0;
  }

  get canRedo(): boolean {
    return this.#redoStack.length > 0;
  }

  /** With an empty undo stack, as after opening a link, it removes the recording's last action. */
  undo(): Promise<unknown> {
    return this.#restore(() => this.#undoStack.pop() ?? withoutLastAction(this.recording), this.#redoStack);
  }

  redo(): Promise<unknown> {
    return this.#restore(() => this.#redoStack.pop(), this.#undoStack);
  }

  /** Reopens the next recording, and pushes the current one on `stack`: the redo stack for an undo, and vice versa. */
  #restore(nextRecording: () => Recording | undefined, stack: Recording[]): Promise<unknown> {
    this.#restoring = this.#restoring.then(() => {
      const recording = nextRecording();
      return recording && this.send(this.#openCommand(recording), stack);
    });
    return this.#restoring;
  }

  /**
   * Replaces or adds one side, or removes it if `given` is undefined, and repeats the actions. Actions on a side's
   * messages and timers name it by index, so they are dropped or renumbered as needed.
   */
  setSide(side: number, given: Setup | undefined): Promise<LiveAnswer> {
    const { recording } = this;
    // Clusters that are compared play the same scenario.
    const other = this.setups.find((_, at) => at !== side);
    const inheritsPlay = given && other && given.takeover === undefined;
    const setup = inheritsPlay ? { ...playOf(other), ...given } : given;
    const setups = setup === undefined ? this.setups.toSpliced(side, 1) : this.setups.toSpliced(side, 1, setup);

    // Actions on this side's messages and timers are dropped if its protocol or size changes.
    const clusterOf = (candidate: Setup | undefined) => JSON.stringify([candidate?.protocol, candidate?.["nodes"]]);
    const isSameCluster = clusterOf(this.setups[side]) === clusterOf(setup);
    const actions = recording.actions
      .filter((action) => !("side" in action) || action.side !== side || isSameCluster)
      .map((action) => {
        const followsRemovedSide = !setup && "side" in action && action.side > side;
        return followsRemovedSide ? { ...action, side: action.side - 1 } : action;
      });

    // Without actions or a scenario, the session starts afresh instead of at the current time.
    const now = actions.length === 0 && setups[0]?.takeover === undefined ? undefined : recording.now;
    return this.open({ setups, actions, now, challenge: side === 0 ? undefined : this.challenge });
  }

  /** Sends a command and applies its reply. If `stack` is given, the previous recording is pushed on it. */
  async send(command: Command, stack?: Recording[]): Promise<LiveAnswer> {
    this.#worker.postMessage({ type: "live", ...command, looks: this.#looks });
    const answer = await new Promise<LiveAnswer>((resolve) => this.#waiting.push(resolve));
    if (answer.problem !== undefined) this.fail(answer.problem);
    if (answer.frame === undefined) return answer;

    if (stack === undefined) this.#remember(command);
    else stack.push(this.recording);
    if (command.do === "open") {
      this.setups = command.recording.setups;
      this.challenge = command.recording.challenge;
    }

    if (command.do !== "advance") this.problem = undefined;
    this.protocols = answer.protocols ?? this.protocols;
    this.sizes = answer.sizes ?? this.sizes;
    this.summaries = answer.summaries ?? this.summaries;
    this.options = answer.options ?? this.options;
    this.#fitSpeed(answer);

    this.frame = answer.frame;
    this.states = answer.states ?? this.states;
    if (command.do === "open") useLabelsOf(this.states.map(({ story }) => story.header));
    if (command.do !== "advance") this.revision += 1;
    const isPlaybackTick = this.isPlaying && command.do === "advance";
    if (!isPlaybackTick) this.notice = answer.notice;
    // The scenario has reached the takeover, so the user's speed applies again.
    if (this.frame.now >= (this.frame.takeover ?? 0)) {
      this.speed = this.#userSpeed ?? this.speed;
      this.#userSpeed = undefined;
    }

    this.onChange();
    if (!this.isPlaying || command.do !== "advance") this.onRecorded();
    return answer;
  }

  /** Resets the speed when the session gains its first preset, or loses its last. Otherwise the user's choice stays. */
  #fitSpeed({ hasPreset = this.#hasPreset }: LiveAnswer): void {
    if (hasPreset === this.#hasPreset) return;
    this.#hasPreset = hasPreset;
    this.speed = hasPreset ? PRESET_SPEED : USUAL_SPEED;
    this.#userSpeed = undefined;
  }

  /** Saves the recording for undo, if the command is an action or opens a different session. */
  #remember(command: Command): void {
    const isReplaced = command.do === "open" && contentsOf(command.recording) !== contentsOf(this.recording);
    const isUndoable = command.do === "act" || isReplaced;
    if (this.frame === undefined || !isUndoable) return;
    this.#undoStack.push(this.recording);
    this.#redoStack.length = 0;
  }

  /** Selects the part of a side's state that comes with each frame. */
  look(side: number, look: Look): void {
    if (JSON.stringify(look) === JSON.stringify(this.#looks[side])) return;
    this.#looks[side] = look;
    void this.send({ do: "look" }).then(({ states = this.states }) => {
      this.states = states;
      this.onChange();
    });
  }

  /** While the time bar is dragged, only its latest position is sent. */
  async seek(to: number): Promise<void> {
    const isBusy = this.isSeeking;
    this.#seeking = to;
    this.play(false);
    if (isBusy) return;

    let sent: number | undefined;
    while (sent !== this.#seeking) {
      sent = this.#seeking;
      await this.send({ do: "seek", to: sent });
    }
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
    if (isPlaying) {
      this.notice = undefined;
      this.problem = undefined;
    }
    this.onChange();
    if (!isPlaying) this.onRecorded();
    void this.#tick();
  }

  /** Suspends playback on behalf of `holder`, such as an open menu, or releases that hold. */
  hold(holder: object, isHeld: boolean): void {
    if (isHeld) this.#holds.add(holder);
    else this.#holds.delete(holder);
    void this.#tick();
  }

  close(): void {
    this.isPlaying = false;
    this.#worker.terminate();
  }

  /** The playback loop: one `advance` for each animation frame. At most one loop runs at a time. */
  async #tick(): Promise<void> {
    if (this.#isTicking) return;
    this.#isTicking = true;
    const isRunning = (): boolean => this.isPlaying && this.#holds.size === 0;
    let last: number | undefined;
    while (isRunning()) {
      const now = await new Promise(requestAnimationFrame);
      const elapsedMs = Math.min(LONGEST_FRAME_MS, now - (last ?? now));
      last = now;
      if (isRunning()) await this.#advance(elapsedMs * 1e6 * this.speed);
    }
    this.#isTicking = false;
  }

  /** Pauses at the takeover, unless the user has already acted. */
  async #advance(by: number): Promise<void> {
    const { now = 0, takeover = 0, actions = [] } = this.frame ?? {};
    const reachesTakeover = actions.length === 0 && now < takeover && Math.round(now + by) >= takeover;
    await this.send({ do: "advance", by: reachesTakeover ? takeover - now : by });
    if (reachesTakeover) this.play(false);
  }
}

const contentsOf = ({ setups, actions }: Recording): string => JSON.stringify([setups, actions]);

function withoutLastAction(recording: Recording): Recording | undefined {
  const { actions, now = Infinity } = recording;
  const last = actions.at(-1);
  return last && { ...recording, actions: actions.slice(0, -1), now: Math.min(now, last.at - 1) };
}
