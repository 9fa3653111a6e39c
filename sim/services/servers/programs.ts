/** Finds the installed servers. */
import { builtin } from "../../platform/machine.ts";
import { requirePlatform } from "../../guests/programs/build.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { findIn, isFile, pathFolders } from "../../guests/programs/search-path.ts";

export interface Installation {
  /** Such as `PostgreSQL 15.18`. */
  readonly version: string;
  readonly major: number;
  readonly path: string;
  /** Changes when the server is reinstalled. */
  readonly build: string;
}

const DEBIAN_POSTGRES = "/usr/lib/postgresql";

const products = {
  postgres: {
    title: "PostgreSQL",
    variable: "SPLITBRAIN_POSTGRES",
    files: ["postgres"],
    install: "`sudo apt-get install postgresql` or `conda install -c conda-forge postgresql`",
    oldest: 14,
  },
  redis: {
    title: "Redis",
    variable: "SPLITBRAIN_REDIS",
    files: ["redis-server", "valkey-server"],
    install: "`sudo apt-get install redis-server` or `conda install -c conda-forge redis-server`",
    oldest: 7,
  },
  mariadb: {
    title: "MariaDB",
    variable: "SPLITBRAIN_MARIADB",
    files: ["mariadbd"],
    install: "`sudo apt-get install mariadb-server-core`",
    oldest: 10,
  },
};
export type Product = keyof typeof products;

/** The newest first. */
function debianFolders(): string[] {
  const { existsSync, readdirSync } = builtin("fs");
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES) : [];
  return versions.sort((a, b) => Number(b) - Number(a)).map((version) => `${DEBIAN_POSTGRES}/${version}/bin`);
}

function locate(product: Product): string {
  const { title, variable, files, install } = products[product];
  requirePlatform(`a ${title} server`);
  const named = process.env[variable];
  if (named) {
    const found = isFile(named) ? named : findIn(files, [named, `${named}/bin`]);
    if (found !== undefined) return found;
    throw new ProgramError(`${variable} is ${named}, which is not \`${files[0]}\` or a folder that contains it`);
  }
  const found = findIn(files, [...pathFolders(), ...(product === "postgres" ? debianFolders() : ["/usr/sbin"])]);
  if (found !== undefined) return found;
  const hint = `Install it with ${install}, or set ${variable} to the path of \`${files[0]}\`.`;
  throw new ProgramError(`${title} is not installed`, hint);
}

/** For a command beside a server: it finds that server's own client first. */
export const clientPath = ({ path }: Installation): string =>
  `${builtin("path").dirname(path)}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;

/** Throws a ProgramError that says how to install the server. */
export function findProgram(product: Product): Installation {
  const { title, variable, install, oldest } = products[product];
  const found = builtin("path").resolve(locate(product));
  // Redis chooses its mode by the name that it is called by. PostgreSQL looks for its files beside the real program.
  const path = product === "redis" ? found : builtin("fs").realpathSync(found);
  const hint = `Install ${title} with ${install}, and set ${variable} to its path.`;
  const { stdout } = builtin("child_process").spawnSync(path, ["--version"], { env: {}, timeout: 30_000 });
  const text = String(stdout).replace(/^.* Ver (\S+)-(MariaDB)/, "$2 $1");
  const [, name, number, major] = /(PostgreSQL|Redis|Valkey|MariaDB)\D*((\d+)[\w.]*)/.exec(text) ?? [];
  if (name?.replace("Valkey", "Redis") !== title) throw new ProgramError(`${path} is not a ${title} server`, hint);
  if (Number(major) < oldest) throw new ProgramError(`${name} ${number} is too old: use ${oldest} or newer`, hint);
  const { size, mtimeMs } = builtin("fs").statSync(path);
  return { version: `${name} ${number}`, major: Number(major), path, build: `${path} ${size} ${mtimeMs}` };
}
