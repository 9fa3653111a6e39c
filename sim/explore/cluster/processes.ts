/** Numbers the distinct states of nodes and client programs, and memoises each step by state and input. */
import type { AnyProtocol } from "../../protocol.ts";
import { optionsOfPart } from "../../protocol/parts/instances.ts";
import { fieldsOf } from "../../protocol/parts.ts";
import { withParts, type State } from "../../runtime/snapshot.ts";
import { declared, ExploreError } from "../refusal.ts";
import type { Setup } from "../setup.ts";
import type { Interner } from "../values/interner.ts";
import type { Constants } from "../values/identity.ts";
import type { Audit } from "./audit.ts";
import { Enumerator, MAX_COMBINATIONS } from "./choices.ts";
import { EMPTY_DISK } from "../../walk/disk.ts";
import type { Fingerprints } from "./fingerprints.ts";
import type { Message, Messages } from "./messages.ts";
import type { Monitor, Observed } from "./monitor.ts";
import { describeStep, Probe, type Step, type Trial } from "./probe.ts";
import { StepHost, type ClientEvent, type Effects, type LocalInput, type ProcessState } from "./step-host.ts";
import type { Start } from "./variants.ts";

const MAX_OUTCOMES = 128;

const UNBOOTED: ProcessState = {
  incarnation: 0,
  fields: {},
  sharing: [],
  timers: new Set(),
  disk: EMPTY_DISK,
  held: new Map(),
  tokens: [],
  routing: undefined,
  open: new Set(),
};

/** A node that stays down. What it held does not matter. */
const DOWN: ProcessState = { ...UNBOOTED, incarnation: -1 };

export const isDown = (local: Local | undefined): boolean => local?.state.incarnation === DOWN.incarnation;

/** One state of one node or client program. */
export interface Local {
  readonly id: number;
  readonly endpoint: number;
  readonly state: ProcessState;
  readonly shown: State | undefined;
  /** The interned state, reduced to the protocol's `stateKey`. */
  readonly key: number;
  /** Its row in `Fingerprints.table`. */
  readonly hashes: number;
  /** The inputs that it can get without a message or an operation. */
  readonly inputs: readonly LocalInput[];
  /** By input. A step that takes operation numbers has a result for each first number. */
  readonly outcomes: Map<LocalInput, readonly Outcome[] | Map<number, readonly Outcome[]>>;
}

/** The result of one input, with one combination of picks. */
export interface Outcome {
  readonly input: LocalInput;
  readonly picks: readonly number[];
  readonly syncs: number;
  readonly next: Local;
  readonly sends: readonly Message[];
  readonly observed: Observed | undefined;
  readonly clientEvents: readonly ClientEvent[];
  readonly emitted: readonly string[];
  /** How many operation numbers it took. */
  readonly operations: number;
  readonly hasThrown: boolean;
  /** No other process, no invariant and no client can notice the step. */
  readonly isSilent: boolean;
  /** It is silent, and leaves the process as it was. */
  readonly isNoOp: boolean;
}

/** What the protocol depends on although the search does not model it. Each says where that was first seen. */
export interface Doubts {
  identity?: string;
  /** An invariant has another result while a node is down. */
  downtime?: string;
}

export interface Tables {
  readonly constants: Constants;
  readonly audit: Audit;
  readonly doubts: Doubts;
  /** A step that depends on the identity of objects has both results, although the simulator may have only one. */
  readonly speculates: boolean;
  readonly interner: Interner;
  readonly fingerprints: Fingerprints;
  readonly messages: Messages;
  readonly monitor: Monitor;
}

export class Processes {
  readonly all: Local[] = [];
  /** How many steps were run rather than looked up. */
  computed = 0;
  /** The names that any step has passed to `ctx.sometimes`. */
  readonly marked = new Set<string>();
  readonly probe: Probe;
  readonly syncsAtOnce: boolean;
  readonly #setup: Setup;
  readonly #tables: Tables;
  readonly #choices: Enumerator;
  /** For the search's own copy of the protocol, and for those that the audit loads. */
  readonly #hosts = new WeakMap<Setup, StepHost[]>();
  readonly #down: Local[] = [];
  readonly #byValue = new Map<number, Local>();

  /** The first states, one per process, are those before the first boot. */
  constructor(setup: Setup, tables: Tables, syncsAtOnce: boolean) {
    this.syncsAtOnce = syncsAtOnce;
    this.#setup = setup;
    this.#tables = tables;
    this.#choices = new Enumerator(setup.topology.nodeCount);
    this.probe = new Probe(setup, tables);
    for (let endpoint = 0; endpoint < setup.processes; endpoint += 1) this.#localOf(endpoint, UNBOOTED, undefined);
  }

