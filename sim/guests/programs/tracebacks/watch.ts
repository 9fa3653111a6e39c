/**
 * Reports the errors inside one boot of a program: the tracebacks that it prints, and its processes that a signal
 * kills.
 *
 * One failure is reported once. A failed assertion, for example, prints a message and then raises SIGABRT, so a fatal
 * signal right after such a message is not reported again.
 */
import { ms } from "../../../protocol.ts";
import type { Orchestrator } from "../../../runtime/process.ts";
import { PROCESS_ERROR, PROCESS_KILLED, type ProgramErrorFacts } from "../../../runtime/program-error.ts";
import type { Crash, GuestCtx } from "../../common/guest.ts";
import { isOfSurroundings } from "./format.ts";
import { TracebackReader, type Logged } from "./reader.ts";

/**
 * A traceback counts as complete after this much silence. A runtime prints it in many writes, and the simulated
 * scheduler may delay its thread between two of them.
 */
const QUIET_NS = ms(20);
/** An error explains the end of a process within this time, and with at most so many lines after it. */
const RECENT = { ns: ms(2_000), lines: 12 };
const FATAL_SIGNALS = new Set(["SIGSEGV", "SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGTRAP"]);
/** Pipelines, timeouts and shutdowns send these all the time. Erlang ends its resolver's workers with SIGUSR1. */
const ROUTINE_SIGNALS = new Set(["SIGPIPE", "SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"]);
/** After these, a runtime kills its own process. */
const ABORTING_KINDS = new Set(["assertion", "panic", "sanitizer"]);

export interface LastError extends ProgramErrorFacts {
  readonly linesSince: readonly string[];
}

export class ErrorWatch {
  /** When `collect` must be called, on the steady clock. */
  deadlineNs = Infinity;
  readonly #ctx: GuestCtx;
  readonly #node: string;
  readonly #orchestrator: Orchestrator;
  readonly #reader = new TracebackReader();
  readonly #isPortable: boolean;
  #hasNewLines = false;
  #lastError: Logged | undefined;
  /** The last error at the time of the previous fatal signal. A traceback explains only one signal. */
  #errorAtLastSignal: Logged | undefined;

  /** `isPortable`: its digest must not depend on how a JavaScript engine words an error. */
  constructor(ctx: GuestCtx, isPortable = false) {
    this.#isPortable = isPortable;
    this.#ctx = ctx;
    this.#node = ctx.self;
    this.#orchestrator = ctx.machine.orchestrator as Orchestrator;
  }

  onLine(line: string): void {
    this.#reader.add(line, this.#orchestrator.now);
    this.#hasNewLines = true;
    if (this.#reader.isPending) this.deadlineNs = this.#ctx.machine.steadyNow + QUIET_NS;
  }

  /** Takes a complete message, as the simulated Node.js logs it, so no more lines need to be awaited. */
  onText(text: string): void {
    for (const line of text.split("\n")) this.onLine(line);
    this.collect(true);
  }

  /**
   * The simulated Node.js has ended. The report of its exit already shows the error. One that can be a defect
   * is noted as well, as if it had been logged.
   */
  onCrash({ ending, message, stack }: Crash): void {
    const sinceNs = this.#orchestrator.now;
    for (const line of `${message}\n${stack}`.split("\n")) this.#reader.add(line, sinceNs);
    for (const error of this.#reader.take(true)) if (error.kind !== "exception") this.#note(error);
    if (ending.type === "signal" && FATAL_SIGNALS.has(ending.signal)) {
      this.#note({ kind: "signal", message: `the process was killed by ${ending.signal}`, stack, sinceNs });
    }
  }

  /** Reports the tracebacks that are complete. With `isQuiet`, no more lines are expected, so the last one is too. */
  collect(isQuiet = this.deadlineNs <= this.#ctx.machine.steadyNow): void {
    if (!this.#reader.isPending) return;
    if (!isQuiet && !this.#hasNewLines) return;

    this.#hasNewLines = false;
    for (const error of this.#reader.take(isQuiet)) {
      this.#lastError = error;
      this.#report(error);
    }
    if (!this.#reader.isPending) this.deadlineNs = Infinity;
  }

  /** `name` is the process's, as `ps` shows it. */
  onKilled(name: string, signal: string): void {
    const isFatal = FATAL_SIGNALS.has(signal);
    if (isFatal) this.collect(true);
    this.#ctx.emit(PROCESS_KILLED, { process: name, signal });

    const isExplained =
      isFatal && this.#lastError !== this.#errorAtLastSignal && ABORTING_KINDS.has(this.#recentError?.kind ?? "");
    if (isFatal) this.#errorAtLastSignal = this.#lastError;
    if (isExplained || ROUTINE_SIGNALS.has(signal)) return;

    // An abort right after a fatal line about the environment (`isOfSurroundings`) is deliberate. PostgreSQL, for one,
    // aborts when it cannot write its log. It gets the kind "killed", because a "signal" is always a defect.
    const ioFailureLine = this.#reader.linesSince
      .slice(-3)
      .find((line) => /\b(panic|fatal)\b/i.test(line) && isOfSurroundings(line));
    const isAbortOnIoFailure = signal === "SIGABRT" && ioFailureLine !== undefined;
    const reason = isAbortOnIoFailure ? ` after “${ioFailureLine.trim()}”` : "";
    const message = `the process \`${name}\` was killed by ${signal}${reason}`;
    this.#note({
      kind: isFatal && !isAbortOnIoFailure ? "signal" : "killed",
      message,
      stack: "",
      sinceNs: this.#orchestrator.now,
    });
  }

  /** The first process has ended. Returns the traceback that probably says why, and the lines that followed it. */
  onExit(): LastError | undefined {
    this.collect(true);
    const error = this.#recentError;
    return error && { ...error, linesSince: this.#reader.linesSince };
  }

  /** A fault or the end of the run has ended the program, which can no longer emit events. */
  close(): void {
    for (const error of this.#reader.take(true)) this.#note(error);
  }

  /** The last error, unless too much time has passed or too many lines have followed for it to explain anything now. */
  get #recentError(): Logged | undefined {
    const error = this.#lastError;
    const isRecent = this.#orchestrator.now - (error?.sinceNs ?? -Infinity) <= RECENT.ns;
    const isNearEnd = error?.kind === "sanitizer" || this.#reader.linesSince.length <= RECENT.lines;
    return isRecent && isNearEnd ? error : undefined;
  }

  /** Emits the error as an event, and also notes it for the report. */
  #report(error: Logged): void {
    const { kind, message, place } = error;
    this.#ctx.emit(
      PROCESS_ERROR,
      this.#isPortable ? { kind } : { kind, message, ...(place !== undefined && { place }) },
    );
    this.#note(error);
  }

  #note(error: Logged): void {
    this.#orchestrator.note({ type: "error", node: this.#node, ...error });
  }
}
