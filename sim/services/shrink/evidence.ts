/**
 * What a failing run of a test's `client` shows about its calls: what each sent, and which calls and faults the failure
 * involves. Shrinking builds its first candidates from this. Times are the scenario's, before any postponement.
 */
import type { Work } from "../../explain/data/exchange.ts";
import { tokensOf } from "../cause/data/focus.ts";
import { involvedIn } from "../cause/data/involved.ts";
import { DataRecorder, type Recording } from "../cause/data/recorder.ts";
import { stuckOutline, type StuckOutline } from "../cause/stuck/involved.ts";
import type { Run } from "../../run/run.ts";
import type { RequestRecord } from "../../runtime/process.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";

export interface Call {
  /** The number that identifies the call. Its requests and events have it too. */
  readonly operation: number;
  readonly client: string;
  readonly fromNs: number;
  readonly untilNs: number;
  /** What a candidate must fix for the call to behave as it did: its iteration number and its random values. */
  readonly iteration?: number | undefined;
  readonly random?: readonly number[] | undefined;
}

/** One occurrence of an event for which some fault waits. */
export interface Emission {
  readonly event: string;
  readonly operation: number;
  readonly atNs: number;
  /** For a log line, a sync or a rename, the positions of the faults that it triggered. */
  readonly faults?: readonly number[];
}

export interface Evidence {
  /** In order of their start. */
  readonly calls: readonly Call[];
  readonly requests: readonly RequestRecord[];
  /** The events that faults wait for. */
  readonly emissions: readonly Emission[];
  /** The service of each instance. */
  readonly services: { readonly [instance: string]: string };
  /** As `operation` numbers: the calls that explain the failure, and all calls that wrote what the assertion read. */
  readonly suspects: readonly number[];
  readonly touching: readonly number[];
  /** The faults that affected the suspects, by the `fault` of their events. */
  readonly faults: readonly number[];
  /** Set if the assertion names a job that a fault has left unfinished. */
  readonly stuck?: StuckOutline | undefined;
}

/**
 * With more suspects than this, the calls that the message names are preferred. There can be many, because a suspected
 * job makes a suspect of each call that filled its queue.
 */
const MAX_SUSPECTS = 3;

export class EvidenceRecorder {
  readonly sinks: readonly TraceSink[];
  readonly #data: DataRecorder;
  readonly #emissions: Emission[] = [];

  constructor({ world }: Scenario) {
    const awaited = new Set(world.faults.flatMap(({ start }) => (start.type === "when" ? [start.event] : [])));
    const event = ({ kind, name, operation, time }: TraceEvent): void => {
      if (kind === "emit" && awaited.has(name)) this.#emissions.push({ event: name, operation, atNs: time });
    };
    this.#data = new DataRecorder({ nodes: world.nodes, clients: outsiders(world) });
    this.sinks = [this.#data, { takesAnnotations: false, event }];
  }

  /**
   * `failed` names the failed expectation. `delayNs`, by which a late startup postponed the run, is subtracted from
   * all times.
   */
  finish({ world, scenario }: Run, { services }: RunResult, failed: string): Evidence {
    const { notes, delayNs } = world.supervisor;
    const failure = services?.failures.find(({ name }) => name === failed);
    const recording = this.#data.finish();

    const { suspects, touching } = failure === undefined ? NOTHING_INVOLVED : involvedIn(recording, failure);
    const named = callsNamedIn(failure?.message ?? "", recording);
    const isVague = suspects.calls.length === 0 || suspects.calls.length > Math.max(MAX_SUSPECTS, named.length);

    const calls = notes.flatMap((note): Call[] => {
      if (note.type !== "call") return [];
      const { operation = -1, node: client, startedNs, atNs, iteration, random } = note;
      return [{ operation, client, fromNs: startedNs - delayNs, untilNs: atNs - delayNs, iteration, random }];
    });
    const requests = notes.flatMap((note) => (note.type === "requests" ? note.requests : []));
    const steps = notes.flatMap((note) => (note.type === "steps" ? note.steps : []));
    const configs = scenario.deployment?.services ?? [];

    return {
      calls: calls.sort((a, b) => a.operation - b.operation),
      requests: requests.map((request) => ({ ...request, sentNs: request.sentNs - delayNs })),
      emissions: [...this.#emissions, ...steps].map((emission) => ({ ...emission, atNs: emission.atNs - delayNs })),
      services: Object.fromEntries(
        configs.flatMap(({ name, instances }) => instances.map((instance) => [instance, name])),
      ),
      suspects: (isVague && named.length > 0 ? named : suspects.calls).map(({ operation = -1 }) => operation),
      touching: touching.calls.map(({ operation }) => operation),
      faults: suspects.faults,
      stuck: failure && stuckOutline(recording, failure),
    };
  }
}

/**
 * The calls that sent or received an identifier in the assertion's message: a word with a digit and some other
 * character, such as `job-7`. This finds the call behind a lost job, which may have no write to be found by.
 */
function callsNamedIn(message: string, { works }: Recording): readonly Work[] {
  const words = new Set(
    message.split(/[^\p{L}\d_.@-]+|\.(?!\S)/u).filter((word) => /\d/.test(word) && /\D/.test(word)),
  );
  const isNamed = (work: Work): boolean => work.exchanges.flatMap(tokensOf).some((token) => words.has(token));
  return works.filter((work) => work.kind === "call" && isNamed(work));
}

declare module "../../campaign/shrink/observe.ts" {
  interface Observation extends Pick<RunResult, "services"> {
    readonly evidence?: Evidence | undefined;
  }
}

const NOTHING_INVOLVED = { suspects: { calls: [], faults: [] }, touching: { calls: [], faults: [] } };
