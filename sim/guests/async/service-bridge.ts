/** The part of a context's boundary that services, their test and `splitbrain/assert` use. */
import type { Value } from "../../protocol.ts";
import type { Oversights, TestStage, UserError } from "../../runtime/process.ts";
import type { Published } from "../../scenario/services/ports.ts";

export type { Oversights };

export interface ServiceBoot {
  /** The entry file's path on the simulated disk, followed by the arguments. */
  readonly argv: readonly string[];
  readonly env: { readonly [name: string]: string };
  readonly isTest: boolean;
  /** Only for the test. */
  readonly published?: Published | undefined;
  /** The scenario's `date`, in milliseconds since 1970. */
  readonly epochMs?: number | undefined;
}

export interface TestError extends UserError {
  /** `bug` is an error in the test's own code that no fault can cause. */
  readonly kind: "assertion" | "bug" | "other";
}

/** `operation` is one of the test's `operations`, and `request` sends a template's request. */
export type TestFunction = TestStage | "operation" | "request" | "leader" | "action";

export interface StoreReply {
  /** An HTTP status or an exit code. A line over TCP has none. */
  readonly status?: number;
  /** For a command, both its standard output and its standard error. */
  readonly text: string;
  /** Set for a command. */
  readonly stdout?: string;
  readonly location?: string | undefined;
}

export interface TestOutcome {
  readonly error?: TestError;
  /** What an operation or `leader` returned. */
  readonly result?: Value;
  /** The reason that an operation gave to `fail`. */
  readonly refusal?: string;
  /** The store's reply to a `request`. */
  readonly reply?: StoreReply;
  /** The error is that a read's reply had no value where its template says. */
  readonly isUnreadable?: boolean;
  /** Set if the call returned, although it got only HTTP errors and asserted nothing. */
  readonly ignoredStatus?: number | undefined;
  readonly hasReturnedFalse?: boolean | undefined;
}

export type ServiceReport =
  /** With the `typeof` of each export. */
  | {
      readonly type: "loaded";
      readonly exports: { readonly [name: string]: string };
      readonly operations?: readonly string[];
      readonly actions?: readonly string[];
      readonly model?: string;
    }
  /** A call of the test has ended. Call 0 is the loading of its module. */
  | ({ readonly type: "settled"; readonly call: number } & TestOutcome)
  | { readonly type: "uncaught"; readonly error: TestError }
  /** `always` was false. */
  | { readonly type: "violated"; readonly error: UserError };

export interface ServiceBridge {
  /** The nodes that a service's name resolves to, separated by spaces; empty if there is no such service. */
  resolveService(name: string): string;
  /** Takes a `ServiceReport` as JSON. */
  report(json: string): void;
  /** Emits the fault point's event, and says whether a fault ends the process right there. */
  faultPoint(name: string): boolean;
  /** In a boot that `isTraced`: an async function continues. `origin` is a `CodeOrigin` as JSON. */
  resumed(origin: string, waitedNs: number): void;
  /** The same when the user's code starts something asynchronous. */
  reached(origin: string): void;
}

/** A promise that is still pending. */
export interface Unsettled {
  /** `file:line` */
  readonly place: string;
  readonly ageNs: number;
}

export interface ServiceEntries {
  /** Delivers SIGTERM. */
  terminate(): void;
  isListening(): boolean;
  /** Calls a function of the test. `machine` is where its connections start. */
  call(call: number, stage: TestFunction, machine: string, argumentJson: string): void;
  /** The machine of the test's call that is running; undefined outside one. */
  machine(): string | undefined;
  /** The number of that call. */
  runningCall(): number | undefined;
  /** How often `always` has been evaluated. */
  evaluations(): number;
  /** How often each named `always` and `sometimes` held and failed, as JSON. */
  named(): string;
  /** How many assertions the test has evaluated, including `always`. */
  assertions(): number;
  /** The failed assertions that the test caught: a list of `TestError`, as JSON. */
  caught(): string;
  /** `Oversights`, as JSON. */
  oversights(): string;
  /** A list of `Unsettled`, as JSON. */
  unsettled(): string;
  /** The `CodeOrigin` of a TCP connection's data, or else of what is running, as JSON. Only for a boot that `isTraced`. */
  origin(connection?: number): string;
}
