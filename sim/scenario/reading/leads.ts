/**
 * Suggestions for an unknown key of a scenario that is not a misspelling. A suggestion is called a *lead*: the key
 * that the user probably wants, with a hint. There are two main cases:
 *
 * - `leadByWord`: the user wrote another word for the key, or `brokers: 3` for `roles: { broker: 3 }`.
 * - `leadByPlace`: the key is in the wrong section, such as a top-level `loss` for `network.loss`.
 *
 * A *section* is the map that holds a key, and "" is the top level. A *shape* describes what a key accepts, and
 * `root` is the shape of the whole scenario. A *spot* is a place in the YAML.
 */
import { isMap } from "yaml";
import { fullMetricName } from "../../metrics/short-names.ts";
import { normalized } from "../../text/normalized.ts";
import { MOST_LISTED, oneOf, someOf } from "./diagnostics.ts";
import { exampleOf, faultExample } from "./examples.ts";
import { wordsOf } from "./nearest-faults.ts";
import type { FieldsShape, FileShape } from "./shape.ts";
import { textOf, type Spot } from "./spot.ts";
import { FAULT_WORDS, USUAL_WORDS } from "./usual-words.ts";
import { flowText } from "./written.ts";
import { listOfMetrics, USUAL_METRICS } from "./nearest-metrics.ts";

export interface Lead {
  /** Its name in the same section, or else its path. */
  readonly key: string;
  readonly hint: string;
  /** The key belongs where the unknown one is, so an editor can rename it. */
  readonly isRename?: true;
}

/** The top level, and the maps below it among which keys get misplaced. */
const SECTIONS = ["", "workload", "network", "expect", "options", "experiment", "clocks", "disk", "cpu"];

function fieldOf(shape: FileShape | undefined, name: string): FileShape | undefined {
  if (shape?.type !== "fields") return undefined;
  return Object.hasOwn(shape.fields, name) ? shape.fields[name] : shape.others?.shapeOf(name);
}

/** Splits at the first dot only, because a metric's name has dots too. */
function splitPath(path: string): { readonly section: string; readonly key: string } {
  const dot = path.indexOf(".");
  return { section: path.slice(0, Math.max(0, dot)), key: path.slice(dot + 1) };
}

const MAX_QUOTED_LENGTH = 40;

/** What the user wrote, if it fits into a hint. */
function writtenAt({ node }: Spot): string | undefined {
  const value: unknown = node?.toJSON() ?? undefined;
  const text = value === undefined ? undefined : flowText(value);
  return text !== undefined && text.length <= MAX_QUOTED_LENGTH ? text : undefined;
}

/**
 * Suggests the key at `path` for an unknown key in the section `writtenIn`. Undefined if no key has that path. The
 * hint's example value is `written` (the user's value) if that is one of the key's choices, or else `value`, or
 * else a generated one.
 */
function leadTo(
  path: string,
  writtenIn: string,
  root: FieldsShape,
  value?: string,
  written?: string,
): Lead | undefined {
  const { section, key } = splitPath(path);
  const sectionShape = section === "" ? root : fieldOf(root, section);
  const shape = fieldOf(sectionShape, section === "expect" ? fullMetricName(key) : key);
  if (shape === undefined) return undefined;

  const isChoice =
    (shape.type === "mutant" || shape.type === "choice") && shape.of.some((choice) => choice === written);
  const entry = `${key}: ${isChoice ? written : (value ?? exampleOf(shape))}`;
  if (section === writtenIn) return { key, isRename: true, hint: `for example ${entry}` };
  return { key: path, hint: `at the top level, write ${section === "" ? entry : `${section}: { ${entry} }`}` };
}

/** Metrics put the noun first, so `reads.stale` is as likely a guess as `staleReads`. */
const sortedWords = (name: string): string => wordsOf(name).sort().join(" ");

