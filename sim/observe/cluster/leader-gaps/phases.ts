/** Collects the phases of one gap. */
import { equal } from "../../../data/equal.ts";
import { increment } from "../../../data/maps.ts";
import type { GapCause, GapPhase } from "../../../metrics/leader-gap.ts";

const MOST_PHASES = 6;

type Denial = "staleLogs" | "deniedPreVotes";

/** The attempts of one phase of elections. */
class Campaign {
  readonly candidates = new Set<string>();
  readonly stale = new Set<string>();
  /** By term. */
  readonly rivals = new Map<unknown, number>();
  started = 0;
  staleLogs = 0;
  deniedPreVotes = 0;

  /** `isWon`: the last term had a winner. */
  cause(isWon: boolean): GapCause {
    const { started, staleLogs, deniedPreVotes } = this;
    const lost = [...this.rivals.values()].slice(0, isWon ? -1 : undefined);
    const splitTerms = lost.filter((count) => count > 1).length;
    return {
      type: "elections",
      candidates: [...this.candidates],
      started,
      splitTerms,
      staleLogs,
      deniedPreVotes,
      ...(this.stale.size > 0 && { staleCandidates: [...this.stale] }),
    };
  }
}

export class Phases {
  readonly #ended: GapPhase[] = [];
  #fromNs: number;
  #current: GapCause | Campaign = { type: "noCandidate" };

  constructor(fromNs: number) {
    this.#fromNs = fromNs;
  }

  /** Whether a node could win, and none has tried. */
  get isWaiting(): boolean {
    return !(this.#current instanceof Campaign) && this.#current.type === "noCandidate";
  }

  /** What prevents an election from now on. Undefined if nothing does. */
  block(cause: GapCause | undefined, nowNs: number): void {
    if (cause === undefined && this.#current instanceof Campaign) return;
    const next = cause ?? { type: "noCandidate" };
    if (this.#current instanceof Campaign || !equal(next, this.#current)) this.#begin(next, nowNs);
  }

  /** `election` is absent if the node was only seen as a candidate. */
  stand(node: string, nowNs: number, timer?: string, election?: { readonly term: unknown }): void {
    const campaign = this.#campaign(nowNs, { type: "noCandidate", node, timer });
    campaign?.candidates.add(node);
    if (campaign === undefined || election === undefined) return;
    campaign.started += 1;
    if (election.term !== undefined) increment(campaign.rivals, election.term);
  }

  deny(
    denial: Denial,
    candidate: string | undefined,
    nowNs: number,
    origin: { readonly node?: string; readonly timer?: string },
  ): void {
    const campaign = this.#campaign(nowNs, { type: "noCandidate", ...origin });
    if (campaign !== undefined) campaign[denial] += 1;
    if (denial === "staleLogs" && candidate !== undefined) campaign?.stale.add(candidate);
  }

  finish(nowNs: number, isWon: boolean): GapPhase[] {
    this.#begin({ type: "noCandidate" }, nowNs, isWon);
    const lengthOf = ({ fromNs, untilNs }: GapPhase): number => untilNs - fromNs;
    const longest = this.#ended.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, MOST_PHASES);
    return this.#ended.filter((phase) => longest.includes(phase));
  }

  /** Undefined while no election can succeed. */
  #campaign(nowNs: number, wait: GapCause): Campaign | undefined {
    if (this.isWaiting) {
      this.#current = wait;
      this.#begin(new Campaign(), nowNs);
    }
    return this.#current instanceof Campaign ? this.#current : undefined;
  }

  #begin(next: GapCause | Campaign, nowNs: number, isWon = false): void {
    const cause = this.#current instanceof Campaign ? this.#current.cause(isWon) : this.#current;
    if (nowNs > this.#fromNs) this.#ended.push({ fromNs: this.#fromNs, untilNs: nowNs, cause });
    this.#fromNs = nowNs;
    this.#current = next;
  }
}
