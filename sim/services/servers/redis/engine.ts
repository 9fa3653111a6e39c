/**
 * How Redis and Redis Sentinel are set up and started. The real server runs, but without TLS or Unix sockets.
 * Unlike stock Redis, by default it syncs every write to its append-only file, and never rewrites that automatically.
 *
 * `replicaLag` runs no replica. After a crash, it discards the most recent writes from the append-only file.
 */
import { filterEntries } from "../../../data/records.ts";
import { readValue } from "../../../wire/redis/values.ts";
import { seconds } from "../../../protocol.ts";
import { SENTINEL_SETTINGS, type RedisSpec } from "../../../scenario/services/servers.ts";
import { builtin } from "../../../platform/machine.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import { EPOCH_SECONDS } from "../../../guests/programs/messages.ts";
import type { Observed } from "../../../guests/programs/process.ts";
import { refuseSettings, unobserved, type Engine, type Settings } from "../engine.ts";
import { clientPath, findProgram, type Installation } from "../programs.ts";
import { requireVirtualTime, SetUp } from "../set-up.ts";
import { AofGrowth } from "./aof-growth.ts";
import { command } from "./commands.ts";
import { RedisMember } from "./member.ts";
import { RedisObserver } from "./observer.ts";
import { CONFIG_FILE, PORT, writeTopology } from "./topology.ts";
import { WriteLog } from "./write-log.ts";

const SIGTERM = 15;

/** A scenario may change these. `../../../../scenarios/manual/programs/databases.md` lists them. */
const defaults: Settings = {
  appendonly: "yes",
  appendfsync: "always",
  // The file only grows, so that its size shows each write.
  "auto-aof-rewrite-percentage": 0,
  "protected-mode": "no",
  "jemalloc-bg-thread": "no",
};
const stockDefaults: Settings = { appendonly: "no", appendfsync: "everysec" };

/** A scenario cannot change these. */
const fixed: Settings = { port: PORT, dir: "/data" };

/** The settings that a scenario may not give. */
const RESERVED =
  /^(port|bind|tls-.*|dir|unixsocket.*|append(filename|dirname)|daemonize|supervised|include|.*file(name)?|replicaof|slaveof|cluster-(enabled|port|announce-.*)|sentinel|enable-protected-configs)$/i;

/** Checks that the server follows virtual time: a 2-second blocking read advances it, and TIME agrees. */
function checkClock(server: SetUp, program: Installation, password: unknown): void {
  const send = (...words: string[]): string =>
    String(server.send(command(...words), (reply) => readValue(reply.toString("latin1")) !== undefined));
  server.connect(PORT);
  if (password !== undefined) send("AUTH", String(password));
  // Redis refuses BLPOP as a write while it lacks `min-replicas-to-write`, but it accepts a blocking read.
  send("XREAD", "BLOCK", "2000", "STREAMS", "key", "$");
  const isOnTime = server.nowNs >= seconds(2) && server.nowNs <= seconds(3.5);
  requireVirtualTime(program, isOnTime && send("TIME").includes(`${EPOCH_SECONDS + Math.floor(server.nowNs / 1e9)}\r`));
}

/**
 * Notes that our defaults kept writes that stock Redis could have lost in this restart. `appendfsync` matters only if
 * the machine crashed: with an append-only file, killing just the process loses nothing.
 */
function noteDurability({ instance, crashedAtNs }: Observed, settings: Settings): void {
  const relevant = crashedAtNs === undefined ? ["appendonly"] : ["appendonly", "appendfsync"];
  const defaulted = relevant.filter((name) => settings[name] === undefined);
  // A scenario that sets `appendfsync` has chosen an append-only file, and how much a crash may lose.
  if (defaulted.length === 0 || settings["appendfsync"] !== undefined) return;

  const values = defaulted.map((name) => ({ name, ours: String(defaults[name]), stock: String(stockDefaults[name]) }));
  instance.ctx.machine.orchestrator?.note({ type: "keptByDefault", node: instance.ctx.self, settings: values });
}

/** Shorter delays for replication. Stock Redis delays a full sync by 5 seconds, and declares a node failed after 15. */
function replicationDefaults({ settings, cluster }: RedisSpec): Settings {
  const password = settings?.["requirepass"];
  return {
    "repl-diskless-sync-delay": 0,
    ...(password !== undefined && { masterauth: password }),
    ...(cluster !== undefined && { "cluster-node-timeout": 3_000 }),
  };
}

