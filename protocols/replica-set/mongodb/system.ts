/**
 * What `assess` knows of real MongoDB: how to find the members of a replica set, and its arbiters, in Compose files
 * and operators' manifests, and how to describe a configuration.
 */
import { ms, type ClusterLayout, type DeployedFiles, type RealSystem } from "../../../sim/protocol.ts";
import { countIn, entryNamed, isBefore, serversBy, versionOf } from "../../presets/index.ts";
import { options, translate, type Settings } from "./settings.ts";

/** Selects the containers that run mongod. `tools` matches the commands of clients, which may use the same image. */
const servers = serversBy({
  image: /^(mongo(db)?(-sharded|-(community|enterprise)-server)?|percona-server-mongodb)$/,
  program: /(^|[\s/])mongod( +-|$)/,
  file: /^mongod[-_]?\d*\.conf$/,
  tools: /(^|\s)mongo(sh|s|import|restore|dump)? /,
  variable: /^MONGODB_REPLICA_SET_MODE$/,
});

const MAX_MEMBERS = 50;
const SHARDED = "the cluster is sharded, and only one replica set is simulated";

function membersOf(replicas: number, arbiters: number): ClusterLayout {
  const length = Math.min(replicas + arbiters, MAX_MEMBERS);
  const members = Array.from({ length }, (_, at) => (at < replicas ? {} : { arbiterOnly: true }));
  return { nodes: length, options: arbiters > 0 ? { members } : {} };
}

/** The Community operator, and Percona's operator and chart. */
function operatorLayout({ entries }: DeployedFiles): ClusterLayout {
  const source = entryNamed(entries, /^spec\.members$|^(spec\.)?replsets\.\w+\.size$/);
  const size = countIn(source?.text);
  if (source === undefined || size === undefined) return {};
  const { name, beside } = source;
  const hasArbiter = beside(name.replace(/size$/, "arbiter.enabled")) === "true";
  return {
    source,
    // The names that this layout has used, so that they are not reported as unread.
    covers: ["arbiterOnly"],
    ...membersOf(size, countIn(beside("spec.arbiters")) ?? Number(hasArbiter)),
    version: /^\d[\d.]*/.exec(beside("spec.version") ?? "")?.[0],
    approximation: entryNamed(entries, /^(spec\.)?sharding\.enabled$/)?.text === "true" && SHARDED,
  };
}

function containersLayout(files: DeployedFiles): ClusterLayout {
  const members = servers(files.containers);
  const common = { source: members[0], version: versionOf(members[0]) };
  if (members.some(({ command, image }) => /--(shard|config)svr/.test(command) || image.endsWith("-sharded"))) {
    return { ...common, unsupported: SHARDED };
  }
  // The files list the members themselves, so nothing needs to be inferred from the containers.
  if ("members" in files.options) return common;

  const modes = members.map(({ environment }) => environment["MONGODB_REPLICA_SET_MODE"]);
  const arbiters = members.filter(({ name }, at) => /arb/i.test(modes[at] ?? name)).length;
  const isGuess = members.length > 1 && modes.includes(undefined);
  return {
    ...common,
    ...membersOf(members.length - arbiters, arbiters),
    approximation: isGuess && "no `rs.initiate` was read, so the members' roles are assumed from their names",
  };
}

export const system: RealSystem<Settings> = {
  version: "MongoDB 8.3",
  facts({ members = {}, w, journal, readPreference }) {
    const { length } = Object.values(members).filter(({ arbiterOnly }) => arbiterOnly);
    const withArbiters = length === 1 ? " with an arbiter" : ` with ${length} arbiters`;
    return {
      replication: [`one replica set${length === 0 ? "" : withArbiters}`, "members"],
      "write concern": [`w: ${w}${journal ? ", journal: true" : ""}`, "w"],
      client: [`the Node.js driver, readPreference: ${readPreference}`, "readPreference"],
    };
  },
  // The top-level names by which MongoDB's own files are recognized.
  ownKeys: /^(replication\.replSetName|storage\.dbPath|systemLog\.\w+|net\.bindIp|replSet|uri|MONGO\w*_UR[IL])$/,
  servers,
  layout(files) {
    const found = servers(files.containers).length > 0 ? containersLayout(files) : operatorLayout(files);
    // Before MongoDB 5, the default write concern was `w: 1`.
    return { ...found, defaults: isBefore(found.version, 5) ? { w: "1" } : {} };
  },
  // The options that cannot weaken a guarantee, and then the settings that can but are not modelled.
  harmless: Object.keys(options).filter((name) => /(MS|Millis|Seconds)$|^(journal|retry|read)/.test(name)),
  weakening: ["writeConcernMajorityJournalDefault", "protocolVersion"],
  // How long a client may rely on a silent node. A new primary announces itself, so that is 0 for reads from the
  // primary. Only the driver's monitor finds a silent secondary.
  clientTimeout: (given) =>
    given.readPreference === "primary" ? 0 : Math.min(ms(300_000), translate(given, []).retryAfter),
  // Whether leadership moves back after a repair, as it does if members have different priorities.
  failsBack: ({ members = {} }) => Object.values(members).some(({ priority }) => priority !== 0 && priority !== 1),
  notes: ["a new primary's catch-up is not modelled, so a number of lost writes is approximate"],
};
