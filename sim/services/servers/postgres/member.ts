/**
 * A PostgreSQL primary or streaming standby. Its agent sends or awaits heartbeats, promotes the server, and makes it
 * follow a new primary. The fork is the WAL position at which the current primary was promoted. A term counts the
 * primaries, and a node's term is that of the primary that it follows.
 *
 * `#node` is this server's record in `Failover`. `aliveNs` is when its agent last ran, `heardNs` when it last had a
 * heartbeat, and `position` the end of its WAL, if that was read since the heartbeat.
 *
 * Omitted: pg_rewind and pg_basebackup. A server that cannot follow the new primary is stopped and gets a copy of the
 * primary's data folder, which takes no time and does not use the network.
 */
import { crashFor } from "../../../guests/common/guest.ts";
import { valuesOf } from "../../../wire/postgres/messages.ts";
import type { AnyMessage } from "../../../protocol.ts";
import { PROMOTE, SIGTERM, type Orchestrator } from "../../../runtime/process.ts";
import { builtin } from "../../../platform/machine.ts";
import { ProgramFiles } from "../../../guests/programs/disk.ts";
import type { Host } from "../../../guests/programs/host.ts";
import type { Instance } from "../../../guests/contract/kind.ts";
import { BUSY_TICK_NS, MemberProcess, type ServerBehaviour } from "../member.ts";
import { perService } from "../replica-set.ts";
import { Failover, type Node } from "./failover.ts";
import { PORT, SUPERUSER } from "./init.ts";
import { framesOf, message, query, startup } from "./messages.ts";

const HEARTBEAT = "Heartbeat";
/** Subtracting `'0/0'` turns a WAL position into a number. */
const REPLAYED = "pg_last_wal_replay_lsn() - '0/0'";
const WAL_END = "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'";
const IS_STREAMING = "SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')";
/** Starts the promotion, and returns null until that has finished. It then returns the fork. */
const PROMOTION = `SELECT CASE WHEN NOT pg_is_in_recovery() THEN coalesce(${REPLAYED}, 0) WHEN pg_promote(false) THEN NULL END`;

const failoverOf = perService((run, service) => new Failover(run, service));

export class PostgresMember extends MemberProcess {
  readonly #failover: Failover;
  readonly #node: Node;
  readonly #orchestrator: Orchestrator;
  readonly #files: ProgramFiles;
  #needsReload = false;

  constructor(instance: Instance, host: Host, behaviour: ServerBehaviour) {
    const failover = failoverOf(instance.run, instance.service);
    super(instance, host, behaviour, failover);
    this.#failover = failover;
    this.#files = new ProgramFiles(host.sandbox);
    this.#node = Object.assign(failover.nodes.get(this.self) as Node, { data: this.dataFolder, aliveNs: -Infinity });
    this.#orchestrator = instance.ctx.machine.orchestrator as Orchestrator;
  }

  override onMessage(message: AnyMessage, from: string): void {
    if (message.type !== HEARTBEAT) return super.onMessage(message, from);
    if (from !== this.#failover.primary) return;
    Object.assign(this.#node, { heardNs: this.#orchestrator.now, position: undefined });
    if (this.#node.term < this.#failover.term) this.#followNewPrimary();
    this.settle();
  }

  override onTimer(name: string): void {
    if (name !== PROMOTE) return super.onTimer(name);
    if (this.#isStandby) this.#failover.promote(this.self);
    this.tickAfter(0);
  }

  /**
   * A server that is to be rebuilt is killed at once. A clean shutdown would wait for standbys that it may never reach,
   * and its files are about to be replaced anyway.
   */
  override terminate(): void {
    if (!this.#node.needsCopy) return super.terminate();
    const message = `was stopped, to rejoin as a standby of ${this.#failover.primary}`;
    this.crash = crashFor({ type: "signal", signal: "SIGTERM" }, message);
  }

  protected override configure(): void {
    if (this.#node.needsCopy) this.#copyPrimary();
    if (!this.#isStandby) return;
    builtin("fs").writeFileSync(`${this.dataFolder}/standby.signal`, "");
    this.#writeUpstream();
  }

  /** One step of the agent. Returns the delay until the next. */
  protected override tick(): number {
    const failover = this.#failover;
    const node = this.#node;
    const { now } = this.#orchestrator;

    // A node that was down or paused could not receive heartbeats, so its timeout starts again.
    if (!failover.isRunning(node, now)) Object.assign(node, { heardNs: now, position: undefined });
    node.aliveNs = now;
    if (this.#isStandby) this.#watchPrimary(now);
    else failover.ready.add(this.self);

    if (failover.primary !== this.self) return failover.heartbeatNs;
    if (failover.fork !== undefined) this.#sendHeartbeats();
    else {
      this.#query(PROMOTION, (fork) => {
        if (failover.primary === this.self) failover.fork = BigInt(fork);
      });
    }
    return failover.fork === undefined ? BUSY_TICK_NS : failover.heartbeatNs;
  }

  protected override showRole(): void {
    super.showRole({ canBePromoted: this.#isStandby });
  }

  get #isStandby(): boolean {
    return !this.#failover.acceptsWrites(this.self);
  }

  /** A standby's step: promote it, reload its settings, report its WAL position, or check whether it is streaming. */
  #watchPrimary(nowNs: number): void {
    const failover = this.#failover;
    const node = this.#node;
    if (failover.successor(nowNs) === this.self) failover.promote(this.self);
    else if (this.#needsReload) {
      this.#query("SELECT pg_reload_conf()", () => {
        this.#needsReload = false;
      });
    } else if (failover.missesPrimary(node, nowNs)) {
      this.#query(WAL_END, (end) => {
        node.position = BigInt(end);
      });
    } else if (!this.isReady) {
      this.#query(IS_STREAMING, (isStreaming) => {
        if (isStreaming === "t") failover.ready.add(this.self);
      });
    }
  }

