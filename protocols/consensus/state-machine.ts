/** The interface between a consensus protocol and the state machine that it replicates. */
import type { AnyProtocol, Invariant, Mutant, OptionShapes, Reply, Request, Swarm, Value } from "../../sim/protocol.ts";
import type { Command } from "./command.ts";

export type Query = Pick<Request, "f" | "key" | "value">;

/** Two operations conflict if they use the same key and one of them writes it. */
export interface Access {
  readonly key: string;
  readonly isWrite: boolean;
}

export interface QueryCtx<Options> {
  /** The position of the last applied command, which in `apply` is this one. EPaxos counts by key. */
  readonly index: number;
  readonly options: Options;
}

export interface ApplyCtx<Options> extends QueryCtx<Options> {
  /** Differs between replicas, so the state and the reply must not depend on it. */
  readonly isLeader: boolean;
  /** True only on the leader that appended the entry, in that term. Use it to emit an event at most once. */
  readonly isProposer: boolean;
  /** Emits an event on this replica. Every replica applies each command, and applies it again after a restart. */
  emit(event: string, fields?: { readonly [key: string]: Value }): void;
}

export interface Operations<Data, Options> {
  /** Commands by name. Each changes the state deterministically. Returning nothing means `{ type: "ok" }`. */
  readonly apply: { readonly [f: string]: (state: Data, command: Command, ctx: ApplyCtx<Options>) => Reply | void };
  /** Read-only operations by name. They are linearizable. */
  readonly queries?: { readonly [f: string]: (state: Data, query: Query, ctx: QueryCtx<Options>) => Reply };
}

export type MachineMutant<Data, Options> = Partial<Operations<Data, Options>> &
  Pick<Mutant, "summary" | "needs" | "asks" | "requires">;

type Declarations = Pick<
  AnyProtocol,
  | "summary"
  | "resembles"
  | "aliases"
  | "model"
  | "transactions"
  | "takes"
  | "promises"
  | "refusals"
  | "events"
  | "metrics"
  | "copes"
>;

/** A deterministic state machine. Its state follows the rules for a protocol's state, and `boot` creates every field. */
export interface StateMachine<Data extends object = any, Options = any>
  extends Operations<Data, Options>, Declarations {
  readonly name?: string;
  boot(ctx: { readonly options: Options }): Data;
  /** For an operation that is in both `apply` and `queries`: whether this request only reads. */
  readOnly?(query: Query): boolean;
  /** For EPaxos: the keys that an operation uses. Without it, every command conflicts with every operation. */
  accesses?(operation: Query): readonly Access[];
  /** Options in addition to the protocol's. */
  readonly options?: OptionShapes<Options>;
  /** Fields for the replay and for invariants, in addition to the protocol's. */
  inspect?(state: Data): { readonly [field: string]: unknown };
  /** What `converged` compares. The default is the whole state. */
  replicated?: (state: Data) => ReturnType<NonNullable<AnyProtocol["replicated"]>>;
  /** How hunts vary the machine's options and workload, in addition to the protocol's. */
  readonly swarm?: Pick<Swarm, "nodes" | "options" | "workload" | "without" | "actions"> & {
    /** `true` uses the consensus protocol's own declaration. */
    readonly tolerates?: true | Swarm["tolerates"];
  };
  readonly invariants?: readonly Invariant[];
  readonly mutants?: { readonly [name: string]: MachineMutant<Data, Options> };
}

export const done: Reply = Object.freeze({ type: "ok" });

/** The protocol that runs a machine: its names in messages, and the names that the machine cannot use. */
export interface Owner {
  readonly title: string;
  readonly factory: string;
  readonly options: readonly string[];
  readonly mutants: readonly string[];
}

/** Throws a TypeError that names the first problem with a machine's definition. */
export function checkMachine(machine: StateMachine, owner: Owner): void {
  const fail = (problem: string): never => {
    throw new TypeError(`${owner.factory}: ${problem}`);
  };
  if (typeof machine?.boot !== "function") fail("boot must be a function that returns the initial state");
  for (const name of ["apply", "queries"] as const) {
    const table: unknown = machine[name] ?? (name === "queries" ? {} : undefined);
    if (typeof table !== "object" || table === null) {
      fail(`${name} must have one function for each operation, such as { add(state, { key, value }) { … } }`);
    }
    for (const [f, handler] of Object.entries(table as object)) {
      if (typeof handler !== "function") fail(`${name}.${f} must be a function`);
    }
  }
  const both = Object.keys(machine.queries ?? {}).find((f) => Object.hasOwn(machine.apply, f));
  if (both !== undefined && machine.readOnly === undefined) {
    fail(`'${both}' is in both apply and queries; add readOnly(request) to choose between them`);
  }
  for (const table of ["options", "mutants"] as const) {
    const taken = Object.keys(machine[table] ?? {}).find((name) => owner[table].includes(name));
    if (taken !== undefined) fail(`'${taken}' is one of ${owner.title}'s ${table}; choose another name`);
  }
}
