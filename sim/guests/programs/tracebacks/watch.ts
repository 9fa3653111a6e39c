/** Reports the errors inside one boot of a program: what it logs, and its processes that a signal kills. */
import { ms } from "../../../protocol.ts";
import type { Orchestrator } from "../../../runtime/process.ts";
import { PROCESS_ERROR, PROCESS_KILLED, type ProgramErrorFacts } from "../../../runtime/program-error.ts";
import type { Crash, GuestCtx } from "../../common/guest.ts";
import { isOfSurroundings } from "./format.ts";
import { TracebackReader, type Logged } from "./reader.ts";

/** A runtime prints a traceback in many writes, and the seed may delay its thread between two of them. */
const QUIET_NS = ms(20);
/** An error explains the end of a process within this time, and with at most so many lines after it. */
const RECENT = { ns: ms(2_000), lines: 12 };
const FATAL_SIGNALS = new Set(["SIGSEGV", "SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGTRAP"]);
/** Pipelines, timeouts and shutdowns send these all the time. Erlang ends its resolver's workers with SIGUSR1. */
const ROUTINE_SIGNALS = new Set(["SIGPIPE", "SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"]);
/** After these, a runtime kills its own process. */
const ABORTING = new Set(["assertion", "panic", "sanitizer"]);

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
  #last: Logged | undefined;
  /** A traceback explains only one signal. */
  #aborted: Logged | undefined;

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

  /** All of a message, as the simulated Node.js logs it. */
  onText(text: string): void {
    for (const line of text.split("\n")) this.onLine(line);
    this.collect(true);
  }

  /** The simulated Node.js has ended. Its exit shows the error, but no fault excuses a failed assertion or an abort. */
  onCrash({ ending, message, stack }: Crash): void {
    const sinceNs = this.#orchestrator.now;
    for (const line of `${message}\n${stack}`.split("\n")) this.#reader.add(line, sinceNs);
    for (const error of this.#reader.take(true)) if (error.kind === "assertion") this.#note(error);
    if (ending.type === "signal" && FATAL_SIGNALS.has(ending.signal))
      this.#note({ kind: "signal", message: `the process was killed by ${ending.signal}`, stack, sinceNs });
  }

  /** Reports the tracebacks that are complete. */
  collect(isQuiet = this.deadlineNs <= this.#ctx.machine.steadyNow): void {
    if (!this.#reader.isPending || !(isQuiet || this.#hasNewLines)) return;
    this.#hasNewLines = false;
    for (const error of this.#reader.take(isQuiet)) this.#report((this.#last = error));
    if (!this.#reader.isPending) this.deadlineNs = Infinity;
  }

  /** `name` is the process's, as `ps` shows it. */
  onKilled(name: string, signal: string): void {
    const isFatal = FATAL_SIGNALS.has(signal);
    if (isFatal) this.collect(true);
    this.#ctx.emit(PROCESS_KILLED, { process: name, signal });
    const isExplained = isFatal && this.#last !== this.#aborted && ABORTING.has(this.#recent?.kind ?? "");
    if (isFatal) this.#aborted = this.#last;
    if (isExplained || ROUTINE_SIGNALS.has(signal)) return;
    // PostgreSQL, for one, aborts on purpose when it cannot write its log.
    const excuse = this.#reader.linesSince
      .slice(-3)
      .find((line) => /\b(panic|fatal)\b/i.test(line) && isOfSurroundings(line));
    const isExcused = signal === "SIGABRT" && excuse !== undefined;
    const message = `the process \`${name}\` was killed by ${signal}${isExcused ? ` after “${excuse.trim()}”` : ""}`;
    this.#note({
      kind: isFatal && !isExcused ? "signal" : "killed",
      message,
      stack: "",
      sinceNs: this.#orchestrator.now,
    });
  }

  /** The first process has ended. Returns the traceback that probably says why, and the lines that followed it. */
  onExit(): LastError | undefined {
    this.collect(true);
    const error = this.#recent;
    return error && { ...error, linesSince: this.#reader.linesSince };
  }

  /** A fault or the end of the run has ended the program, which can no longer emit events. */
  close(): void {
    for (const error of this.#reader.take(true)) this.#note(error);
  }

  get #recent(): Logged | undefined {
    const isRecent = this.#orchestrator.now - (this.#last?.sinceNs ?? -Infinity) <= RECENT.ns;
    const isLast = this.#last?.kind === "sanitizer" || this.#reader.linesSince.length <= RECENT.lines;
    return isRecent && isLast ? this.#last : undefined;
  }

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
