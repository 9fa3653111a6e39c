/** `postgres` and `redis` as kinds of service. Nothing starts before the first boot, so a trace opens without a server. */
import { wholeText } from "../../input/decode.ts";
import { withMachine } from "../../run/guard.ts";
import { inputError } from "../../scenario/reading/diagnostics.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { REFUSE_SERVERS, type PostgresSpec, type RedisSpec } from "../../scenario/services/servers.ts";
import { UnsupportedError } from "../async/guest.ts";
import { builtin, displayPath } from "../async/machine.ts";
import type { Instance, ServiceKind, ServiceProcess, ServicesRun } from "../services/kind.ts";
import type { Workspace } from "../services/workspace.ts";
import { shortHash } from "./cache.ts";
import type { Engine } from "./engine.ts";
import { ServerError } from "./errors.ts";
import { lease } from "./pool.ts";
import { postgresEngine } from "./postgres/engine.ts";
import { SUPERUSER, type InitFile } from "./postgres/init.ts";
import { ServerProcess, type Server } from "./process.ts";
import { redisEngine } from "./redis/engine.ts";

/** By configuration, so that scenarios with the same one share prepared servers. */
const engines = new Map<string, Engine>();
const servers = new WeakMap<ServicesRun, Map<string, Server>>();

function locate(service: ServiceConfig, error: unknown): unknown {
  if (!(error instanceof ServerError)) return error;
  return new UnsupportedError({
    column: 1,
    ...(error.place ?? { file: `services.${service.name}`, line: 1 }),
    message: error.message,
    ...(error.hint && { hint: error.hint }),
  });
}

function serverOf({ run, ctx }: Instance, engine: Engine): Server {
  const byName = servers.get(run) ?? new Map<string, Server>();
  servers.set(run, byName);
  if (!byName.has(ctx.self)) {
    const { supervisor, release } = withMachine(() => lease(engine));
    run.onEnd(release);
    byName.set(ctx.self, { engine, supervisor, observe: engine.observers(supervisor), endedAtNs: undefined });
  }
  return byName.get(ctx.self) as Server;
}

function processes(configuration: unknown, create: () => Engine): (instance: Instance) => ServiceProcess {
  const { SPLITBRAIN_POSTGRES, SPLITBRAIN_REDIS, SPLITBRAIN_SERVER_TIMEOUT } = process.env;
  const key = shortHash(
    JSON.stringify([configuration, SPLITBRAIN_POSTGRES, SPLITBRAIN_REDIS, SPLITBRAIN_SERVER_TIMEOUT]),
  );
  return (instance) => {
    try {
      if (process.env[REFUSE_SERVERS] !== undefined)
        throw new ServerError(
          "this worker does not start servers",
          "Start it with `splitbrain worker --allow-servers`.",
        );
      if (!engines.has(key)) engines.set(key, withMachine(create));
      const server = serverOf(instance, engines.get(key) as Engine);
      return new ServerProcess(server, instance.ctx, (error) => locate(instance.service, error));
    } catch (error) {
      throw locate(instance.service, error);
    }
  };
}

/** A folder stands for the `.sql` files in and below it, in the order of their names, with numbers by value. */
function readInit(path: string, workspace: Workspace): InitFile[] {
  const { readFileSync, readdirSync, statSync } = builtin("fs");
  const absolute = workspace.resolve(path);
  const read = (one: string): InitFile => ({
    file: displayPath(one),
    text: wholeText([readFileSync(one)], displayPath(one)),
  });
  if (!statSync(absolute).isDirectory()) return [read(absolute)];
  const all = readdirSync(absolute, { recursive: true, encoding: "utf8" });
  const names = all.filter((name) => /\.sql$/i.test(name) && !/(^|[/._-])(down|undo)\.sql$/i.test(name));
  if (names.length === 0) throw inputError(displayPath(absolute), "this `init` folder has no .sql file");
  const sortKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));
  return names.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1)).map((name) => read(`${absolute}/${name}`));
}

export const postgres: ServiceKind = {
  open({ spec, env }, workspace) {
    const { init = [], settings = {}, ...named } = spec as PostgresSpec;
    // As in the Docker image.
    const user = named.user ?? env["POSTGRES_USER"] ?? SUPERUSER;
    const database = named.database ?? env["POSTGRES_DB"] ?? user;
    const initial = { user, database, files: init.flatMap((path) => readInit(path, workspace)) };
    return processes(["postgres", initial, settings], () => postgresEngine(initial, settings));
  },
};

export const redis: ServiceKind = {
  open({ spec }) {
    const { settings = {}, replicaLag } = spec as RedisSpec;
    return processes(["redis", spec], () => redisEngine(settings, replicaLag));
  },
};
