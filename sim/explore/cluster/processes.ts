/**
 * Numbers the distinct states of *processes* (nodes and client programs), and memoises each step by state and input.
 *
 * A `Local` is one state of one process. An input, such as a message or a timer, gives it one `Outcome` for each
 * distinct result of its *picks*, the calls of `ctx.pick`. A handler thus runs only for a new pair of state and input,
 * however many states of the cluster contain that pair.
 *
 * An endpoint is a process's number. Its incarnation counts its boots: it is 0 before the first, and -1 if it stays
 * down. `stateKey` is the protocol's optional function that reduces a state to what matters. Each new step also
 * goes to the `Probe`, which repeats it to detect a dependence on something that the search does not model. To
 * *intern* a value is to give it a number that all equal values share.
 */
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

/** The one state of a node that stays down. Its earlier state is dropped, because it no longer matters. */
const DOWN: ProcessState = { ...UNBOOTED, incarnation: -1 };

export const isDown = (local: Local | undefined): boolean => local?.state.incarnation === DOWN.incarnation;

/** One state of one node or client program. */
export interface Local {
  readonly id: number;
  readonly endpoint: number;
  readonly state: ProcessState;
  /** What invariants see of it. */
  readonly shown: State | undefined;
  /** The interned state, reduced to the protocol's `stateKey`. */
  readonly key: number;
  /** Its row in `Fingerprints.table`. */
  readonly hashes: number;
  /** The inputs that it can get without a message or an operation. */
  readonly inputs: readonly LocalInput[];
  /**
   * The memoised results, by input. If a step allocates operation numbers, its result depends on the first unused one,
   * so there is an inner map keyed by that number.
   */
  readonly outcomes: Map<LocalInput, readonly Outcome[] | Map<number, readonly Outcome[]>>;
}

/** The result of one input, with one combination of picks. */
export interface Outcome {
  readonly input: LocalInput;
  readonly picks: readonly number[];
  /** How many disk syncs completed within the step. */
  readonly syncs: number;
  readonly next: Local;
  readonly sends: readonly Message[];
  readonly observed: Observed | undefined;
  readonly clientEvents: readonly ClientEvent[];
  readonly emitted: readonly string[];
  /** How many operation numbers it allocated. */
  readonly operations: number;
  readonly hasThrown: boolean;
  /** No other process, no invariant and no client can notice the step. */
  readonly isSilent: boolean;
  /** It is silent, and leaves the process as it was. */
  readonly isNoOp: boolean;
}

/** What the protocol depends on although the search does not model it. Each says where that was first seen. */
export interface Doubts {
  /** A step's result depends on whether equal objects are the same object. */
  identity?: string;
  /** An invariant has another result while a node is down. */
  downtime?: string;
}

/** The tables that the parts of one search share. */
export interface Tables {
  readonly constants: Constants;
  readonly audit: Audit;
  readonly doubts: Doubts;
  /** Whether to explore both results of a step that depends on object identity. The simulator may have only one. */
  readonly speculates: boolean;
  readonly interner: Interner;
  readonly fingerprints: Fingerprints;
  readonly messages: Messages;
  readonly monitor: Monitor;
}

export class Processes {
  readonly byId: Local[] = [];
  /** How many steps were run rather than looked up. */
  computed = 0;
  /** The names that any step has passed to `ctx.sometimes`. */
  readonly marked = new Set<string>();
  readonly probe: Probe;
  /** Whether each sync completes within the step that started it. */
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

  /** The state of a node that has crashed and stays down. */
  down(endpoint: number): Local {
    this.#down[endpoint] ??= this.#localOf(endpoint, DOWN, undefined);
    return this.#down[endpoint];
  }

  /** The possible results of an input. `nextOperation` is the first unused operation number. */
  outcomes(local: Local, input: LocalInput, nextOperation: number): readonly Outcome[] {
    const memoised = local.outcomes.get(input);
    const found = memoised instanceof Map ? memoised.get(nextOperation) : memoised;
    if (found !== undefined) return found;

    const outcomes = this.#enumerate(local, input, nextOperation);
    if (memoised instanceof Map) memoised.set(nextOperation, outcomes);
    else if (outcomes.some(({ operations }) => operations > 0)) {
      local.outcomes.set(input, new Map([[nextOperation, outcomes]]));
    } else local.outcomes.set(input, outcomes);
    return outcomes;
  }