const isForSentinels = (name: string): boolean => SENTINEL_SETTINGS.includes(name);

/** Redis itself splits the value of a setting such as `save`, but not of these directives. */
const DIRECTIVES = ["user", "rename-command", "loadmodule"];

function argumentsOf(name: string, value: string): string[] {
  const words = DIRECTIVES.includes(name) ? value.split(/\s+/).map((word) => (word === '""' ? "" : word)) : [value];
  return [`--${name}`, ...words];
}

/** Redis writes booleans as `yes` and `no`. */
const settingText = (value: unknown): string =>
  String(value)
    .replace(/^true$/, "yes")
    .replace(/^false$/, "no");

/** With `replicaLag`, a crash is a failover to a replica that lags by so much. */
export function redisEngine(spec: RedisSpec): Engine {
  const { replicaLag: replicaLagNs, replicas = 0, cluster } = spec;
  const settings = filterEntries(spec.settings ?? {}, (name) => !isForSentinels(name) || !spec.sentinels);
  const isReplicated = replicas > 0 || cluster !== undefined;
  refuseSettings(settings, RESERVED);

  const effectiveSettings = { ...defaults, ...(isReplicated && replicationDefaults(spec)), ...settings, ...fixed };
  if (replicaLagNs !== undefined && settingText(effectiveSettings["appendonly"]) !== "yes") {
    throw new ProgramError("`replicaLag` needs the setting `appendonly`, because that file stands in for the replica");
  }

  const program = findProgram("redis");
  const flags = Object.entries(effectiveSettings).flatMap(([name, value]) => argumentsOf(name, settingText(value)));
  const argv = [program.path, ...flags];
  const password = settings["requirepass"];
  const clientEnv = { PATH: clientPath(program), ...(password !== undefined && { REDISCLI_AUTH: String(password) }) };
  const launch = { path: program.path, argv, env: {}, clientEnv, stopSignal: SIGTERM };

  // Arguments override the file, which holds only what a failover changes.
  const isCluster = cluster !== undefined;
  const memberArgv = [program.path, `/data/${CONFIG_FILE}`, ...flags, "--cluster-enabled", settingText(isCluster)];
  return {
    program,
    launch: isReplicated ? { ...launch, argv: memberArgv, isStaggered: isCluster } : launch,
    Process: isReplicated ? RedisMember : undefined,
    prepare(sandbox, cpuLimitMs) {
      const server = new SetUp(sandbox, launch, program.version, cpuLimitMs);
      checkClock(server, program, settings["requirepass"]);
      server.stop();
      builtin("fs").rmSync(`${sandbox.data}/dump.rdb`, { force: true });
    },
    observers(sandbox) {
      const log = new WriteLog(sandbox);
      return (observed) => {
        const { crashedAtNs } = observed;
        if (replicaLagNs !== undefined && crashedAtNs !== undefined) {
          observed.emit("redis.failover", { lostWrites: log.discardAfter(crashedAtNs - replicaLagNs) });
          // A graceful stop (`wasStopped`) needs no note on durability.
        } else if (log.hasWrites && !observed.wasStopped) noteDurability(observed, settings);
        log.onBoot();
        return new RedisObserver(observed, isReplicated ? new AofGrowth(sandbox.data) : log);
      };
    },
  };
}

export function sentinelEngine({ settings = {} }: RedisSpec): Engine {
  const invalid = Object.keys(settings).find(
    (name) => isForSentinels(name) && !/^[1-9]\d*$/.test(settings[name] ?? ""),
  );
  if (invalid !== undefined) throw new ProgramError(`the setting \`${invalid}\` must be a positive integer`);
  const program = findProgram("redis");
  const argv = [program.path, `/data/${CONFIG_FILE}`, "--sentinel", "--jemalloc-bg-thread", "no"];
  return {
    program,
    launch: {
      path: program.path,
      argv,
      env: {},
      clientEnv: { PATH: clientPath(program) },
      stopSignal: SIGTERM,
      isStaggered: true,
    },
    prepare() {},
    observers: (sandbox) => (observed) => {
      writeTopology(observed.instance, sandbox.data, settings);
      return unobserved;
    },
  };
}
