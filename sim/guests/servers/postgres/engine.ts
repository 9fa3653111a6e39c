/** How PostgreSQL is set up and started. */
import { seconds } from "../../../protocol.ts";
import { builtin } from "../../async/machine.ts";
import { ensureEntry, shortHash } from "../cache.ts";
import { refuseSettings, type Engine, type Settings } from "../engine.ts";
import { findProgram, type Program } from "../programs.ts";
import { failedToStart, SetUpServer } from "../set-up.ts";
import { INHERITED_CACHE, type Supervisor } from "../supervisor.ts";
import { initialize, SUPERUSER, type Initial } from "./init.ts";
import { PostgresObserver } from "./observer.ts";

const PORT = 5432;
const SIGINT = 2;

const INITDB = [
  ...["--pgdata=data", `--username=${SUPERUSER}`, "--auth-local=trust", "--auth-host=reject", "--no-sync"],
  ...["--encoding=UTF8", "--locale=C", "--lc-ctype=C.UTF-8", "--wal-segsize=1"],
];

/** A scenario may change these. They make a start cheap, and an idle server quiet. */
const defaults: Settings = {
  shared_buffers: "8MB",
  max_files_per_process: 100,
  autovacuum: "off",
  jit: "off",
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  max_logical_replication_workers: 0,
  bgwriter_delay: "10s",
  wal_writer_delay: "10s",
  min_wal_size: "2MB",
  wal_recycle: "off",
  timezone: "UTC",
};

const fixed = ({ major }: Program): Settings => ({
  listen_addresses: "",
  port: PORT,
  unix_socket_directories: "..",
  dynamic_shared_memory_type: "mmap",
  huge_pages: "off",
  // The library skips the flush, and reports it: that is how a commit is recognized.
  fsync: "on",
  wal_sync_method: "fdatasync",
  recovery_init_sync_method: "syncfs",
  ...(major >= 18 && { io_method: "sync" }),
});

const RESERVED =
  /^(listen.addresses|port|unix.socket.*|.*shared.memory.type|huge.pages|fsync|.*sync.method|io.method|ssl|logging.collector|.*.(directory|file))$/i;

/** initdb takes seconds, so its result is cached for each build of the server. */
function createCluster(program: Program, supervisor: Supervisor): void {
  const { cpSync, statSync } = builtin("fs");
  const { size, mtimeMs } = statSync(program.path);
  const name = `cluster-${shortHash(JSON.stringify([program, size, mtimeMs, INITDB]))}`;
  ensureEntry(`${supervisor.cache}/${name}`, (folder) => {
    const initdb = builtin("path").join(program.path, "../initdb");
    if (supervisor.request("run", [initdb, ...INITDB]).events[0]?.id !== 0) throw failedToStart("initdb", supervisor);
    cpSync(`${supervisor.folder}/data`, folder, { recursive: true });
  });
  supervisor.request("mirror", [`${INHERITED_CACHE}/${name}`, "data"]);
}

export function postgresEngine(initial: Initial, settings: Settings): Engine {
  refuseSettings(settings, RESERVED);
  const program = findProgram("postgres");
  const all = Object.entries({ ...defaults, ...settings, ...fixed(program) });
  const engine: Engine = {
    program,
    port: PORT,
    socket: `.s.PGSQL.${PORT}`,
    command: [program.path, "-D", "data", ...all.flatMap(([name, value]) => ["-c", `${name}=${value}`])],
    stopSignal: SIGINT, // A fast shutdown, as in the Docker image.
    keepAliveNs: seconds(Number(/^(\d+)s?$/.exec(String(settings["tcp_keepalives_idle"]))?.[1]) || 7200),
    prepare(supervisor) {
      createCluster(program, supervisor);
      const server = new SetUpServer(engine, supervisor);
      initialize(server, initial);
      server.stop();
    },
    observers: () => (boot) => new PostgresObserver(boot),
  };
  return engine;
}
