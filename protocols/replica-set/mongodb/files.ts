/**
 * Reads MongoDB's configuration: `rs.conf()`, the scripts that build it, connection strings, mongod.conf and Helm
 * values. A file has already been flattened into entries such as `members.0.host`. `interpret` says what one entry
 * means, and `beside(name)` looks up another entry of that file.
 *
 * `expand` turns a name as it is written into the preset's settings: `writeConcern.j` becomes `journal`. The setting
 * `members.2` with an empty value only says that this member exists.
 */
import type { FileEntry, FileMeaning, PresetFiles, RealSetting } from "../../../sim/protocol.ts";
import { asSettings, sizeOf } from "../../presets/index.ts";

/** The prefixes to strip from a setting's name: `config.settings.electionTimeoutMillis` loses the first two parts. */
const SECTIONS =
  /^(config\.|replSet(Initiate|Reconfig)\.)?(settings\.|setParameter\.|(defaultW|w)riteConcern\.|replicaSetConfigurationSettings\.configuration\.)?/;

const RENAMED = new Map(
  Object.entries({
    j: "journal",
    wtimeout: "wtimeoutMS",
    writeConcern: "w",
    readConcern: "readConcernLevel",
    "defaultReadConcern.level": "readConcernLevel",
    "readConcern.level": "readConcernLevel",
  }),
);

export function expand(written: string, value: string): RealSetting[] {
  const isConnectionString = /^mongodb(\+srv)?:\/\//.test(value);
  if (isConnectionString) {
    const afterCredentials = value.slice(value.lastIndexOf("@") + 1);
    const parameters = [...afterCredentials.matchAll(/[?&;](\w+)=([^&;\s]*)/g)];
    return parameters.flatMap(([, name, text]) => expand(name!, text!));
  }

  const name = written.replace(SECTIONS, "");
  const [, member, field = ""] = /^(members\.\d+)(?:\.(.+))?$/.exec(name) ?? [];
  const [, unmodelled] = /^members\.[^.]+\.(hidden|secondaryDelaySecs|slaveDelay)$/.exec(name) ?? [];
  if (member === undefined) return [[unmodelled ?? RENAMED.get(name) ?? name, value]];

  if (field === "priority" || field === "arbiterOnly" || field === "votes") return [[name, value]];

  const memberExists: RealSetting = [member, ""];
  if (field === "" || field === "_id") return [memberExists];
  return [memberExists, [field, value]];
}

/** The members for a Helm chart's `replicaCount`. Bitnami's chart adds an arbiter unless its values say otherwise. */
function membersOfChart({ name, text, beside }: FileEntry): FileMeaning[] {
  const prefix = name.slice(0, -"replicaCount".length);
  const architecture = beside(`${prefix}architecture`);
  if (architecture === "standalone") return [sizeOf(1)];
  if (architecture !== "replicaset") return [{ type: "size", count: Number(text), isComplete: false }];

  const hasArbiter = beside(`${prefix}arbiter.enabled`) !== "false";
  if (!hasArbiter || !/^[1-6]$/.test(text)) return [sizeOf(text)];

  const replicas = Array.from({ length: Number(text) }, (_, at): RealSetting => [`members.${at}`, ""]);
  return asSettings([...replicas, [`members.${text}.arbiterOnly`, "true"]]);
}

function interpret(entry: FileEntry): FileMeaning[] {
  const { syntax, name, text } = entry;
  if (name === "otherMembers") return [{ type: "unread", name: "members" }];
  // The size of the set, in Helm values and in operators' resources.
  if (/^(mongodb\.)?replicaCount$/.test(name)) return membersOfChart(entry);
  if (name === "spec.members") return [{ type: "size", count: Number(text), isComplete: true, name: "members" }];
  if (name === "spec.replsets.0.size") return [sizeOf(text)];
  if (name === "spec.arbiters" && text !== "0") return [{ type: "unread", name: "arbiterOnly" }];

  if (/^(electionTimeout|heartbeatInterval)Millis$/.test(name) && entry.beside("members.0.host") !== undefined) {
    return [{ type: "ignored", name, remedy: "MongoDB refuses it beside `members`, so put it under `settings`" }];
  }

  // The storage engine's `journal` is a different setting from the write concern's.
  if (name.startsWith("storage.journal.") || (syntax === "flag" && name === "journal")) {
    return [{ type: "unrelated", name: "journal" }];
  }

  const secondMemberKeys = ["1.host", "1._id"].map((second) => name.replace("0.host", second));
  const isOnlyMember =
    /(^|\.)members\.0\.host$/.test(name) &&
    [...secondMemberKeys, "otherMembers"].every((key) => entry.beside(key) === undefined);
  if (isOnlyMember) {
    return [...asSettings(expand(name, text)), { type: "size", count: 1, isComplete: true, name: "members" }];
  }

  const isEmbeddedShortName = syntax !== "key" && name.length <= 1 && entry.isEmbedded;
  return isEmbeddedShortName ? [] : asSettings(expand(name, text));
}

export const files: PresetFiles = {
  formats: ["mongosh"],
  // Text that identifies a file as MongoDB's.
  markers:
    /^(\S*\.)?(members\.\d|electionTimeoutMillis |replication\.replSetName|replSet |storage\.dbPath|MONGO(DB)?_|replsets\.\w+\.size |kind MongoDBCommunity)| mongodb(\+srv)?:\/\//,
  interpret,
  notInFiles: [],
};
