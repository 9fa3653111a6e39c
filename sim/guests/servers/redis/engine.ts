/** How Redis is set up and started. */
import { readValue } from "../../../explain/wire/redis.ts";
import { seconds } from "../../../protocol.ts";
import { refuseSettings, type Engine, type Settings } from "../engine.ts";
import { ServerError } from "../errors.ts";
import { findProgram } from "../programs.ts";
import { SetUpServer } from "../set-up.ts";
import { EPOCH_SECONDS } from "../supervisor.ts";
import { RedisObserver } from "./observer.ts";
import { WriteLog } from "./write-log.ts";

const SIGTERM = 15;

/** A scenario may change these. */
const defaults: Settings = { appendonly: "yes", save: "", maxclients: 900 };

const fixed: Settings = {
  port: 0,
  dir: "data",
  unixsocket: "../redis.sock",
  // A write reaches the append-only file before its reply is sent, and that file only grows.
  appendfsync: "always",
  "auto-aof-rewrite-percentage": 0,
  "jemalloc-bg-thread": "no",
};

const RESERVED =
  /^(port|bind|tls-.*|dir|unixsocket.*|append(fsync|filename|dirname)|auto-aof-.*|jemalloc-.*|io-threads.*|daemonize|supervised|include|.*file(name)?|replicaof|slaveof|cluster-.*|sentinel|enable-protected-configs|activedefrag)$/i;

function checkClock(server: SetUpServer, password: unknown): void {
  const send = (...words: string[]): string => {
    const command = `*${words.length}\r\n${words.map((one) => `$${Buffer.byteLength(one)}\r\n${one}\r\n`).join("")}`;
    return String(server.send(Buffer.from(command), (reply) => readValue(reply.toString("latin1")) !== undefined));
  };
  server.connect();
  if (password !== undefined) send("AUTH", String(password));
  send("BLPOP", "key", "2");
  const isOnTime = server.nowNs >= seconds(2) && server.nowNs <= seconds(3.5);
  server.requireVirtualTime(isOnTime && send("TIME").includes(`${EPOCH_SECONDS + Math.floor(server.nowNs / 1e9)}\r`));
}

/** With `replicaLagNs`, a crash is a failover to a replica that lags by so much. */
export function redisEngine(settings: Settings, replicaLagNs: number | undefined): Engine {
  refuseSettings(settings, RESERVED);
  const text = (value: unknown): string =>
    String(value)
      .replace(/^true$/, "yes")
      .replace(/^false$/, "no");
  const all = { ...defaults, ...settings, ...fixed };
  if (replicaLagNs !== undefined && text(all["appendonly"]) !== "yes")
    throw new ServerError("`replicaLag` needs the setting `appendonly`, because that file stands in for the replica");
  const program = findProgram("redis");
  const keepAlive = Number(settings["tcp-keepalive"] ?? 300);
  const engine: Engine = {
    program,
    port: 6379,
    socket: "redis.sock",
    command: [program.path, ...Object.entries(all).flatMap(([name, value]) => [`--${name}`, text(value)])],
    stopSignal: SIGTERM,
    keepAliveNs: keepAlive > 0 ? seconds(keepAlive) : Infinity,
    prepare(supervisor) {
      const server = new SetUpServer(engine, supervisor);
      checkClock(server, settings["requirepass"]);
      server.stop();
    },
    observers(supervisor) {
      const log = new WriteLog(supervisor);
      return (boot) => {
        if (replicaLagNs !== undefined && boot.crashedAtNs !== undefined)
          boot.emit("redis.failover", { lostWrites: log.discardAfter(boot.crashedAtNs - replicaLagNs) });
        return new RedisObserver(boot, log);
      };
    },
  };
  return engine;
}
