/**
 * The client of a replicated store, for request templates and for `workload.retry`. Besides the workload's operations
 * it sends probes, on a key that the history does not have: before the workload, until a write succeeds and can be
 * read back, and later to find the leader.
 *
 * A round is one probe to each instance. The leader is inferred from which instance accepts a certain operation, such
 * as a write or the `leader` request. If followers turn out to accept that too, the inference is switched off.
 *
 * `f` is the name of an operation, as in a Jepsen history. LEADER is the `leader` request. The policy's `leaderFrom` is
 * the operation that only the leader is expected to accept. `#leaderOnlyOperation` is that operation while the inference
 * is on: `#findLeader` sets it, and `#updateLeader` may clear it.
 *
 * `#writers` tracks the instances that accept that operation. `#writers.leader` is the one that most recently began
 * to, because a deposed leader may go on accepting while it is partitioned.
 */
import { ms, seconds } from "../../../kernel/time.ts";
import type { Operation } from "../../../protocol.ts";
import { FINAL } from "../../../runtime/program.ts";
import { TEST_MACHINE, type ClientPolicy } from "../../../scenario/services/config.ts";
import { LEADER } from "../../../scenario/services/requests.ts";
import type { LeaderWatch } from "../leader.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import { attemptInTurn, type Served } from "./attempts.ts";
import { PROBE_VALUE } from "./replies.ts";
import { Sender, type NodeOutcome, type NodeRequest, type OnOutcome } from "./sender.ts";
import { isAccepted, Writers } from "./writers.ts";

const PROBE_TIMER = "probe";
const PROBE = { key: "probe", value: PROBE_VALUE, pauseNs: ms(200) };
/** How long it tries to get a first write accepted, and then to read it. */
const TIMEOUT_NS = { write: seconds(30), read: seconds(5) };

/** Outcomes by instance. */
type Round = ReadonlyMap<string, NodeOutcome>;

const reasonOf = ({ error, refusal, result }: NodeOutcome): string =>
  error?.message ?? refusal ?? `it returned ${JSON.stringify(result ?? null)}`;

export class ClusterClient {
  static readonly timers = [PROBE_TIMER, Sender.timer];
  readonly #run: RunningServices;
  readonly #policy: ClientPolicy;
  readonly #instances: readonly string[];
  readonly #sender: Sender;
  readonly #leadership: LeaderWatch | undefined;
  readonly #writers = new Writers((node) => this.#bootedNsOf(node));
  /** The instances whose probe is in flight. */
  readonly #probed = new Set<string>();
  /** `leaderFrom`, or undefined while the leader is not being inferred. */
  #leaderOnlyOperation: string | undefined;
  #onProbeTimer = (): void => undefined;

  constructor(run: RunningServices, policy: ClientPolicy, sender: Sender, leadership: LeaderWatch | undefined) {
    this.#run = run;
    this.#policy = policy;
    this.#instances = run.options.deployment.cluster?.instances ?? [];
    this.#sender = sender;
    this.#leadership = leadership;
  }

  onTimer(ctx: ClientCtx, name: string): void {
    if (name === PROBE_TIMER) this.#onProbeTimer();
    else this.#sender.onTimer(ctx);
  }

  /** Runs one operation of the workload. `machine` is its client, and `operation.node` the first instance to try. */
  invoke(machine: string, operation: Operation & { readonly node: string }, onEnd: (served: Served) => void): void {
    const { retries, comparesReplicas } = this.#policy;
    const route = {
      instances: this.#instances,
      // A final read that compares replicas must not be served by another one.
      retries: retries && !(comparesReplicas && machine.startsWith(FINAL)),
      leader: () => this.#leadership?.leader,
      send: (request: NodeRequest, onOutcome: OnOutcome) => this.#send(request, onOutcome),
    };
    attemptInTurn({ ...operation, machine, ...this.#firstAttempt() }, route, onEnd);
  }

  /** Calls `start` once the cluster serves. If it never does, the run has a note that says why. */
  awaitFirstWrite(start: () => void): void {
    if (!this.#policy.probes) return start();
    const isWritten = (round: Round): boolean => [...round.values()].some(isAccepted);
    const isRead = (round: Round): boolean => [...round.values()].some(({ result }) => result === PROBE.value);
    this.#repeat("write", isWritten, () => this.#repeat("read", isRead, () => this.#findLeader(start)));
  }

  #firstAttempt(): Pick<NodeRequest, "id" | "attempt" | "deadlineNs"> {
    const { orchestrator, options } = this.#run;
    return { id: this.#sender.nextId(), attempt: 1, deadlineNs: orchestrator.now + options.timeoutNs };
  }

  /** Sends one attempt, and lets its outcome update the inferred leader. */
  #send(request: NodeRequest, onEnd: OnOutcome): void {
    const bootedNs = this.#bootedNsOf(request.node);
    this.#sender.send(request, (outcome) => {
      const redirectsToItself = outcome.redirect?.node === request.node;
      // A delayed reply may come from the process before a restart.
      const isSameBoot = bootedNs === this.#bootedNsOf(request.node);
      if (request.f === this.#leaderOnlyOperation && !redirectsToItself && isSameBoot) {
        this.#updateLeader(request.node, outcome);
      }
      onEnd(outcome);
    });
  }

