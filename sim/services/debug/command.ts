/**
 * Runs a command or a shell inside an instance, connected to our standard streams. The test and the faults are
 * suspended. Virtual time passes while the command works, but not while it waits for input.
 */
import { formatInstant, formatTime } from "../../explain/index.ts";
import type { Execution, ExecutionResult } from "../../guests/programs/executions.ts";
import { UsageError } from "../../input/usage-error.ts";
import { AbortedError } from "../../platform/aborted-error.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import { Inbox } from "./inbox.ts";
import type { DebugConsole } from "./session.ts";
import type { Target } from "./target.node.ts";

const SIGINT = 2;
const SIGPIPE = 13;
/** The exit code of `timeout`. */
const TIMED_OUT = 124;
const NOT_FOUND = 127;
/** Reading our standard input pauses while this much of it waits for the command. */
const MAX_BACKLOG_BYTES = 1 << 20;
const SHELL = "/bin/sh";

/** Converts a wait status to an exit code as a shell does: 128 plus the signal, if one ended the command. */
function exitCodeOf({ status }: ExecutionResult): number {
  const signal = status & 127;
  return signal === 0 ? status >> 8 : 128 + signal;
}

/** Boots an instance that is down without its program, and prints a note if it was down or paused. */
function prepareInstance(target: Target, terminal: DebugConsole): void {
  const { name, rerun } = target;
  if (target.process !== undefined) {
    if (target.node.isPaused) terminal.say(`note: ${name} is paused. It resumes when the command starts.`);
    return;
  }

  const { whyDown } = target;
  if (target.bootEmpty()) {
    return terminal.say(`note: ${name} is down${whyDown}. Its files are there, but its program is not running.`);
  }
  if (target.isFinishedJob) {
    throw new UsageError(
      `${name} has no files, because this job's result comes from the cache`,
      "Look at its servers.",
    );
  }
  throw new UsageError(
    `${name} has not started by ${formatInstant(rerun.world.now)}`,
    "Choose a later moment with --at.",
  );
}

export class CommandSession {
  /** Input, its end, and interrupts, queued as actions that `#serve` applies inside the instance. */
  readonly #inbox = new Inbox<(execution: Execution) => void>();
  readonly #words: readonly string[];
  readonly #timeoutNs: number;
  readonly #terminal: DebugConsole;
  readonly #isInteractive: boolean;
  #execution: Execution | undefined;
  /** The input that is still in `#inbox`. The execution's `backlogBytes` have left it, but were not taken yet. */
  #unsentBytes = 0;
  #result: ExecutionResult | undefined;

  /** Input is read from now on, so that what a pipe already has is there when the command starts. */
  constructor(words: readonly string[], timeoutNs: number, terminal: DebugConsole) {
    this.#words = words;
    this.#timeoutNs = timeoutNs;
    this.#terminal = terminal;
    this.#isInteractive = words.length === 0 && process.stdin.isTTY === true;
    process.stdin.on("data", this.#onInput).on("end", this.#onInputEnd).on("error", this.#onInputEnd);
  }

  close(): void {
    process.stdin.off("data", this.#onInput).off("end", this.#onInputEnd).off("error", this.#onInputEnd).pause();
  }

  /** Returns the command's exit code. */
  async run(target: Target): Promise<number> {
    target.rerun.holdTestAndFaults();
    prepareInstance(target, this.#terminal);
    const execution = this.#start(target);
    target.resume();

    const interrupt = (): void => this.#inbox.add(() => execution.signal(SIGINT, "session"));
    const release = this.#isInteractive ? this.#terminal.onInterrupt(interrupt) : undefined;
    try {
      while (!(await this.#serve(target, execution))) {
        const limit = `${formatTime(this.#timeoutNs)} of virtual time. Raise the limit with --timeout`;
        this.#terminal.say(`${this.#isInteractive ? "interrupted" : "error: the command was stopped"} after ${limit}`);
        if (!this.#isInteractive) return TIMED_OUT;
        interrupt();
      }
    } finally {
      release?.();
    }

    const result = this.#result as ExecutionResult;
    const isShellMissing =
      this.#words.length === 0 && exitCodeOf(result) === NOT_FOUND && result.output.startsWith(`${SHELL}: not found`);
    if (isShellMissing) this.#terminal.say("This image has no shell. Name one of its programs after `--`.");
    return exitCodeOf(result);
  }

  #start(target: Target): Execution {
    // Without a terminal there is no job control, about which the shell would complain.
    const shell = this.#isInteractive ? [SHELL, "-i", "+m"] : [SHELL];
    target.act((boot) => {
      this.#execution = boot.execute({
        argv: this.#words.length > 0 ? this.#words : shell,
        env: this.#isInteractive ? { PS1: `${target.name}$ `, TERM: "dumb" } : {},
        hasInput: true,
        onOutput: (bytes) => void process.stdout.write(bytes),
        onErrors: (bytes) => void process.stderr.write(bytes),
        onExit: (result) => {
          this.#result = result;
        },
      });
    });
    return this.#execution as Execution;
  }

  /**
   * Forwards input and advances the run until the command exits. Returns false if it times out first.
   * The timeout is in virtual time, and starts again with each input.
   */
  async #serve(target: Target, execution: Execution): Promise<boolean> {
    const { rerun } = target;
    const isOver = (): boolean => this.#result !== undefined || target.process === undefined;
    let untilNs = rerun.world.now + this.#timeoutNs;
    while (!isOver()) {
      if (process.stdout.errored) target.act(() => execution.signal(SIGPIPE, "session"));
      if (this.#unsentBytes + execution.backlogBytes < MAX_BACKLOG_BYTES) process.stdin.resume();

      const action = this.#inbox.take();
      if (action !== undefined) {
        target.act(() => action(execution));
        untilNs = rerun.world.now + this.#timeoutNs;
      } else if (execution.isWaitingForInput) await this.#inbox.wait();
      else if (rerun.world.now >= untilNs) return false;
      else if (!this.#flushBacklog(target, execution)) {
        rerun.step(untilNs, () => isOver() || execution.isWaitingForInput);
      }
      await nextTurn();
    }

    if (this.#result !== undefined) return true;
    const at = formatInstant(rerun.world.now);
    throw new AbortedError(`the program of ${target.name} ended at ${at}, and the command with it`);
  }

  /**
   * Offers pending input to the command again, and returns whether it took any. This must be retried, because a reader
   * that waits in `epoll` does not show as waiting for input.
   */
  #flushBacklog(target: Target, execution: Execution): boolean {
    const before = execution.backlogBytes;
    if (before > 0) target.act(() => execution.retryInput());
    return execution.backlogBytes < before;
  }

  readonly #onInput = (bytes: Buffer): void => {
    this.#unsentBytes += bytes.length;
    if (this.#unsentBytes + (this.#execution?.backlogBytes ?? 0) >= MAX_BACKLOG_BYTES) process.stdin.pause();
    this.#inbox.add((execution) => {
      this.#unsentBytes -= bytes.length;
      execution.write(bytes);
    });
  };

  readonly #onInputEnd = (): void => this.#inbox.add((execution) => execution.endInput());
}
