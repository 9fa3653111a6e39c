/** What a managed service knows about a primary and its standbys, and when it fails over. No fault affects it. */
import { ms } from "../../../protocol.ts";
import type { ServiceConfig } from "../../../scenario/services/config.ts";
import type { PostgresSpec } from "../../../scenario/services/servers.ts";
import type { ServicesRun } from "../../../guests/contract/kind.ts";
import { ReplicaSet } from "../replica-set.ts";

export interface Node {
  /** The primary whose WAL it has, and that primary's term. */
  upstream: string;
  term: number;
  /** When its agent last ran, and last had a heartbeat. */
  aliveNs: number;
  heardNs: number;
  /** The end of its WAL, read since that heartbeat. */
  position: bigint | undefined;
  /** Its next boot starts from a copy of the primary's files. */
  needsCopy: boolean;
  /** The real path of its /data. */
  data: string;
}

const HEARTBEAT_NS = { min: ms(20), max: ms(250) };

export class Failover extends ReplicaSet {
  readonly nodes = new Map<string, Node>();
  readonly afterNs: number;
  readonly heartbeatNs: number;
  /** Where the primary's timeline left the previous one. Undefined while it is being promoted. */
  fork: bigint | undefined = 0n;

  constructor(run: ServicesRun, service: ServiceConfig) {
    super(run, service);
    this.afterNs = (service.spec as PostgresSpec).failoverAfter ?? Infinity;
    this.heartbeatNs = Math.max(HEARTBEAT_NS.min, Math.min(HEARTBEAT_NS.max, Math.floor(this.afterNs / 10)));
    const first = { upstream: this.primary, term: 1, position: undefined, needsCopy: false, data: "" };
    for (const name of service.instances) this.nodes.set(name, { ...first, aliveNs: -Infinity, heardNs: 0 });
  }

  /** Its machine is neither down nor paused. */
  isRunning({ aliveNs }: Node, nowNs: number): boolean {
    return nowNs - aliveNs <= 2 * Math.max(this.heartbeatNs, ms(50));
  }

  /** The primary may have been fine until its next heartbeat was due. */
  missesPrimary({ heardNs, term }: Node, nowNs: number): boolean {
    return term === this.term && nowNs - heardNs >= this.afterNs + this.heartbeatNs;
  }

  /** The running standby with the most WAL, once all of them miss the primary. */
  successor(nowNs: number): string | undefined {
    const standbys = [...this.nodes].filter(
      ([name, node]) => !this.acceptsWrites(name) && node.term === this.term && this.isRunning(node, nowNs),
    );
    if (standbys.some(([, node]) => !this.missesPrimary(node, nowNs) || node.position === undefined)) return undefined;
    return standbys.sort(([, a], [, b]) => Number((b.position as bigint) - (a.position as bigint)))[0]?.[0];
  }

  promote(name: string): void {
    const node = this.nodes.get(name) as Node;
    // Its timeline does not continue the last primary's, so no other standby can switch to it.
    if (node.term < this.term) this.term += 1;
    this.setAcceptsWrites(name, true);
    Object.assign(node, { upstream: name, term: this.term });
    this.fork = undefined;
  }
}
