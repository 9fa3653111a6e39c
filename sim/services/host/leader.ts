/** Follows what the test's `leader` returns, and shows it as the roles of the cluster's instances. */
import { ms, seconds } from "../../kernel/time.ts";
import type { Member, RunningServices } from "./run.ts";

/** The timer with which an instance learns its role. */
export const ROLE = "(role)";

export type Role = "leader" | "follower";

/** Each call is traffic for the cluster, so calls are frequent only while an election is likely. */
const POLL_NS = { unsettled: ms(200), settled: seconds(1) };
const UNSETTLED_NS = seconds(2);

export class LeaderWatch {
  readonly #run: RunningServices;
  readonly #instances: readonly string[];
  #leader: string | undefined;
  /** The start of the call whose result is current. An earlier call that returns late must not override it. */
  #askedNs = -1;
  /** The last time at which a fault was active, or the leader was unknown or changed. */
  #unsettledNs = 0;
  /** The role that each instance shows, and in which of its boots. */
  readonly #shown = new Map<string, { readonly role: Role; readonly bootedNs: number }>();

  constructor(run: RunningServices, instances: readonly string[]) {
    this.#run = run;
    this.#instances = instances;
  }

  get leader(): string | undefined {
    return this.#leader;
  }

  roleOf(instance: string): Role | undefined {
    return this.#shown.get(instance)?.role;
  }

  /** The time until the next call. */
  nextPollNs(): number {
    const { now, hasActiveFaults } = this.#run.orchestrator;
    if (hasActiveFaults || this.#leader === undefined) this.#unsettledNs = now;
    return now - this.#unsettledNs < UNSETTLED_NS ? POLL_NS.unsettled : POLL_NS.settled;
  }

  /** Takes the result of a call that started at `askedNs`. Sets the ROLE timer of each instance whose role changes. */
  onResult(leader: string | undefined, askedNs: number): void {
    const { orchestrator, members } = this.#run;
    if (askedNs < this.#askedNs) return;
    // The answer may be about the process before a restart.
    if (leader !== undefined && askedNs < (members.get(leader) as Member).bootedNs) return;
    // A paused leader cannot answer. It has not stepped down, and its return is no election.
    if (leader === undefined && this.#leader !== undefined && orchestrator.isPaused(this.#leader)) return;
    if (leader !== this.#leader) this.#unsettledNs = orchestrator.now;
    this.#leader = leader;
    this.#askedNs = askedNs;

    // The old leader steps down before the new one appears.
    const followers = this.#instances.filter((name) => name !== leader);
    for (const name of leader === undefined ? followers : [...followers, leader]) {
      const { bootedNs } = members.get(name) as Member;
      const role = name === leader ? "leader" : "follower";
      const shown = this.#shown.get(name);
      if (!orchestrator.isUp(name) || (shown?.role === role && shown.bootedNs === bootedNs)) continue;
      this.#shown.set(name, { role, bootedNs });
      orchestrator.setTimer(name, ROLE, 0);
    }
  }
}
