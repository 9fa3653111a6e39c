/** The replication connections of primary-backup, as PostgreSQL and Redis would see them. */
import { seconds } from "../../../kernel/time.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { ShownLog } from "../../../trace/log.ts";
import type { Member } from "./exporter.ts";

export interface Shown {
  readonly role: string;
  readonly config: { readonly primary: string | null };
  readonly log: ShownLog;
  /** On a replica that serves reads: how many entries it has applied. */
  readonly applied: number;
}

export type Database = Member<Shown>;

/** The default of PostgreSQL's `wal_sender_timeout` and of Redis's `repl-timeout`. */
const TIMEOUT_NS = seconds(60);

export const isPrimary = ({ shown }: Database): boolean => shown.role === "primary";

export class Links {
  readonly databases: readonly Database[];
  readonly #members: readonly Database[];
  /** By receiver and sender: the time of the last message. */
  readonly #heardNs: Map<Database, Map<Database, number>>;

  constructor(members: readonly Database[]) {
    this.#members = members;
    this.databases = members.filter(({ role }) => role !== "controller");
    this.#heardNs = new Map(this.databases.map((database) => [database, new Map()]));
  }

  event({ kind, node, peer, time }: TraceEvent): void {
    const member = this.#members[node];
    const sender = this.#members[peer];
    if (member === undefined) return;
    if (kind === "deliver" && sender !== undefined && sender.status !== "crashed") {
      this.#heardNs.get(member)?.set(sender, time);
    }
    if (kind !== "crash") return;
    this.#heardNs.get(member)?.clear();
    for (const heard of this.#heardNs.values()) heard.delete(member);
  }

  /**
   * The time since the receiver's last message from the sender. Undefined if the connection is closed: at once after a
   * crash, and after the timeout otherwise.
   */
  silenceNs(receiver: Database, sender: Database | undefined, timeNs: number): number | undefined {
    const silenceNs = timeNs - ((sender && this.#heardNs.get(receiver)?.get(sender)) ?? -Infinity);
    return silenceNs <= TIMEOUT_NS ? silenceNs : undefined;
  }

  /** The databases that are connected to this one as its replicas. */
  replicasOf(primary: Database, timeNs: number): Database[] {
    if (!isPrimary(primary)) return [];
    return this.databases.filter((other) => !isPrimary(other) && this.silenceNs(primary, other, timeNs) !== undefined);
  }

  primaryOf({ shown }: Database): Database | undefined {
    return this.databases.find(({ name }) => name === shown.config?.primary);
  }
}
