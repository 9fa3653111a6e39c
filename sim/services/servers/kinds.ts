/**
 * The `postgres`, `redis` and `mariadb` kinds of service, which run the servers installed on this machine.
 * An engine is one server with one configuration. Its data is prepared and then copied for further instances.
 * Nothing starts before the first boot, so a trace can be opened without the server.
 *
 * No Docker image or entry script runs. Of the images' variables, only those for PostgreSQL's user and for the
 * database's name are read here.
 */
import { getOrAdd } from "../../data/maps.ts";
import { wholeText } from "../../input/decode.ts";
import { withMachine } from "../../platform/guard.ts";
import { inputError } from "../../scenario/reading/diagnostics.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { isSentinel, startsFromOneCopy } from "../../scenario/services/replication.ts";
import {
  SERVER_STARTED,
  type MariadbSpec,
  type PostgresSpec,
  type RedisSpec,
} from "../../scenario/services/servers.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { shortHash } from "../../guests/programs/cache.ts";
import { hostOf, locate, requirePermission, type Host } from "../../guests/programs/host.ts";
import { ProgramProcess, type Observed } from "../../guests/programs/process.ts";
import type { Image, Sandbox } from "../../guests/programs/sandbox.ts";
import type { Observer } from "../../guests/programs/surroundings.ts";
import type { Instance, OpenService, ProjectFolder, ServiceKind } from "../../guests/contract/kind.ts";
import type { Engine } from "./engine.ts";
import { mariadbEngine } from "./mariadb/engine.ts";
import { postgresEngine } from "./postgres/engine.ts";
import { SUPERUSER, type InitFile } from "./postgres/init.ts";
import { redisEngine, sentinelEngine } from "./redis/engine.ts";

/** The engines by configuration, so that scenarios with the same one share prepared servers. */
const engines = new Map<string, Engine>();
/** An `Image` says how an instance's sandbox is set up. It is not a Docker image. */
const images = new Map<string, Image>();
const observers = new WeakMap<Host, (observed: Observed) => Observer>();

/**
 * The image for an engine's instances. Their data is copied from `afterJobs`, a folder with the server's data as the
 * scenario's jobs left it. Without that, the engine prepares the data once, and later instances copy the result.
 */
function imageOf(key: string, engine: Engine, afterJobs: string | undefined, cpuLimitMs?: number): Image {
  let source = afterJobs;
  const prepare = (sandbox: Sandbox): void => {
    const { cpSync, existsSync } = builtin("fs");
    if (source !== undefined && existsSync(source)) return cpSync(source, sandbox.data, { recursive: true });
    engine.prepare(sandbox, cpuLimitMs);
    // Further instances copy the result, for as long as this sandbox exists.
    source = `${sandbox.folder}/template/data`;
  };
  return getOrAdd(images, key + afterJobs, () => ({ project: undefined, installed: [engine.program.path], prepare }));
}

/** The folder with the data that the scenario's jobs left for this instance, if any. */
function dataAfterJobs({ service, run, ctx }: Instance): string | undefined {
  if (service.replication === undefined) return run.dataAfterJobs(ctx.self);
  return startsFromOneCopy(service) ? run.dataAfterJobs(service.name) : undefined;
}

function startServer(key: string, engine: Engine, instance: Instance): ProgramProcess {
  const limitMs = instance.ctx.machine.orchestrator?.programs?.cpuLimitMs;
  const host = hostOf(instance, imageOf(`${key} ${limitMs}`, engine, dataAfterJobs(instance), limitMs));
  const observe = getOrAdd(observers, host, () => engine.observers(host.sandbox));
  instance.ctx.emit(SERVER_STARTED, { version: engine.program.version });
  return new (engine.Process ?? ProgramProcess)(instance, host, { launch: engine.launch, observe });
}

/** The engine is created at first use, and shared by services with equal `configuration` and server paths. */
function openServer(service: ServiceConfig, configuration: unknown, create: () => Engine): OpenService {
  const { SPLITBRAIN_POSTGRES, SPLITBRAIN_REDIS, SPLITBRAIN_MARIADB } = process.env;
  const key = shortHash(JSON.stringify([configuration, SPLITBRAIN_POSTGRES, SPLITBRAIN_REDIS, SPLITBRAIN_MARIADB]));

  const withEngine = <Result>(act: (engine: Engine) => Result): Result => {
    try {
      requirePermission();
      if (!engines.has(key)) engines.set(key, withMachine(create));
      return act(engines.get(key) as Engine);
    } catch (error) {
      // `locate` turns a program's error into the error that ends the run, for this service.
      throw locate(service, error);
    }
  };
  return {
    start: (instance) => withEngine((engine) => startServer(key, engine, instance)),
    fingerprint: () => withEngine(({ program, launch }) => JSON.stringify([key, program.build, launch])),
  };
}

/** Reads an `init` file, or all `.sql` files in and below a folder. They are sorted by name, with numbers by value. */
function readInit(path: string, workspace: ProjectFolder): InitFile[] {
  const { readFileSync, readdirSync, statSync } = builtin("fs");
  const absolute = workspace.resolve(path);
  const read = (file: string): InitFile => ({
    file: displayPath(file),
    text: wholeText([readFileSync(file)], displayPath(file)),
  });

  if (!statSync(absolute).isDirectory()) return [read(absolute)];
  const entries = readdirSync(absolute, { recursive: true, encoding: "utf8" });
  // Migrations that undo others, such as `001.down.sql`, are skipped.
  const names = entries.filter((name) => /\.sql$/i.test(name) && !/(^|[/._-])(down|undo)\.sql$/i.test(name));
  if (names.length === 0) throw inputError(displayPath(absolute), "this `init` folder has no .sql file");

  const sortKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));
  return names.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1)).map((name) => read(`${absolute}/${name}`));
}

export const postgres: ServiceKind = {
  open(service, workspace) {
    const { spec, env } = service;
    const { init = [], settings = {}, ...rest } = spec as PostgresSpec;
    // These defaults are those of the Docker image.
    const user = rest.user ?? env["POSTGRES_USER"] ?? SUPERUSER;
    const database = rest.database ?? env["POSTGRES_DB"] ?? user;
    const initial = { user, database, files: init.flatMap((path) => readInit(path, workspace)) };
    const isReplicated = service.replication !== undefined;
    const configuration = ["postgres", initial, settings, isReplicated];
    return openServer(service, configuration, () => postgresEngine(initial, settings, isReplicated));
  },
};

export const redis: ServiceKind = {
  open(service) {
    const spec = service.spec as RedisSpec;
    if (isSentinel(service)) return openServer(service, ["sentinel", spec], () => sentinelEngine(spec));
    return openServer(service, ["redis", spec], () => redisEngine(spec));
  },
};

export const mariadb: ServiceKind = {
  open(service, workspace) {
    const { init = [], settings = {}, ...rest } = service.spec as MariadbSpec;
    // This default follows the Docker image's variables.
    const database = rest.database ?? service.env["MARIADB_DATABASE"] ?? service.env["MYSQL_DATABASE"] ?? "test";
    const files = init.flatMap((path) => readInit(path, workspace));
    return openServer(service, ["mariadb", database, files, settings], () => mariadbEngine(database, files, settings));
  },
};
