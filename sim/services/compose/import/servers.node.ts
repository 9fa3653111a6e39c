/**
 * Maps a container of PostgreSQL, Redis or MariaDB to the server installed on this machine. It keeps the database,
 * the PostgreSQL user, SQL init scripts and command-line settings.
 *
 * Omitted: the image's version and extensions, password variables, configuration files, init scripts that are not
 * SQL, and settings for addresses and paths.
 *
 * The result has the service's `keys` for the scenario, `notes` for the user, and what is `missing` on this machine.
 * `paths.written` gives a path in the scenario's form, such as `./db/schema.sql`.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { isFile, isFolder } from "../files.ts";
import { environmentOf } from "../project.ts";
import { wordsOf, type Variables } from "../values.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import { findProgram, type Product } from "../../servers/programs.ts";
import { imageName, type Container } from "./container.node.ts";
import type { Mapped, Paths } from "./mapped.node.ts";

const INIT_FOLDER = "/docker-entrypoint-initdb.d";
/** The plain images. The others in `IMAGES`, such as `postgis`, add extensions. */
const WITHOUT_EXTENSIONS = /^(postgres|postgresql|redis|valkey|mariadb)$/;
const IMAGES: readonly (readonly [Product, RegExp])[] = [
  ["postgres", /^(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?)$/],
  ["redis", /^(redis|valkey|redismod|redis-stack(-server)?)$/],
  ["mariadb", /^mariadb$/],
];
/** Splitbrain chooses these itself. */
const RESERVED_SETTINGS =
  /^(port|bind|dir|logfile|daemonize|protected-mode|listen_addresses|config_file|hba_file|data_directory|bind_address|datadir|socket|ssl.*)$/;

/** Undefined for any other image, and for one that runs a client such as `psql`. */
export function serverOf(container: Container, paths: Paths): Mapped | undefined {
  const name = imageName(container);
  // The command line, with the script of `sh -c "…"` split into words.
  const words = [...container.entrypoint, ...container.command].flatMap((word, at, line) => {
    const isShellScript = line[at - 1] === "-c" && line[at - 2]?.endsWith("sh") === true;
    return isShellScript ? wordsOf(word) : [word];
  });
  // Without a command, or with only options, the image starts its server.
  const isServer =
    words.length === 0 ||
    words[0]?.startsWith("-") ||
    words.some((word) => /^(postgres|mysqld|mariadbd)$|-server$/.test(word));
  const product = IMAGES.find(([, pattern]) => pattern.test(name))?.[0];
  if (!isServer || words.includes("psql") || product === undefined) return undefined;

  const { keys, notes } = product === "redis" ? redisServer(words) : sqlServer(product, container, words, paths);
  const extensions = WITHOUT_EXTENSIONS.test(name)
    ? []
    : [`The installed server needs the extensions of ${container.image.base}.`];
  return { keys, notes: [...extensions, ...notes], missing: missingServer(product) };
}

function missingServer(product: Product): string[] {
  try {
    findProgram(product);
    return [];
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return [`${error.message}. ${error.hint ?? ""}`.trim()];
  }
}

/** The keys for PostgreSQL or MariaDB, from the image's variables, its init scripts and its command line. */
function sqlServer(product: Product, container: Container, words: readonly string[], paths: Paths): Mapped {
  const env: Variables = { ...container.image.env, ...environmentOf(container.service) };
  // The installed MariaDB accepts any user.
  const user = product === "postgres" ? env["POSTGRES_USER"] || env["POSTGRESQL_USERNAME"] : undefined;
  const database =
    product === "postgres"
      ? env["POSTGRES_DB"] || env["POSTGRESQL_DATABASE"]
      : env["MARIADB_DATABASE"] || env["MYSQL_DATABASE"];

  const scripts = container.mounts
    .filter(({ target }) => target.startsWith(INIT_FOLDER))
    .toSorted((first, second) => (first.target < second.target ? -1 : 1))
    .flatMap(({ source }) => (isFolder(source) ? filesIn(source) : [source]));
  const init = [...new Set(scripts)].filter((path) => path.endsWith(".sql") && isFile(path));
  const skipped = scripts.filter((path) => !init.includes(path)).map(paths.written);

  // A setting is `--name=value` or `-c name=value`.
  const pairs = words.flatMap((word, at) => {
    const [, name, value] = /^(?:--|-c ?)?([\w.-]+)=(.*)$/s.exec(word) ?? [];
    const isSetting = word.startsWith("-") || words[at - 1] === "-c";
    return isSetting && name !== undefined ? [[name.replaceAll("-", "_"), value ?? ""] as const] : [];
  });
  const { keys, notes } = settingsOf(pairs);

  const spec = { ...(user && { user }), ...(database && { database }), ...keys };
  const skippedNotes =
    skipped.length > 0 ? [`Not run, because \`init\` takes only existing SQL files: ${skipped.join(", ")}.`] : [];
  if (init.length > 0) Object.assign(spec, { init: init.map(paths.written) });
  return { keys: { [product]: spec }, notes: [...notes, ...skippedNotes] };
}

const filesIn = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => !name.startsWith("."))
    .toSorted()
    .map((name) => join(folder, name));

function redisServer(words: readonly string[]): Mapped {
  // A directive is `--name`, followed by its values up to the next directive.
  const pairs = words.flatMap((word, at) => {
    if (!word.startsWith("--")) return [];
    const end = words.findIndex((other, index) => index > at && other.startsWith("--"));
    const following = words.slice(at + 1, end < 0 ? undefined : end);
    const [name = "", ...values] = [...word.slice(2).split(" "), ...following];
    return [[name, values.join(" ")] as const];
  });

  const { keys, notes } = settingsOf(pairs);
  const file = words.find((word) => word.endsWith(".conf"));
  const unread = file === undefined ? [] : [`${file} was not read. Put its directives under \`settings\`.`];
  return { keys: { redis: keys }, notes: [...notes, ...unread, ...durabilityNotes(new Map(pairs))] };
}

/**
 * The installed Redis syncs every write by default, and a stock image does not. Says so, unless the command
 * decides.
 */
function durabilityNotes(given: ReadonlyMap<string, string>): string[] {
  const appendOnly = given.get("appendonly")?.toLowerCase();
  if (appendOnly === "no") return [];
  if (appendOnly !== undefined && given.has("appendfsync")) return [];

  const behaviour = appendOnly === undefined ? "logs every write" : "syncs every write";
  const stock = appendOnly === undefined ? "appendonly: no" : "appendfsync: everysec";
  return [
    `This Redis ${behaviour}, so it is more durable than a stock image. To lose writes as that does, put \`${stock}\` under \`settings\`.`,
  ];
}

function settingsOf(pairs: readonly (readonly [string, string])[]): Mapped {
  const kept = pairs.filter(([name]) => !RESERVED_SETTINGS.test(name));
  const dropped = pairs.filter((pair) => !kept.includes(pair)).map((pair) => pair.join(" "));
  return {
    keys: kept.length > 0 ? { settings: Object.fromEntries(kept) } : {},
    notes: dropped.length > 0 ? [`The server uses its default port and files. Not mapped: ${dropped.join(", ")}.`] : [],
  };
}