/** Suggests the key for which `name` is another word. `USUAL_WORDS` has rows of path, other words and example value. */
export function leadByWord(name: string, section: string, root: FieldsShape, value: Spot): Lead | undefined {
  const timing = section === "faults" ? FAULT_WORDS.get(name) : undefined;
  if (timing !== undefined) {
    return { key: timing, hint: "a fault from 5s to 7s has `at: 5s, for: 2s`; `every: 5s` repeats one" };
  }

  if (section === "options") return leadByKind(name, section, root, value);
  if (!SECTIONS.includes(section)) return undefined;

  const isSame = (word: string): boolean =>
    normalized(word) === normalized(name) || sortedWords(word) === sortedWords(name);
  const rows = USUAL_WORDS.filter(([, words]) => words.split(" ").some(isSame));
  // A key of the same section is preferred. A word under `expect` never leads to another section.
  const sameSection = rows.find(([path]) => splitPath(path).section === section);
  const row = sameSection ?? (section === "expect" ? undefined : rows[0]);

  const kindLead = leadByKind(name, section, root, value);
  if (kindLead !== undefined || row === undefined) return kindLead;

  const [path, , example] = row;
  // Counts by zone, as in `{ eu: 2, us: 1 }`, are valid for `nodes` too, so the hint repeats them.
  const counts = path === "nodes" && isCountByZone(value) ? writtenAt(value) : undefined;
  return leadTo(path, section, root, counts ?? example, writtenAt(value));
}

const isCountByZone = ({ node }: Spot): boolean => isMap(node) && Object.values(node.toJSON()).every(Number.isInteger);

/** `brokers: 3` and `producers: 2` count the nodes of one role, or the clients of one kind. */
function leadByKind(name: string, section: string, root: FieldsShape, value: Spot): Lead | undefined {
  if (!["", "workload", "options"].includes(section)) return undefined;

  const given: unknown = value.node?.toJSON();
  const count = (fallback: number): number => (Number.isInteger(given) ? (given as number) : fallback);
  const kind = name.replace(/s$/, "");
  const roles = fieldOf(root, "roles");
  const clients = fieldOf(fieldOf(root, "workload"), "clients");

  if (roles?.type === "roles" && roles.of?.includes(kind)) {
    return leadTo("roles", section, root, `{ ${kind}: ${count(3)} }`);
  }
  const clientKinds = clients?.type === "either" ? clients.map : clients;
  if (fieldOf(clientKinds, kind) === undefined) return undefined;
  return leadTo("workload.clients", section, root, `{ ${kind}: ${count(2)} }`);
}

/** For a name that is a key of another section, or a kind of fault. */
export function leadByPlace(name: string, section: string, root: FieldsShape, value: Spot): Lead | undefined {
  if (!SECTIONS.includes(section)) return undefined;
  const paths = SECTIONS.map((other) => (other === "" ? name : `${other}.${name}`));
  const lead = paths
    .map((path) => leadTo(path, section, root, writtenAt(value)))
    .find((candidate) => candidate !== undefined);
  if (lead !== undefined && section === "experiment") {
    return { key: "vary", hint: `list the values to compare under \`vary\`: vary: { ${lead.key}: [A, B] }` };
  }

  if (lead !== undefined) return lead;
  const faults = root.fields["faults"];
  const kinds = faults?.type === "list" && faults.of.type === "fault" ? faults.of.kinds : {};
  if (!Object.hasOwn(kinds, name)) return undefined;
  return { key: "faults", hint: `at the top level, write faults: [${faultExample(name, kinds[name]!)}]` };
}

const MAX_RELATED = 4;

/** The keys that share the most words with a name, by their own names or by other systems' names for them. */
export function relatedKeys(name: string, keys: readonly string[], aliases: FieldsShape["aliases"] = {}): string[] {
  const stems = (text: string): string[] => wordsOf(text).map((word) => word.replace(/(e[sd]?|s)$/, ""));
  const given = stems(name.slice(0, 100));

  const scored = [...keys.map((key) => [key, key] as const), ...Object.entries(aliases)].map(([known, key]) => ({
    key,
    score: stems(known).filter((word) => given.includes(word)).length,
  }));

  const best = Math.max(1, ...scored.map(({ score }) => score));
  return [...new Set(scored.filter(({ score }) => score === best).map(({ key }) => key))].slice(0, MAX_RELATED);
}