  down(endpoint: number): Local {
    return (this.#down[endpoint] ??= this.#localOf(endpoint, DOWN, undefined));
  }

  outcomes(local: Local, input: LocalInput, nextOperation: number): readonly Outcome[] {
    const known = local.outcomes.get(input);
    const found = known instanceof Map ? known.get(nextOperation) : known;
    if (found !== undefined) return found;
    const outcomes = this.#enumerate(local, input, nextOperation);
    if (known instanceof Map) known.set(nextOperation, outcomes);
    else if (outcomes.some(({ operations }) => operations > 0))
      local.outcomes.set(input, new Map([[nextOperation, outcomes]]));
    else local.outcomes.set(input, outcomes);
    return outcomes;
  }

  #enumerate(local: Local, input: LocalInput, nextOperation: number): Outcome[] {
    const outcomes = new Map<number, Outcome>();
    const starts: Start[] = [{ state: local.state, input }];
    for (const start of starts) {
      for (let picks: number[] | undefined = []; picks !== undefined;) {
        const trial = this.#run(local, start, picks, nextOperation, 0, this.#setup);
        if (this.#choices.hasTooMany || outcomes.size > MAX_OUTCOMES) throw this.#tooManyPicks(local, input);
        picks = this.#choices.next();
        const outcome = this.#outcomeOf(local, input, trial, nextOperation);
        const summary = this.#summary(trial.effects);
        if (!outcome.hasThrown && start === starts[0]) {
          const variant = this.probe.check(this.#stepOf(local, outcome, summary, nextOperation), trial);
          if (variant !== undefined && this.#tables.speculates) starts[1] ??= variant;
        }
        // Picks often lead to the same result, as when one of a thousand values decides a coin toss.
        const result = this.#tables.interner.idOf([outcome.next.id, outcome.operations, outcome.syncs, summary]);
        if (!outcomes.has(result)) outcomes.set(result, outcome);
      }
    }
    return [...outcomes.values()];
  }

  #summary({ sends, observations, clientEvents, hasThrown }: Effects): number {
    return this.#tables.interner.idOf([sends.map(({ id }) => id), observations, clientEvents, hasThrown]);
  }

  #run(
    { endpoint, shown }: Local,
    { state, input }: Start,
    picks: readonly number[],
    nextOperation: number,
    now: number,
    setup: Setup,
  ): Trial {
    const { interner, messages } = this.#tables;
    const hosts = this.#hosts.get(setup) ?? [];
    this.#hosts.set(setup, hosts);
    const host = (hosts[endpoint] ??= new StepHost(setup, endpoint, interner, messages, this.#choices));
    this.#choices.begin(picks);
    const effects = host.run(state, shown, input, nextOperation, now);
    if (this.syncsAtOnce) host.completeSyncs();
    return { effects, state: effects.hasThrown ? undefined : host.save() };
  }

  #outcomeOf(local: Local, input: LocalInput, { effects, state }: Trial, nextOperation: number): Outcome {
    const { endpoint } = local;
    const { sends, observations, clientEvents, emitted, syncs, hasThrown, shown } = effects;
    const next = state === undefined ? local : this.#localOf(endpoint, state, shown);
    const operations = effects.nextOperation - nextOperation;
    const observed = this.#tables.monitor.observedOf(endpoint, next.state.incarnation, observations);
    const isSilent =
      !hasThrown &&
      observed === undefined &&
      clientEvents.length + operations === 0 &&
      sends.every(({ isIgnored }) => isIgnored);
    const { fingerprints } = this.#tables;
    const isNoOp = isSilent && fingerprints.stateKey(next.key) === fingerprints.stateKey(local.key);
    this.computed += 1;
    for (const name of effects.marked) this.marked.add(name);
    return {
      input,
      picks: this.#choices.picks,
      syncs,
      next,
      sends,
      observed,
      clientEvents,
      emitted,
      operations,
      hasThrown,
      isSilent,
      isNoOp,
    };
  }

  #localOf(endpoint: number, saved: ProcessState, shown: State | undefined): Local {
    const { interner, fingerprints } = this.#tables;
    const name = this.#setup.topology.nameOf(endpoint);
    const value = interner.idOf([name, saved]);
    const known = this.#byValue.get(value);
    if (known !== undefined) return known;
    const [, state] = interner.valueOf<[string, ProcessState]>(value);
    const key = this.#keyOf(endpoint, state);
    const inputs = inputsOf(this.#setup, endpoint, state);
    const local = {
      id: this.all.length,
      endpoint,
      state,
      shown,
      key,
      hashes: fingerprints.ofState(key),
      inputs,
      outcomes: new Map(),
    };
    this.all.push(local);
    this.#byValue.set(value, local);
    return local;
  }

  #keyOf(endpoint: number, state: ProcessState): number {
    const name = this.#setup.topology.nameOf(endpoint);
    return declared("explore.stateKey", () => {
      const fields = state.incarnation <= 0 ? state.fields : this.keyedFields(endpoint, state.fields);
      // A `stateKey` names all that matters.
      const sharing = fields === state.fields || this.#setup.topology.protocol.parts !== undefined ? state.sharing : [];
      return this.#tables.interner.idOf([name, { ...state, fields, sharing }]);
    });
  }

  /** The fields that distinguish a process's states. */
  keyedFields(endpoint: number, fields: State): State {
    const { topology } = this.#setup;
    const { protocol, options } = topology;
    const keyed = ({ explore }: AnyProtocol, own: State, chosen: unknown): State =>
      explore?.stateKey?.(own, chosen) ?? own;
    if (topology.isClient(endpoint)) return fields;
    const { parts } = protocol;
    if (parts === undefined) return keyed(protocol, fields, options);
    const running = Object.keys(parts).filter((part) => topology.runsPart(endpoint, part));
    return withParts(
      keyed(protocol, fieldsOf(fields, parts), options),
      running.map((part) => [part, part] as const),
      (part) =>
        keyed(parts[part] as AnyProtocol, fieldsOf(fields, parts, part), optionsOfPart(protocol, options, part)),
    );
  }

  #stepOf(local: Local, { input, picks, next }: Outcome, summary: number, nextOperation: number): Step {
    return {
      endpoint: local.endpoint,
      state: local.state,
      input,
      run: (start, now = 0, setup = this.#setup) => this.#run(local, start, picks, nextOperation, now, setup),
      differenceOf: (trial) => this.#differenceOf(trial, next, summary),
    };
  }

  #differenceOf({ effects, state }: Trial, next: Local, summary: number): string | undefined {
    const { interner } = this.#tables;
    const { endpoint } = next;
    if (state === undefined) return "whether it throws";
    if (this.#summary(effects) === summary && this.#keyOf(endpoint, state) === next.key) return undefined;
    const [first, second] = [this.keyedFields(endpoint, next.state.fields), this.keyedFields(endpoint, state.fields)];
    const field = Object.keys(first).find((one) => interner.idOf(first[one]) !== interner.idOf(second[one]));
    return field === undefined ? "what it does" : `its \`${field}\``;
  }

  #tooManyPicks(local: Local, input: LocalInput): ExploreError {
    return new ExploreError(
      `when ${describeStep(this.#setup, local.endpoint, input)}, its calls of ctx.pick have too many results`,
      `explore tries up to ${MAX_COMBINATIONS} combinations of picks per step, with up to ${MAX_OUTCOMES} different effects. That rules out random identifiers, and loops that pick until a value fits. Use \`splitbrain hunt\` for those.`,
    );
  }
}

