/**
 * Runs a user's state machine inside a node of a consensus protocol.
 *
 * A node's state must be flat, so the machine's fields are stored beside the protocol's. A field's name there is its
 * slot, which has a prefix if the protocol already uses the name:
 *
 *     the machine sees    { total, log }
 *     the node stores     { currentTerm, log, …, total, "machine.log" }
 *
 * `dataOf` gathers the machine's fields before an operation, and `#store` writes them back after a command.
 */
import { copyState, type Ctx, type Reply } from "../../sim/protocol.ts";
import type { Command } from "./command.ts";
import { done, type ApplyCtx, type Operations, type Query, type StateMachine } from "./state-machine.ts";

type Fields = { [field: string]: unknown };
type HostCtx = Pick<Ctx, "options" | "emit">;

/** Where, and in which role, a node applies a command. */
export type Position = Pick<ApplyCtx<unknown>, "index" | "isLeader" | "isProposer">;

/** The machine as rules of a protocol, so that its mutants can replace them. */
export interface MachineRules {
  /** Whether an operation only reads the state machine. Called for a client's request. */
  isQuery(this: void, operation: Query): boolean;
  /** Changes the state machine, and returns the reply. Called on every node, once for each command. */
  execute(this: void, state: object, command: Command, position: Position, ctx?: HostCtx): Reply;
  /**
   * The reply to a read from this node's state machine, which has applied `index` commands. It checks nothing, and is
   * called once the read is safe to serve.
   */
  query(this: void, state: object, query: Query, index: number, ctx?: HostCtx): Reply;
}

/** Runs a state machine on the fields that it has in a node's state. */
export class MachineHost<State extends object> {
  readonly #boot: () => State;
  readonly #protocolFields: ReadonlySet<string>;
  readonly #machine: StateMachine;
  /** The same on every node, and known from the first boot on. */
  readonly #slots: { readonly field: string; readonly slot: string }[] = [];

  constructor(machine: StateMachine, boot: () => State) {
    this.#boot = boot;
    this.#protocolFields = new Set(Object.keys(boot()));
    this.#machine = machine;
  }

  /** A node's initial state, with the protocol's fields and the machine's. */
  boot(options: unknown): State {
    const data: unknown = this.#machine.boot({ options });
    const isRecord = typeof data === "object" && data !== null && Object.getPrototypeOf(data) === Object.prototype;
    if (!isRecord) {
      throw new TypeError("the state machine's boot() must return a record of fields, such as { total: 0 }");
    }
    for (const field in data) this.#addSlot(field);
    const state = this.#boot();

    // A copy of a Map or a Set would be an empty record. The original stays, so that the runtime refuses it.
    const collections = Object.entries(data).filter(([, value]) => value instanceof Map || value instanceof Set);
    this.#store(state, { ...copyState(data), ...Object.fromEntries(collections) });
    return state;
  }

  /** The machine's fields, under their own names. Records and arrays are shared with the node's state. */
  dataOf(state: object): Fields {
    if (this.#slots.length === 0) this.#learnSlotsFrom(state);
    const data: Fields = {};
    for (const { field, slot } of this.#slots) data[field] = (state as Fields)[slot];
    return data;
  }

  /** The real host's driver inspects states that other processes booted, so `boot` may never have run here. */
  #learnSlotsFrom(state: object): void {
    for (const slot in state) {
      if (!this.#protocolFields.has(slot)) this.#addSlot(slot.replace(/^machine\./, ""));
    }
  }
  #addSlot(field: string): void {
    const slot = this.#protocolFields.has(field) ? `machine.${field}` : field;
    if (!this.#slots.some((known) => known.field === field)) this.#slots.push({ field, slot });
  }

  #store(state: object, data: Fields): void {
    let position = 0;
    for (const field in data) {
      // The fields are in the order of the slots, unless a command has added or deleted one.
      const expected = this.#slots[position];
      const slot = expected?.field === field ? expected.slot : this.#slotOf(field);
      (state as Fields)[slot] = data[field];
      position += 1;
    }
  }

  #slotOf(field: string): string {
    const found = this.#slots.find((known) => known.field === field);
    if (found !== undefined) return found.slot;
    const fix = "Create it in boot(), or keep varying keys in a field that is a record or a SortedMap.";
    throw new TypeError(`the state machine set the field '${field}', which boot() does not return. ${fix}`);
  }

  /** Whether the operation only reads. If its name is in both `apply` and `queries`, `readOnly` decides. */
  readonly isQuery = (query: Query): boolean => {
    const { apply, queries, readOnly } = this.#machine;
    if (queries?.[query.f] === undefined) return false;
    if (apply[query.f] === undefined) return true;
    return readOnly?.(query) === true;
  };

  readonly isCommand = (query: Query): boolean => this.#machine.apply[query.f] !== undefined && !this.isQuery(query);

  /** The rules that run operations, with a mutant's operations in place of the machine's. */
  operationRules(replaced: Partial<Operations<any, any>> = {}): MachineRules {
    const apply = { ...this.#machine?.apply, ...replaced.apply };
    const queries = { ...this.#machine?.queries, ...replaced.queries };

    const query: MachineRules["query"] = (state, request, index, ctx) => {
      const queryCtx = { index, options: ctx?.options };
      const reply = queries[request.f]!(this.dataOf(state), request, queryCtx);
      return checkedReply(reply, "queries", request);
    };
    const execute: MachineRules["execute"] = (state, command, position, ctx) => {
      if (this.isQuery(command)) return query(state, command, position.index, ctx);
      const data = this.dataOf(state);
      const reply = apply[command.f]!(data, command, new CommandCtx(position, ctx));
      this.#store(state, data);
      return checkedReply(reply ?? done, "apply", command);
    };

    return { isQuery: this.isQuery, execute, query };
  }

  /** A copy of the machine's fields, under their names in the node's state. */
  capture(state: State): Readonly<Fields> {
    const entries = this.#slots.map(({ slot }) => [slot, (state as Fields)[slot]]);
    return copyState(Object.fromEntries(entries));
  }
}

/**
 * Throws unless the machine returned a reply. Only the leader sends it, so without this check the error would come from
 * there and name `ctx.reply`, which the machine never calls.
 */
function checkedReply(reply: Reply | undefined, table: "apply" | "queries", { f }: Query): Reply {
  if (reply?.type === "ok" || reply?.type === "fail") return reply;
  throw invalidReply(reply, `${table}.${f}`);
}

function invalidReply(reply: unknown, handler: string): TypeError {
  const isPromise = typeof reply === "object" && reply !== null && "then" in reply;
  const returned = isPromise ? "a promise" : JSON.stringify(reply);
  return new TypeError(`${handler} returned ${returned}; return { type: "ok", value } or { type: "fail", error }`);
}

/** The `ctx` that a machine's command receives. */
class CommandCtx implements ApplyCtx<unknown> {
  readonly index: number;
  readonly options: unknown;
  readonly isLeader: boolean;
  readonly isProposer: boolean;
  readonly #ctx: HostCtx | undefined;

  constructor({ index, isLeader, isProposer }: Position, ctx: HostCtx | undefined) {
    this.index = index;
    this.options = ctx?.options;
    this.isLeader = isLeader;
    this.isProposer = isProposer;
    this.#ctx = ctx;
  }

  /** A getter, so that `{ emit }` can be destructured. */
  get emit(): ApplyCtx<unknown>["emit"] {
    return (event, fields) => this.#ctx?.emit(event, fields);
  }
}
