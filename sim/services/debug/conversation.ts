/**
 * Follows a debugger's connection, to know when virtual time must wait. It reads the Chrome DevTools Protocol of
 * Node.js and the Debug Adapter Protocol of debugpy, whose names do not overlap.
 */
import { MessageReader, type Message } from "./framing.ts";

/** The requests that resume the program. */
const RESUMES = /^(Debugger\.(resume|step\w+|continueToLocation|restartFrame|disable)|continue|next|stepIn|stepOut)$/;
/** The requests that may make it stop later. */
const MAY_STOP = /^(Debugger\.(setBreakpoint(ByUrl|OnFunctionCall)?|pause)|pause)$/;
/** The events that confirm each state. */
const PAUSED = ["Debugger.paused", "stopped"];
const RESUMED = ["Debugger.resumed", "continued"];

export class Conversation {
  /** False for a plain HTTP request, such as /json/list. */
  isDebugger = false;
  isPaused = false;
  readonly #requests = new MessageReader();
  readonly #replies = new MessageReader();
  /** By id, the requests that have no reply yet. An HTTP request has the id `undefined`. */
  readonly #open = new Map<unknown, string>();
  #mayStop = false;
  #isConfiguring = false;

  get isAwaitingReply(): boolean {
    return this.#open.size > 0;
  }

  /** Until the debugger has asked to stop somewhere, the run would only rush to its end. */
  get isReady(): boolean {
    return this.#mayStop && !this.#isConfiguring;
  }

  onRequestBytes(bytes: Buffer): void {
    for (const message of this.#requests.add(bytes)) if (message["type"] !== "response") this.#onRequest(message);
  }

  onReplyBytes(bytes: Buffer): void {
    for (const message of this.#replies.add(bytes)) this.#onReply(message);
  }

  #onRequest({ id, seq, method, command, arguments: given }: Message): void {
    const name = [method, command].find((field) => typeof field === "string") ?? "";
    const { breakpoints } = Object(given) as Message;
    this.#open.set(id ?? seq, name);
    this.isDebugger ||= name !== "";
    this.#mayStop ||= MAY_STOP.test(name) || (Array.isArray(breakpoints) && breakpoints.length > 0);
    if (name === "initialize" || name === "configurationDone") this.#isConfiguring = name === "initialize";
    // The event that confirms it may need time to pass.
    if (RESUMES.test(name)) this.isPaused = false;
  }

  #onReply({ id, request_seq: requestId, method, event }: Message): void {
    // A reply has no name, and an event has one.
    const name = [method, event].find((field) => typeof field === "string");
    if (name === undefined) this.#open.delete(id ?? requestId);
    else if (PAUSED.includes(name) || RESUMED.includes(name)) this.isPaused = PAUSED.includes(name);
    // The reply to `attach` comes only after the debugger has sent its breakpoints.
    else if (name === "initialized") {
      for (const [key, request] of this.#open) if (request === "attach") this.#open.delete(key);
    }
  }
}