function inputsOf(setup: Setup, endpoint: number, state: ProcessState): LocalInput[] {
  const { incarnation, timers, disk } = state;
  if (incarnation === DOWN.incarnation) return [];
  if (incarnation === 0) return [{ type: "boot" }];
  const inputs: LocalInput[] = disk.syncing < 0 ? [] : [{ type: "sync" }];
  for (const [name, key] of timers) inputs.push({ type: "timer", name, key });
  if (setup.topology.isClient(endpoint)) return inputs;
  const survivors = syncsCoverCrashes(setup, state) ? 0 : disk.pending.length;
  for (let keeps = 0; keeps <= survivors; keeps += 1) inputs.push({ type: "crash", keeps });
  return inputs;
}

/**
 * Whether a crash that keeps unsynced writes is the same as syncs and then a crash. Each write must be able to sync
 * separately, as two saves can. And the sync must go unnoticed: no handler runs, and what it releases can stay in flight.
 */
function syncsCoverCrashes(setup: Setup, { disk: { pending }, tokens }: ProcessState): boolean {
  const { isOrdered, timesReplies, stuck } = setup;
  // A message that stays in flight can rescue a state that would be stuck without it.
  const isNoticed = stuck !== undefined || tokens.length > 0 || timesReplies || isOrdered.nodes || isOrdered.clients;
  return !isNoticed && pending.length <= 2 && pending.every(({ type }) => type === "save");
}
