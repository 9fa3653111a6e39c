/** How MariaDB is set up and started. */
import { builtin } from "../../../platform/machine.ts";
import { buildFolder } from "../../../guests/programs/build.ts";
import { cacheFolder, ensureEntry, shortHash } from "../../../guests/programs/cache.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import { EPOCH_SECONDS } from "../../../guests/programs/messages.ts";
import type { Sandbox } from "../../../guests/programs/sandbox.ts";
import { isFile } from "../../../guests/programs/search-path.ts";
import { refuseSettings, unobserved, type Engine, type Settings } from "../engine.ts";
import type { InitFile } from "../postgres/init.ts";
import { clientPath, findProgram, type Installation } from "../programs.ts";
import { requireVirtualTime, SetUp } from "../set-up.ts";
import { PORT, Session, withoutDelimiters } from "./session.ts";

const SIGTERM = 15;
const ENV = { TZ: "UTC" };

/** A scenario may change these. They make a start cheap. */
const defaults: Settings = {
  innodb_buffer_pool_size: "16M",
  innodb_log_file_size: "4M",
  innodb_log_buffer_size: "2M",
  innodb_buffer_pool_load_at_startup: 0,
  innodb_buffer_pool_dump_at_shutdown: 0,
  aria_pagecache_buffer_size: "1M",
  key_buffer_size: "1M",
  character_set_server: "utf8mb4",
};

const fixed: Settings = {
  datadir: "/data",
  tmpdir: "/tmp",
  port: PORT,
  bind_address: "0.0.0.0",
  socket: "",
  pid_file: "/tmp/mariadb.pid",
  skip_grant_tables: 1,
  skip_name_resolve: 1,
  innodb_use_native_aio: 0,
  innodb_flush_method: "fsync",
  innodb_temp_data_file_path: "ibtmp1:3M:autoextend",
};

const RESERVED =
  /^(.*dir|port|bind.address|socket|pid.file|skip.(grant.tables|name.resolve|networking)|ssl.*|innodb.(use.native.aio|flush.method|.*.path))$/i;

const argumentsOf = (program: Installation, settings: Settings): string[] => [
  ...[program.path, "--no-defaults", `--basedir=${builtin("path").join(program.path, "../..")}`],
  ...Object.entries({ ...defaults, ...settings, ...fixed }).map(([name, value]) => `--${name}=${value}`),
];

/** The schema `mysql`, as `mariadb-install-db` creates it. It is cached for each build of the server. */
function createSystemTables(program: Installation, sandbox: Sandbox): void {
  const { cpSync, readFileSync, writeFileSync } = builtin("fs");
  const argv = [...argumentsOf(program, {}), "--bootstrap"];
  const entry = `${cacheFolder()}/mariadb-${shortHash(JSON.stringify([program.build, argv, buildFolder()]))}`;
  ensureEntry(entry, (folder) => {
    const script = ["mysql/mysql", "mariadb/mariadb", "mysql/mariadb", "mariadb/mysql"]
      .map((name) => builtin("path").join(program.path, `../../share/${name}_system_tables.sql`))
      .find(isFile);
    if (script === undefined) throw new ProgramError(`the script for the system tables of ${program.path} is missing`);
    writeFileSync(`${sandbox.data}/system.sql`, `CREATE DATABASE mysql;\nUSE mysql;\n${readFileSync(script, "utf8")}`);
    const shell = ["sh", "-c", 'exec "$@" </data/system.sql', "sh", ...argv];
    new SetUp(sandbox, { path: "/bin/sh", argv: shell, env: ENV, stopSignal: SIGTERM }, program.version).awaitExit();
    builtin("fs").rmSync(`${sandbox.data}/system.sql`);
    cpSync(sandbox.data, folder, { recursive: true });
  });
  cpSync(entry, sandbox.data, { recursive: true });
}

export function mariadbEngine(database: string, files: readonly InitFile[], settings: Settings): Engine {
  refuseSettings(settings, RESERVED);
  const program = findProgram("mariadb");
  const clientEnv = { PATH: clientPath(program), MYSQL_HOST: "127.0.0.1" };
  const launch = { path: program.path, argv: argumentsOf(program, settings), env: ENV, clientEnv, stopSignal: SIGTERM };
  const name = `\`${database.replaceAll("`", "``")}\``;
  return {
    program,
    launch,
    prepare(sandbox, cpuLimitMs) {
      createSystemTables(program, sandbox);
      const server = new SetUp(sandbox, launch, program.version, cpuLimitMs);
      const session = new Session(server);
      session.run(`CREATE DATABASE IF NOT EXISTS ${name}`);
      for (const { file, text } of files) session.run(`USE ${name}; ${withoutDelimiters(text)}`, file);
      const clock = session.run("DO SLEEP(1); SELECT UNIX_TIMESTAMP()");
      requireVirtualTime(
        program,
        server.nowNs >= 1e9 && clock.includes(`${EPOCH_SECONDS + Math.floor(server.nowNs / 1e9)}`),
      );
      server.stop();
    },
    observers: () => () => unobserved,
  };
}