  #bootedNsOf(node: string): number | undefined {
    return this.#run.members.get(node)?.bootedNs;
  }

  /** Sends one probe to one instance. It is not retried on another. */
  #probe(f: string, node: string, onEnd: OnOutcome): void {
    const value = f === "write" ? PROBE.value : null;
    // -1 stands for no operation of the history.
    const request = { f, key: PROBE.key, value, node, machine: TEST_MACHINE, operation: -1, ...this.#firstAttempt() };
    const route = { instances: [node], retries: false, leader: () => undefined, send: this.#send.bind(this) };
    attemptInTurn(request, route, ({ outcome }) => onEnd(outcome));
  }

  /** Sends a round of probes, except to instances that are absent. The run is extended while it waits for them. */
  #probeAll(f: string, onEnd: (round: Round) => void): void {
    const { orchestrator, options } = this.#run;
    const nodes = this.#instances.filter((node) => !orchestrator.isAway(node));
    const round = new Map<string, NodeOutcome>();
    orchestrator.awaitStart(options.timeoutNs + 2 * PROBE.pauseNs);
    for (const node of nodes) {
      this.#probe(f, node, (outcome) => {
        round.set(node, outcome);
        if (round.size === nodes.length) onEnd(round);
      });
    }
  }

  #after(delayNs: number, action: () => void): void {
    this.#onProbeTimer = action;
    this.#run.orchestrator.setTimer(TEST_MACHINE, PROBE_TIMER, delayNs);
  }

  /**
   * Repeats rounds, with growing pauses, until `isDone`. On a timeout it notes the last replies, and never calls
   * `next`.
   */
  #repeat(f: "write" | "read", isDone: (round: Round) => boolean, next: () => void): void {
    const { orchestrator } = this.#run;
    const fromNs = orchestrator.now;
    const onRound = (round: Round): void => {
      if (isDone(round)) return next();

      const waitedNs = orchestrator.now - fromNs;
      const pauseNs = Math.max(PROBE.pauseNs, Math.floor(waitedNs / 10));
      orchestrator.awaitStart(pauseNs + PROBE.pauseNs);
      if (waitedNs < TIMEOUT_NS[f]) return this.#after(pauseNs, () => this.#probeAll(f, onRound));

      const replies = [...round].map(([node, outcome]) => ({ node, reason: reasonOf(outcome) }));
      orchestrator.note({ type: "noFirstWrite", node: TEST_MACHINE, f, value: PROBE.value, waitedNs, replies });
    };
    this.#probeAll(f, onRound);
  }

  /**
   * Probes all instances to see whether exactly one accepts, and if so starts polling for the leader. It pauses first,
   * because a follower that forwards writes refuses them until it knows the leader.
   */
  #findLeader(start: () => void): void {
    const { leaderFrom } = this.#policy;
    if (leaderFrom === undefined) return start();
    const onRound = (round: Round): void => {
      const accepting = [...round].filter(([, outcome]) => isAccepted(outcome));
      if (accepting.length === 1 || leaderFrom === LEADER) {
        this.#leaderOnlyOperation = leaderFrom;
        for (const [node, outcome] of accepting) {
          this.#updateLeader(node, outcome);
          this.#run.orchestrator.note({ type: "foundLeader", node });
        }
        this.#poll();
      }
      start();
    };
    this.#after(PROBE.pauseNs, () => this.#probeAll(leaderFrom, onRound));
  }

  /** Updates the inferred leader with an outcome of the operation that shows it. */
  #updateLeader(node: string, outcome: NodeOutcome): void {
    const { orchestrator } = this.#run;
    this.#writers.forgetRestarted();
    const isSecondWriter = isAccepted(outcome) && this.#writers.has(node) && node !== this.#writers.leader;
    // Without a fault, two instances that keep accepting mean that acceptance does not identify the leader.
    if (isSecondWriter && this.#leaderOnlyOperation !== LEADER && !orchestrator.hasHadFault) {
      this.#leaderOnlyOperation = undefined;
    }

    this.#writers.onOutcome(node, outcome);
    // The leader is unknown once the inference is switched off.
    this.#leadership?.onResult(this.#leaderOnlyOperation && this.#writers.leader, orchestrator.now);
  }

  /**
   * Probes the instances periodically, to notice a new leader. A write is not sent to an instance that is known to
   * accept writes, so that probes do not repair or hide a fault's damage.
   */
  #poll(): void {
    const { orchestrator } = this.#run;
    const f = this.#leaderOnlyOperation;
    const leadership = this.#leadership;
    if (f === undefined || leadership === undefined) return;

    this.#writers.forgetRestarted();
    for (const node of this.#instances) {
      if (!orchestrator.isUp(node)) {
        this.#writers.forget(node);
        continue;
      }
      const isKnownWriter = f !== LEADER && this.#writers.has(node);
      if (isKnownWriter || this.#probed.has(node)) continue;
      this.#probed.add(node);
      this.#probe(f, node, () => this.#probed.delete(node));
    }
    this.#after(leadership.nextPollNs(), () => this.#poll());
  }
}
