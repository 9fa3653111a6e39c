/** How Redis is set up and started. */
import { readValue } from "../../../explain/wire/redis.ts";
import { seconds } from "../../../protocol.ts";
import { builtin } from "../../async/machine.ts";
import { ProgramError } from "../../programs/errors.ts";
import { EPOCH_SECONDS } from "../../programs/messages.ts";
import type { Observed } from "../../programs/process.ts";
import { refuseSettings, type Engine, type Settings } from "../engine.ts";
import { findProgram, type Program } from "../programs.ts";
import { requireVirtualTime, SetUp } from "../set-up.ts";
import { RedisObserver } from "./observer.ts";
import { WriteLog } from "./write-log.ts";

const PORT = 6379;
const SIGTERM = 15;

/** A scenario may change these. `../README.md` lists them. */
const defaults: Settings = {
  appendonly: "yes",
  appendfsync: "always",
  // The file only grows, so that its size shows each write.
  "auto-aof-rewrite-percentage": 0,
  "protected-mode": "no",
  "jemalloc-bg-thread": "no",
};
const stock: Settings = { appendonly: "no", appendfsync: "everysec" };

const fixed: Settings = { port: PORT, dir: "/data" };

const RESERVED =
  /^(port|bind|tls-.*|dir|unixsocket.*|append(filename|dirname)|daemonize|supervised|include|.*file(name)?|replicaof|slaveof|cluster-.*|sentinel|enable-protected-configs)$/i;

function checkClock(server: SetUp, program: Program, password: unknown): void {
  const send = (...words: string[]): string => {
    const command = `*${words.length}\r\n${words.map((one) => `$${Buffer.byteLength(one)}\r\n${one}\r\n`).join("")}`;
    return String(server.send(Buffer.from(command), (reply) => readValue(reply.toString("latin1")) !== undefined));
  };
  server.connect(PORT);
  if (password !== undefined) send("AUTH", String(password));
  send("BLPOP", "key", "2");
  const isOnTime = server.nowNs >= seconds(2) && server.nowNs <= seconds(3.5);
  requireVirtualTime(program, isOnTime && send("TIME").includes(`${EPOCH_SECONDS + Math.floor(server.nowNs / 1e9)}\r`));
}

/** Stock Redis would have lost writes in this restart. Killing only the process loses none once there is an append-only file. */
function noteDurability({ instance, crashedAtNs }: Observed, settings: Settings): void {
  const relevant = crashedAtNs === undefined ? ["appendonly"] : ["appendonly", "appendfsync"];
  const changed = relevant.filter((name) => settings[name] === undefined);
  if (changed.length === 0) return;
  const values = changed.map((name) => ({ name, ours: String(defaults[name]), stock: String(stock[name]) }));
  instance.ctx.machine.orchestrator?.note({ type: "keptByDefault", node: instance.ctx.self, settings: values });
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
    throw new ProgramError("`replicaLag` needs the setting `appendonly`, because that file stands in for the replica");
  const program = findProgram("redis");
  const argv = [program.path, ...Object.entries(all).flatMap(([name, value]) => [`--${name}`, text(value)])];
  const launch = { path: program.path, argv, env: {}, stopSignal: SIGTERM };
  return {
    program,
    launch,
    prepare(sandbox) {
      const server = new SetUp(sandbox, launch, program.version);
      checkClock(server, program, settings["requirepass"]);
      server.stop();
      builtin("fs").rmSync(`${sandbox.data}/dump.rdb`, { force: true });
    },
    observers(sandbox) {
      const log = new WriteLog(sandbox.data);
      return (observed) => {
        const { crashedAtNs } = observed;
        if (replicaLagNs !== undefined && crashedAtNs !== undefined)
          observed.emit("redis.failover", { lostWrites: log.discardAfter(crashedAtNs - replicaLagNs) });
        else if (log.hasWrites && !observed.wasStopped) noteDurability(observed, settings);
        log.onBoot();
        return new RedisObserver(observed, log);
      };
    },
  };
}
