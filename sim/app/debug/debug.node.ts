/**
 * The job `debug` for a protocol: repeats its run in this process, and pauses a debugger in the user's code.
 *
 * 1. The run goes at full speed until a handler is *due*: it handles the chosen moment, or a later one.
 * 2. The caller attaches a debugger, and the module's functions get breakpoints.
 * 3. The first of them that a due handler reaches pauses. A bundled handler, such as a part's, may reach none.
 * 4. The breakpoints are removed, and the run continues to its end, so that the user's own breakpoints work.
 */
import { contextPosition } from "../../diagnose/calls/recorder.ts";
import { wrapHandlers, type Around } from "../../diagnose/calls/wrap.ts";
import { withMachine } from "../../platform/guard.ts";
import type { Ctx } from "../../protocol.ts";
import { probe } from "../../run/probe.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { Moment } from "../../trace/moment.ts";
import type { World } from "../../world/world.ts";
import type { Bundle } from "../load/module.node.ts";
import { breakInModule } from "./breakpoints.node.ts";

export interface DebuggedCall {
  readonly node: string;
  /** Such as `onMessage.Accept`. */
  readonly handler: string;
  readonly event: number;
  readonly timeNs: number;
}

export interface HandlerDebugging {
  readonly moment: Moment;
  /** Only this node's handlers are due. By default, that is the node of the chosen event, or else any node. */
  readonly node: string | undefined;
  /** Blocks until a debugger is attached. False ends the run without a pause. */
  attach(): boolean;
  onPause(call: DebuggedCall): void;
}

/** Returns whether it paused, and where the run ended. */
export function debugHandler(scenario: Scenario, bundle: Bundle, debugging: HandlerDebugging) {
  const pauser = new Pauser(scenario, bundle, debugging);
  const protocol = wrapHandlers(scenario.protocol, pauser.around);
  try {
    // An observer may call handlers in a copy of the world, so there are none.
    return probe({ ...scenario, protocol }, [], { purpose: "control", sinks: [pauser] }, (run) => {
      pauser.world = run.world;
      while (!pauser.isAbandoned && run.advance(1));
      return { hasPaused: pauser.hasPaused, events: run.events, endNs: run.virtualTimeNs };
    });
  } finally {
    pauser.removeBreakpoints?.();
  }
}

class Pauser implements TraceSink {
  /** Undefined during the first boots, which happen while the world is being constructed. */
  world: World | undefined;
  hasPaused = false;
  isAbandoned = false;
  removeBreakpoints: (() => void) | undefined;
  readonly #nodes: readonly string[];
  readonly #bundle: Bundle;
  readonly #debugging: HandlerDebugging;
  #node: string | undefined;
  #lastEvent = 0;
  /** Set while a due handler runs. Outside it, the module's invariants and `inspect` must not pause. */
  #dueCall: DebuggedCall | undefined;

  constructor({ world }: Scenario, bundle: Bundle, debugging: HandlerDebugging) {
    this.#nodes = world.nodes;
    this.#bundle = bundle;
    this.#debugging = debugging;
    this.#node = debugging.node;
  }

  event({ id, node }: TraceEvent): void {
    const { moment } = this.#debugging;
    this.#lastEvent = id;
    // If the event's node is busy, another node's later event is handled first.
    if ("event" in moment && id === moment.event) this.#node ??= this.#nodes[node];
  }

  readonly around: Around = (handler, args, callHandler, id) => {
    const { self: node } = args[contextPosition(id, args.length)] as Ctx;
    const call = {
      node,
      handler,
      event: this.world?.supervisor.cause ?? this.#lastEvent,
      timeNs: this.world?.now ?? 0,
    };
    if (this.hasPaused || this.isAbandoned || !this.#isDue(call)) return callHandler();

    this.removeBreakpoints ??= withMachine(() => this.#attach());
    this.#dueCall = call;
    try {
      return callHandler();
    } finally {
      this.#dueCall = undefined;
      if (this.hasPaused) this.removeBreakpoints?.();
    }
  };

  #isDue({ node, event, timeNs }: DebuggedCall): boolean {
    const { moment } = this.#debugging;
    const isReached = "event" in moment ? event >= moment.event : timeNs >= moment.timeNs;
    return isReached && node === (this.#node ?? node);
  }

  /** An error thrown here would count as the handler's, and crash its node. */
  #attach(): (() => void) | undefined {
    this.isAbandoned = !this.#debugging.attach();
    return this.isAbandoned ? undefined : breakInModule(this.#bundle, () => this.#shouldPause());
  }

  #shouldPause(): boolean {
    const call = this.#dueCall;
    if (call === undefined || this.hasPaused) return false;

    this.hasPaused = true;
    withMachine(() => this.#debugging.onPause(call));
    return true;
  }
}
