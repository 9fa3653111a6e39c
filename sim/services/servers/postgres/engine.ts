/**
 * How PostgreSQL is set up and started. The real server runs, but without TLS, Unix sockets or passwords.
 * By default it also runs without autovacuum, JIT and parallel workers.
 */
import { builtin } from "../../../platform/machine.ts";
import { buildFolder } from "../../../guests/programs/build.ts";
import { cacheFolder, ensureEntry, shortHash } from "../../../guests/programs/cache.ts";
import type { Sandbox } from "../../../guests/programs/sandbox.ts";
import { refuseSettings, type Engine, type Settings } from "../engine.ts";
import { clientPath, findProgram, type Installation } from "../programs.ts";
import { SetUp } from "../set-up.ts";
import { initialize, PORT, SUPERUSER, type Initial } from "./init.ts";
import { PostgresMember } from "./member.ts";
import { PostgresObserver } from "./observer.ts";

/** A fast shutdown, as in the Docker image. */
const SIGINT = 2;
const ENV = { PATH: "/usr/bin:/bin", TZ: "UTC" };

const INITDB = [
  ...["--pgdata=/data", `--username=${SUPERUSER}`, "--auth=trust", "--no-sync"],
  ...["--encoding=UTF8", "--locale=C", "--lc-ctype=C.UTF-8", "--wal-segsize=1"],
];
const ACCESS = "host all all all trust\nhost replication all all trust\n";

/** A scenario may change these. They make a start cheap, and an idle server quiet. `../../../../scenarios/manual/programs/databases.md` lists them. */
const defaults: Settings = {
  shared_buffers: "8MB",
  max_files_per_process: 100,
  autovacuum: "off",
  jit: "off",
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  max_logical_replication_workers: 0,
  bgwriter_delay: "10s",
  min_wal_size: "2MB",
  wal_recycle: "off",
  recovery_init_sync_method: "syncfs",
};

/** A standby that was away finds the WAL that it needs, and one that lost its connection soon tries again. */
const replicationDefaults: Settings = { wal_keep_size: "1GB", wal_retrieve_retry_interval: "500ms" };

const fixed = ({ major }: Installation): Settings => ({
  listen_addresses: "0.0.0.0",
  port: PORT,
  unix_socket_directories: "",
  huge_pages: "off",
  ...(major >= 18 && { io_method: "sync" }),
});

const RESERVED =
  /^(listen.addresses|port|unix.socket.*|.*shared.memory.type|huge.pages|io.method|ssl|logging.collector|.*.(directory|file))$/i;

/** initdb takes seconds, so its result is cached for each build of the server. */
function createCluster(program: Installation, sandbox: Sandbox): void {
  const { cpSync, writeFileSync } = builtin("fs");
  const entry = `${cacheFolder()}/cluster-${shortHash(JSON.stringify([program.build, INITDB, buildFolder()]))}`;
  ensureEntry(entry, (folder) => {
    const path = builtin("path").join(program.path, "../initdb");
    new SetUp(sandbox, { path, argv: [path, ...INITDB], env: ENV, stopSignal: SIGINT }, "initdb").awaitExit();
    writeFileSync(`${sandbox.data}/pg_hba.conf`, ACCESS);
    cpSync(sandbox.data, folder, { recursive: true });
  });
  cpSync(entry, sandbox.data, { recursive: true });
}

/** A crash during start-up can leave it. The server then refuses to start until an operator removes it. */
function removeEmptyLockFile(sandbox: Sandbox): void {
  const { rmSync, statSync } = builtin("fs");
  sandbox.withData("remove an empty lock file", (data) => {
    const file = `${data}/postmaster.pid`;
    if (statSync(file, { throwIfNoEntry: false })?.size === 0) rmSync(file);
  });
}

export function postgresEngine(initial: Initial, settings: Settings, isReplicated: boolean): Engine {
  refuseSettings(settings, RESERVED);
  if (isReplicated) {
    refuseSettings(settings, /^(primary.(conninfo|slot.name)|hot.standby)$/i, "replication connections");
  }
  const program = findProgram("postgres");
  const effectiveSettings = Object.entries({
    ...defaults,
    ...(isReplicated && replicationDefaults),
    ...settings,
    ...fixed(program),
  });
  const argv = [
    program.path,
    "-D",
    "/data",
    ...effectiveSettings.flatMap(([name, value]) => ["-c", `${name}=${value}`]),
  ];
  const slots = Number(settings["max_connections"] ?? 100) - Number(settings["superuser_reserved_connections"] ?? 3);
  const clientEnv = {
    PATH: clientPath(program),
    PGHOST: "127.0.0.1",
    PGUSER: initial.user,
    PGDATABASE: initial.database,
  };
  const launch = { path: program.path, argv, env: ENV, clientEnv, stopSignal: SIGINT };
  return {
    program,
    launch,
    Process: isReplicated ? PostgresMember : undefined,
    prepare(sandbox, cpuLimitMs) {
      createCluster(program, sandbox);
      // No standby exists yet that could confirm a commit.
      const alone = isReplicated ? { ...launch, argv: [...argv, "-c", "synchronous_commit=local"] } : launch;
      const server = new SetUp(sandbox, alone, program.version, cpuLimitMs);
      initialize(server, initial, program);
      server.stop();
    },
    observers: (sandbox) => (observed) => {
      removeEmptyLockFile(sandbox);
      return new PostgresObserver(observed, slots);
    },
  };
}