  /** Runs the step with every combination of picks. */
  #enumerate(local: Local, input: LocalInput, nextOperation: number): Outcome[] {
    const outcomes = new Map<number, Outcome>();
    // If the step depends on the identity of objects, the loop may add a second start.
    const starts: Start[] = [{ state: local.state, input }];
    for (const start of starts) {
      let picks: number[] | undefined = [];
      while (picks !== undefined) {
        // The 0 is the clock's reading.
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
        const resultId = this.#tables.interner.idOf([outcome.next.id, outcome.operations, outcome.syncs, summary]);
        if (!outcomes.has(resultId)) outcomes.set(resultId, outcome);
      }
    }
    return [...outcomes.values()];
  }

  /** A number that is equal for equal effects. */
  #summary({ sends, observations, clientEvents, hasThrown }: Effects): number {
    return this.#tables.interner.idOf([sends.map(({ id }) => id), observations, clientEvents, hasThrown]);
  }

  /** Runs the step once, with the given picks and clock reading. */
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
    hosts[endpoint] ??= new StepHost(setup, endpoint, interner, messages, this.#choices);
    const host = hosts[endpoint];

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

  /** Interns a state of a process. */
  #localOf(endpoint: number, saved: ProcessState, shown: State | undefined): Local {
    const { interner, fingerprints } = this.#tables;
    const name = this.#setup.topology.nameOf(endpoint);
    const internedId = interner.idOf([name, saved]);
    const known = this.#byValue.get(internedId);
    if (known !== undefined) return known;

    const [, state] = interner.valueOf<[string, ProcessState]>(internedId);
    const key = this.#keyOf(endpoint, state);
    const inputs = inputsOf(this.#setup, endpoint, state);
    const local = {
      id: this.byId.length,
      endpoint,
      state,
      shown,
      key,
      hashes: fingerprints.ofState(key),
      inputs,
      outcomes: new Map(),
    };
    this.byId.push(local);
    this.#byValue.set(internedId, local);
    return local;
  }

  /** Interns the state with its fields reduced to the protocol's `stateKey`. */
  #keyOf(endpoint: number, state: ProcessState): number {
    const name = this.#setup.topology.nameOf(endpoint);
    return declared("explore.stateKey", () => {
      // A process that has not booted (0) or stays down (-1) has no fields to reduce.
      const fields = state.incarnation <= 0 ? state.fields : this.keyedFields(endpoint, state.fields);
      // `sharing` records which fields hold the same object. A `stateKey` covers all that matters, so it is dropped
      // then.
      const keepsSharing = fields === state.fields || this.#setup.topology.protocol.parts !== undefined;
      const sharing = keepsSharing ? state.sharing : [];
      return this.#tables.interner.idOf([name, { ...state, fields, sharing }]);
    });
  }

  /** The fields that distinguish a process's states. */
  keyedFields(endpoint: number, fields: State): State {
    const { topology } = this.#setup;
    const { protocol, options } = topology;
    const keyed = ({ explore }: AnyProtocol, ownFields: State, ownOptions: unknown): State =>
      explore?.stateKey?.(ownFields, ownOptions) ?? ownFields;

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

  /** The step in a form that the probe can repeat. */
  #stepOf(local: Local, { input, picks, next }: Outcome, summary: number, nextOperation: number): Step {
    return {
      endpoint: local.endpoint,
      state: local.state,
      input,
      run: (start, now = 0, setup = this.#setup) => this.#run(local, start, picks, nextOperation, now, setup),
      differenceOf: (trial) => this.#differenceOf(trial, next, summary),
    };
  }

  /** Names, for an error message, how a repeated run differs from the first. Undefined if it does not. */
  #differenceOf({ effects, state }: Trial, next: Local, summary: number): string | undefined {
    const { interner } = this.#tables;
    const { endpoint } = next;
    if (state === undefined) return "whether it throws";
    if (this.#summary(effects) === summary && this.#keyOf(endpoint, state) === next.key) return undefined;

    const first = this.keyedFields(endpoint, next.state.fields);
    const second = this.keyedFields(endpoint, state.fields);
    const field = Object.keys(first).find((name) => interner.idOf(first[name]) !== interner.idOf(second[name]));
    return field === undefined ? "what it does" : `its \`${field}\``;
  }

  #tooManyPicks(local: Local, input: LocalInput): ExploreError {
    return new ExploreError(
      `when ${describeStep(this.#setup, local.endpoint, input)}, its calls of ctx.pick have too many results`,
      `explore tries up to ${MAX_COMBINATIONS} combinations of picks per step, with up to ${MAX_OUTCOMES} different effects. That rules out random identifiers, and loops that pick until a value fits. Use \`splitbrain hunt\` for those.`,
    );
  }
}

/** The inputs that a process can get without a message or an operation: a boot, a sync, timers and crashes. */
function inputsOf(setup: Setup, endpoint: number, state: ProcessState): LocalInput[] {
  const { incarnation, timers, disk } = state;
  if (incarnation === DOWN.incarnation) return [];
  if (incarnation === 0) return [{ type: "boot" }];

  // `syncing` is negative if no sync is in progress.
  const inputs: LocalInput[] = disk.syncing < 0 ? [] : [{ type: "sync" }];
  for (const [name, key] of timers) inputs.push({ type: "timer", name, key });
  if (setup.topology.isClient(endpoint)) return inputs;

  // A crash can keep any prefix of the unsynced writes.
  const maxKept = syncsCoverCrashes(setup, state) ? 0 : disk.pending.length;
  for (let keeps = 0; keeps <= maxKept; keeps += 1) inputs.push({ type: "crash", keeps });
  return inputs;
}

/**
 * Whether the search can omit the crashes that keep some unsynced writes, because completing a sync and then crashing
 * reaches the same states. That needs two things. Each write can be synced separately, which holds for at most two
 * saves. And nothing notices the sync: no handler waits for it (`tokens`), and the messages that it releases can stay
 * in flight without blocking others.
 */
function syncsCoverCrashes(setup: Setup, { disk: { pending }, tokens }: ProcessState): boolean {
  const { isOrdered, timesReplies, stuck } = setup;
  // A message that stays in flight can rescue a state that would be stuck without it.
  const isNoticed = stuck !== undefined || tokens.length > 0 || timesReplies || isOrdered.nodes || isOrdered.clients;
  return !isNoticed && pending.length <= 2 && pending.every(({ type }) => type === "save");
}
