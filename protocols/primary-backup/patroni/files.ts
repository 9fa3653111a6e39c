/**
 * Interprets a user's Patroni and PostgreSQL configuration files, as Patroni's config.py and global_config.py do.
 *
 * Patroni has two configurations. The dynamic one is shared by all members through the DCS (a store such as etcd).
 * The local one is a member's patroni.yml, which has dynamic settings only under `bootstrap.dcs`. A known setting
 * in the wrong section, such as `ttl` at the top of a local file, is reported as ignored, with the place where it
 * belongs.
 *
 * `interpret` gets each entry of a file, and returns its meanings, or none if it is irrelevant. An entry's `syntax`
 * is "key" in YAML, and `beside(name)` looks up another setting of the same document.
 */
import type { FileEntry, FileMeaning, PresetFiles, RealSetting } from "../../../sim/protocol.ts";
import { asListed, asSettings, firstWord, lowerCase, sizeOf } from "../../presets/index.ts";

const DYNAMIC =
  /^(ttl|loop_wait|retry_timeout|synchronous_(mode|mode_strict|node_count)|failsafe_mode|maximum_lag_on_failover)$/;
const IN_POSTGRESQL_SECTION = /^(use_pg_rewind|remove_data_directory_on_diverged_timelines)$/;
const PARAMETER =
  /^(synchronous_(commit|standby_names)|wal_(sender_timeout|receiver_timeout|writer_delay)|recovery_min_apply_delay)$/;
const TAG = /^(nofailover|nosync)$/;
const SECTION = /^(bootstrap|dcs|postgresql|parameters|tags|etcd3?|consul|zookeeper|kubernetes|restapi|watchdog)(\.|$)/;
/** Only a member's own file has these. A file without them is the output of `patronictl show-config`. */
const LOCAL_KEYS = ["scope", "name", "restapi.listen", "postgresql.data_dir", "postgresql.listen"];
/** A file with one of these is a postgresql.conf. */
const SERVER_KEYS = ["listen_addresses", "max_connections", "shared_buffers", "wal_level", "hot_standby"];
/** The prefix that operators and Helm charts add to a key, such as `spec.patroni.dynamicConfiguration.`. */
const WRAPPER = /^(.*\.(?=bootstrap\.dcs\.)|(spec\.)?(patroni\.)?(dynamicConfiguration\.)?)/;

/** The names that Crunchy Data's operator uses. */
const RENAMED = new Map([
  ["leaderLeaseDurationSeconds", "ttl"],
  ["syncPeriodSeconds", "loop_wait"],
]);

/**
 * Strips the sections from a setting's name: `bootstrap.dcs.ttl` becomes `ttl`. If the value is a connection URL,
 * only its `connect_timeout` is read.
 */
export function expand(written: string, value: string): RealSetting[] {
  if (/^(jdbc:)?postgres(ql)?:\/\//.test(value)) {
    return [...value.matchAll(/[?&](connect_timeout)=(\d+)/g)].map(([, name, time]) => [name!, time!]);
  }
  const name = written
    .replace(WRAPPER, "")
    .replace(/^(bootstrap\.)?(dcs\.)?(postgresql\.)?(parameters\.|recovery_conf\.)?/, "");
  return [[RENAMED.get(name) ?? name, value]];
}

