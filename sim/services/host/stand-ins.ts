/** What an instance runs while its own program must not. */
import { crashFor, type Crash, type GuestCtx } from "../../guests/common/guest.ts";
import type { AnyMessage } from "../../protocol.ts";
import type { Packet } from "../../runtime/process.ts";
import { refuseSegment } from "../../guests/common/sockets.ts";
import type { ServiceProcess } from "../../guests/contract/kind.ts";

/** A machine that waits for the services in its `after`. */
export class Waiting implements ServiceProcess {
  crash: Crash | undefined;
  readonly isListening = false;
  readonly mayListen = true;
  protected readonly ctx: GuestCtx;

  constructor(ctx: GuestCtx) {
    this.ctx = ctx;
  }

  boot(): void {}

  onMessage(message: AnyMessage, from: string): void {
    const reset = refuseSegment(message);
    if (reset !== undefined) this.ctx.send(from, reset);
  }

  onTimer(): void {}

  onSynced(): void {}

  terminate(): void {
    this.crash = crashFor({ type: "signal", signal: "SIGTERM" });
  }

  close(): readonly Packet[] {
    return [];
  }
}

/** A job that has already run. It repeats its output, and exits. */
export class FinishedJob extends Waiting {
  readonly #output: readonly string[];

  constructor(ctx: GuestCtx, output: readonly string[]) {
    super(ctx);
    this.#output = output;
  }

  override boot(): void {
    for (const line of this.#output) this.ctx.log("info", line);
    this.crash = crashFor({ type: "exit", code: 0 });
  }
}