  #sendHeartbeats(): void {
    const { nodes, afterNs, term } = this.#failover;
    if (!this.isListening) return;
    const hasFailoverTimeout = afterNs < Infinity;
    for (const [name, node] of nodes) {
      // Without automatic failover, a heartbeat is needed only to tell a node about a new primary.
      const needsHeartbeat = hasFailoverTimeout || node.term < term;
      if (name !== this.self && needsHeartbeat) this.instance.ctx.send(name, { type: HEARTBEAT });
    }
  }

  /**
   * Invariant: a server switches to the new timeline only if it is a standby of the previous term and has no WAL beyond
   * the fork. Any other server may have diverged, and is rebuilt.
   */
  #followNewPrimary(): void {
    const { primary, term, fork } = this.#failover;
    if (fork === undefined) return;
    if (!this.#isStandby || this.#node.term < term - 1) return this.#rebuild();
    this.#query(WAL_END, (end) => {
      if (BigInt(end) > fork) return this.#rebuild();
      Object.assign(this.#node, { upstream: primary, term });
      this.#writeUpstream();
      this.#needsReload = true;
      this.tickAfter(0);
    });
  }

  /** Stops the server. Its next boot replaces its data with a copy of the primary's. */
  #rebuild(): void {
    this.#node.needsCopy = true;
    this.#orchestrator.setTimer(this.self, SIGTERM, 0);
  }

  /** The primary's processes are all parked, so the copy is as consistent as a snapshot of its volume. */
  #copyPrimary(): void {
    const { cpSync, readdirSync, rmSync } = builtin("fs");
    const { primary, term, nodes } = this.#failover;
    this.#node.needsCopy = false;
    if (primary === this.self) return;

    // A later crash must not undo the old server's changes in the copy.
    this.#files.flush();
    for (const name of readdirSync(this.dataFolder)) rmSync(`${this.dataFolder}/${name}`, { recursive: true });
    cpSync((nodes.get(primary) as Node).data, this.dataFolder, { recursive: true });
    rmSync(`${this.dataFolder}/postmaster.pid`, { force: true });
    Object.assign(this.#node, { upstream: primary, term });
    this.#failover.setAcceptsWrites(this.self, false);
  }

  /** Appends `primary_conninfo`. PostgreSQL uses the last value in the file. */
  #writeUpstream(): void {
    const connection = `host=${this.#node.upstream} user=${SUPERUSER} application_name=${this.self}`;
    builtin("fs").appendFileSync(`${this.dataFolder}/postgresql.auto.conf`, `primary_conninfo = '${connection}'\n`);
  }

  /** `onValue` is not called if the statement fails or returns null. */
  #query(sql: string, onValue: (value: string) => unknown): void {
    const onReply = (bytes: Buffer): boolean => {
      const row = framesOf(bytes).find(({ type }) => type === "D");
      const value = row && valuesOf(row.body)[0];
      if (typeof value === "string") onValue(value);
      return row !== undefined;
    };
    // One whole session: startup, query and Terminate (`X`). `true` means that the connection is not reused.
    this.ask(PORT, Buffer.concat([startup(SUPERUSER, "postgres"), query(sql), message("X")]), onReply, true);
  }
}