/** Each priority, and the tag that it implies if it is 0 or less. */
const IMPLIED_TAGS = new Map([
  ["failover_priority", "nofailover"],
  ["sync_priority", "nosync"],
]);
/** The unquoted words that PyYAML reads as false or as zero. */
const FALSY = /^([Ff]alse|FALSE|[Nn]o|NO|[Oo]ff|OFF|0)$/;
const PLACEHOLDER = /[${%<]/;

/** For a setting that Patroni passes to Python's `bool`, for which any string but the empty one is true, even "false". */
function truthOf(text: string, isQuoted = false): string {
  const isMissing = text === "" && !isQuoted;
  if (isMissing || PLACEHOLDER.test(text)) return text;
  return String(isQuoted ? text !== "" : !FALSY.test(text));
}

/** The meaning of a member's tag, as in Patroni's tags.py. `beside` takes a name such as `tags.nosync`. */
export function memberTag(
  path: string,
  text: string,
  { isQuoted, beside }: Pick<FileEntry, "isQuoted" | "beside">,
): FileMeaning | undefined {
  const name = path.replace(/^tags\./, "");
  if (TAG.test(name)) return { type: "member", name, text: truthOf(text, isQuoted) };

  const tag = IMPLIED_TAGS.get(name);
  // Patroni rounds a fraction, and 0.5 to 0.
  const isBarred = text !== "" && Number(text) <= 0.5;
  if (tag === undefined || !isBarred) return undefined;

  const stated = beside(`tags.${tag}`);
  if (!stated) return { type: "member", name: tag, text: "true" };
  return FALSY.test(stated)
    ? { type: "ignored", name, remedy: `\`${tag}\` overrides it, so remove one of them` }
    : { type: "unrelated", name };
}

/**
 * A pattern for the sections in which a setting is valid, and the section to recommend. Undefined for an unknown
 * name.
 */
function sectionsOf(name: string, isLocal: boolean): readonly [valid: RegExp, advised: string] | undefined {
  if (DYNAMIC.test(name)) return isLocal ? [/^bootstrap\.dcs$/, "bootstrap.dcs"] : [/^((bootstrap\.)?dcs)?$/, ""];
  if (IN_POSTGRESQL_SECTION.test(name)) return [/^((bootstrap\.)?dcs\.)?postgresql$/, "postgresql"];
  if (TAG.test(name)) return [/^tags$/, "tags"];
  if (!PARAMETER.test(name)) return undefined;
  return [/^((bootstrap\.)?dcs\.)?postgresql\.(parameters|recovery_conf)$/, "postgresql.parameters"];
}

/** A setting's path in the dynamic configuration: ["postgresql", "use_pg_rewind"] for `use_pg_rewind`. */
export function keysOf(name: string): string[] {
  const [, advised] = sectionsOf(name, false)!;
  return [...advised.split(".").filter(Boolean), name];
}

/** The meaning of a YAML key: the cluster's size, a tag, a setting, or a setting in the wrong place. */
function interpretKey({ name: written, keys, text, isQuoted = false, beside }: FileEntry): FileMeaning[] {
  if (written === "spec.numberOfInstances" || written === "replicaCount") return [sizeOf(text)];
  if (/^spec\.instances\.\d+\.replicas$/.test(written)) {
    // The count covers the whole cluster only if there is no second set of instances.
    return [{ type: "size", count: Number(text), isComplete: beside("spec.instances.1.name") === undefined }];
  }
  if (written === "name") return [{ type: "identity", isStandby: false }];

  const path = written.replace(WRAPPER, "");
  const name = path.split(".").at(-1)!;
  const section = path.slice(0, -name.length - 1);
  const isLocal = path === written && LOCAL_KEYS.some((key) => beside(key) !== undefined);
  const besideInWrapper = (other: string) => beside(written.slice(0, -path.length) + other);
  const tag = section === "tags" ? memberTag(name, text, { isQuoted, beside: besideInWrapper }) : undefined;
  if (tag !== undefined) return [tag];

  const [valid, advised] = sectionsOf(name, isLocal) ?? [];
  if (valid === undefined) return asSettings(expand(path, text));

  // A flat key such as `bootstrap.dcs.ttl: 30` has the right path, but Patroni expects nested mappings.
  const pathKeys = keys?.slice(-path.split(".").length);
  const isDotted = pathKeys?.some((key) => key.includes(".") && path.includes(key));
  if (isDotted && valid.test(section) && (isLocal || keys![0] === "bootstrap")) {
    return [{ type: "ignored", name, remedy: "Patroni does not split a key at its dots, so nest the keys" }];
  }

  // The setting is in a valid section. A member's local `postgresql` section ranks higher, to override the dynamic
  // one.
  if (valid.test(section)) {
    const rank = Number(isLocal && section.startsWith("postgresql"));
    return asSettings([[name, IN_POSTGRESQL_SECTION.test(name) ? truthOf(text, isQuoted) : text]], rank);
  }

  // A bare name outside a local file comes from the user's own list of settings, which needs no sections.
  if (written === name && !isLocal && !TAG.test(name)) return asListed([[name, text]]);
  // A section that Patroni does not have belongs to some other program.
  if (section !== "" && !SECTION.test(section)) return [];

  const dynamicPlace = isLocal ? `\`${advised}\`` : "the dynamic configuration";
  const remedy = DYNAMIC.test(name)
    ? `put it directly under ${dynamicPlace}, or use \`patronictl edit-config\``
    : `put it under \`${advised}\``;
  return [{ type: "ignored", name, remedy }];
}

/** An entry that is no YAML key, such as a line, a flag or an environment variable, is for PostgreSQL or libpq. */
function interpret(entry: FileEntry): FileMeaning[] {
  const { syntax, text, file = "", beside } = entry;
  if (syntax === "key") return interpretKey(entry);

  // PostgreSQL ignores the case of its parameters.
  const isParameter = !entry.isEmbedded && PARAMETER.test(lowerCase(entry.name));
  const name = isParameter ? lowerCase(entry.name) : entry.name;
  const isServerFile = /postgres[^/\\]*\.conf/.test(file) || SERVER_KEYS.some((key) => beside(key) !== undefined);
  if (syntax === "line" && /^include(_if_exists|_dir)?$/.test(name)) return [{ type: "include", path: text }];
  if (name === "PGCONNECT_TIMEOUT") return asSettings([["connect_timeout", text]]);

  // One of Patroni's own settings. It has no effect in a postgresql.conf, but counts in a user's list of settings.
  if (DYNAMIC.test(name) || IN_POSTGRESQL_SECTION.test(name)) {
    if (syntax !== "line" || entry.isEmbedded) return [];
    const remedy = "it is no parameter of PostgreSQL, so put it in patroni.yml";
    return isServerFile ? [{ type: "ignored", name, remedy }] : asListed([[name, text]]);
  }

  const mayBeSetting = !/[A-Z]/.test(name) || text.includes("://");
  if (!mayBeSetting) return [];

  const value = syntax === "flag" && !text.includes("(") ? firstWord(text) : text;
  return asSettings(expand(name, value));
}

export const files: PresetFiles = {
  formats: ["yaml-1.1"], // Patroni uses PyYAML.
  markers:
    /^(\S*\.)?(bootstrap\.dcs\.|patroni\.|PATRONI_|SPILO_|loop_wait |retry_timeout |use_pg_rewind |synchronous_\w+ |wal_(level|sender_timeout) |postgresql\.(data_dir|parameters)\b)/,
  interpret,
  notInFiles: ["reads", "members", "config"],
};