/** The command that prints all keys of a section. */
export function commandFor(section: string, protocolName: string | undefined): string | undefined {
  const [key = "", inner] = section.split(/[.[]/);
  if (key === "options") return protocolName && `splitbrain describe ${protocolName} options`;
  if (key === "faults") return "splitbrain list faults --long";
  // These two nested sections have a separate description.
  const isDescribed = /^(workload\.retry|network\.links)\b/.test(section);
  return key === "" ? undefined : `splitbrain describe ${isDescribed ? `${key}.${inner}` : key}`;
}

/**
 * The general hint for an unknown key: related keys, and then the valid keys or a command that lists them. If there
 * is a lead already, it only lists the valid keys, and only if they are few.
 */
export function keysHint(
  name: string,
  section: string,
  { fields, aliases, suggested, noun }: FieldsShape,
  hasLead: boolean,
  protocolName?: string,
): string | undefined {
  const names = (noun === "option" && suggested) || Object.keys(fields);
  if (names.length === 0) return "no keys are allowed here";

  const command = commandFor(section, protocolName);
  const isShort = names.length <= MOST_LISTED;
  if (hasLead) return isShort ? `expected ${oneOf(names)}` : undefined;

  const related = relatedKeys(name, suggested ?? names, aliases).map((key) =>
    noun === "option" && fields[key] ? `\`${key}: ${valuesOf(fields[key])}\`` : `\`${key}\``,
  );

  let rest: string;
  if (!isShort && section === "") {
    rest = "the usual keys are protocol, options, nodes, duration, network, workload, faults and expect";
  } else if (!isShort && Object.hasOwn(fields, "availability")) {
    // The keys are metrics.
    const usual = related.length === 0 ? `${USUAL_METRICS}; ` : "";
    rest = `${usual}${listOfMetrics(protocolName)} and \`splitbrain list levels\` list the others`;
  } else if (isShort || command === undefined) {
    rest = `expected ${someOf(names, "or", command, name)}`;
  } else {
    const examples = related.length === 0 ? `expected a name such as ${oneOf(names.slice(0, MOST_LISTED))}; ` : "";
    rest = `${examples}\`${command}\` lists all`;
  }
  return related.length === 0 ? rest : `try ${oneOf(related)}; ${rest}`;
}

const valuesOf = (shape: FileShape): string =>
  shape.type === "choice" && Array.isArray(shape.of) ? shape.of.join(" | ") : exampleOf(shape);

/** What a suggested key means and takes, because the value that was written for another name may not suit it. */
export function describeKey({ fields }: FieldsShape, key = ""): string | undefined {
  const shape = fields[key];
  const summary = shape?.type === "comparison" ? shape.summary?.replace(/\. .*/, ".") : shape?.summary;
  return shape && `${summary ?? ""} For example ${key}: ${valuesOf(shape)}`.trim();
}

/** The hint for an invalid value of an option. An unsafe value, such as local reads in Raft, may exist as a mutant. */
export function choiceHint({ summary }: FileShape, spot: Spot, root: FieldsShape | undefined): string | undefined {
  const mutants = fieldOf(fieldOf(root, "options"), "mutant");
  // The mutants that share a word with the value, and of those the first that shares one with the option's name.
  const named = mutants?.type === "mutant" ? relatedKeys(textOf(spot) ?? "", mutants.of) : [];
  const [mutant] = relatedKeys(spot.where, named);
  return mutant === undefined
    ? summary
    : `${summary ?? ""} For the unsafe variant, write \`mutant: ${mutant}\` instead.`.trim();
}

/** The only option that has this word among its choices. Generic words such as `off` do not identify an option. */
export function onlyKeyTaking({ fields }: FieldsShape, value: Spot): string | undefined {
  const word = textOf(value) ?? "";
  if (!/^[a-z]{4}/i.test(word) || ["none", "true", "false", "always", "never"].includes(word)) return undefined;
  const keys = Object.entries(fields).flatMap(([key, shape]) =>
    shape.type === "choice" && [shape.of].flat().includes(word) ? key : [],
  );
  return keys.length === 1 ? keys[0] : undefined;
}
