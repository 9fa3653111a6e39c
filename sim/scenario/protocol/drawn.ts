/**
 * Validates a protocol's `drawn` declaration, which tells the viewer which of a node's fields to render, and how:
 *
 *     drawn: { replicas: { field: "items", version: "stamp" }, row: "role" }
 *
 * `replicas` is a group of settings, and `row` a top-level setting. There are three checks:
 *
 * - `wrongDrawn`, when the protocol is loaded: each setting has the right type.
 * - `checkShown`, in a run: a field such as `items` is among those that `inspect` returns (the "shown" fields).
 * - `neverDrawn`, after a run: an inner field such as `stamp` exists in the items of that field.
 */
import { SortedMap, type Drawn } from "../../protocol.ts";
import { didYouMean, inputError } from "../reading/diagnostics.ts";
import type { PartMistake } from "./protocol-parts.ts";
import type { Scenario } from "../scenario.ts";
import { isRecord } from "../../data/is-record.ts";
import type { CheckedObject } from "./unknown-fields.ts";

type Fields = { readonly [name: string]: unknown };

/** What a setting holds. `REQUIREMENTS` explains each. An `inner` field is a field of the items in a `shown` one. */
type SettingKind = "shown" | "shown, several" | "texts" | "inner" | "inner, or true" | "boolean" | "text" | "names";
type KindsOf<Group> = { readonly [Name in keyof Required<Group>]: SettingKind };

type GroupName = "replicas" | "log" | "queue" | "partitions" | "graph" | "workflows" | "links" | "roles" | "roleNames";

const GROUPS: { readonly [Group in GroupName]: KindsOf<NonNullable<Drawn[Group]>> } = {
  replicas: {
    field: "shown, several",
    value: "inner",
    version: "inner, or true",
    siblings: "boolean",
    seen: "shown",
    // Not "shown": a variant of the quorum store may have an `inspect` without it.
    hints: "inner",
  },
  log: { field: "shown", safe: "shown", readers: "shown" },
  queue: { field: "shown", leases: "shown", holder: "inner", until: "inner", ended: "inner", dead: "shown" },
  partitions: {
    field: "shown",
    ends: "shown",
    safe: "shown",
    stable: "shown",
    metadata: "shown",
    coordinator: "text",
    groups: "shown",
    offsets: "shown",
  },
  graph: {
    field: "shown",
    edges: "inner",
    label: "inner",
    status: "inner",
    stages: "texts",
    order: "inner",
    title: "text",
  },
  workflows: { field: "shown" },
  links: { field: "shown", without: "shown" },
  roles: { first: "text", others: "text", last: "text" },
  roleNames: { leader: "text", follower: "text", candidate: "text", backup: "text", controller: "text" },
};
const TOP_LEVEL_SETTINGS: KindsOf<Omit<Drawn, GroupName>> = {
  fields: "shown, several",
  notes: "texts",
  row: "shown",
  term: "text",
  messageNames: "names",
};

const REQUIREMENTS: { readonly [K in SettingKind]: string } = {
  shown: "the name of a field that `inspect` returns",
  "shown, several": "the name of a field that `inspect` returns, or a list of such names",
  texts: "a list of field names",
  inner: "a field name, as a string",
  "inner, or true": "a field name, or true",
  boolean: "true or false",
  text: "a string",
  names: "an object of strings",
};

function hasKind(value: unknown, kind: SettingKind): boolean {
  const isName = typeof value === "string" && value !== "";
  switch (kind) {
    case "boolean":
      return typeof value === "boolean";
    case "names":
      return isRecord(value) && isStringList(Object.values(value));
    case "texts":
      return isStringList(value);
    case "inner, or true":
      return isName || value === true;
    case "shown, several":
      return isName || (isStringList(value) && value.length > 0);
    default:
      return isName;
  }
}

const isStringList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === "string");

interface DrawnSetting {
  /** Such as `replicas.field`, whose name is `field`. */
  readonly path: string;
  readonly name: string;
  readonly kind: SettingKind;
  readonly value: unknown;
}

/** The known settings that `drawn` has a value for. */
function settingsIn(drawn: Fields): DrawnSetting[] {
  const settings: DrawnSetting[] = [];
  for (const [group, kinds] of Object.entries(GROUPS)) {
    const given = drawn[group];
    if (!isRecord(given)) continue;
    for (const [name, kind] of Object.entries(kinds)) {
      settings.push({ path: `${group}.${name}`, name, kind, value: given[name] });
    }
  }
  for (const [name, kind] of Object.entries(TOP_LEVEL_SETTINGS)) {
    settings.push({ path: name, name, kind, value: drawn[name] });
  }
  return settings.filter(({ value }) => value !== undefined);
}

/** The objects in `drawn`, for the check of unknown fields. */
export function drawnFields(drawn: unknown): CheckedObject[] {
  if (!isRecord(drawn)) return [];

  const objects: CheckedObject[] = [
    { owner: "the protocol's `drawn`", fields: drawn, known: { ...GROUPS, ...TOP_LEVEL_SETTINGS } },
  ];
  for (const [group, known] of Object.entries(GROUPS)) {
    const fields = drawn[group];
    if (isRecord(fields)) objects.push({ owner: `\`${group}\` in the protocol's \`drawn\``, fields, known });
  }
  return objects;
}

export function wrongDrawn(drawn: unknown): PartMistake[] {
  if (!isRecord(drawn)) return [];
  const mistakes: PartMistake[] = [];
  const report = (path: string, problem: string, hint: string, about: string): void => {
    mistakes.push({ message: `the protocol's \`drawn.${path}\` ${problem}`, hint, about });
  };

  const groups = Object.keys(GROUPS).filter((group) => drawn[group] !== undefined);
  for (const group of groups) {
    if (!isRecord(drawn[group])) report(group, "is invalid", "It must be an object of field names.", group);
  }

  for (const group of groups) {
    const settings = drawn[group];
    const needsField = group !== "roles" && group !== "roleNames";
    if (needsField && isRecord(settings) && settings["field"] === undefined) {
      report(group, "has no `field`", `Set it to ${REQUIREMENTS.shown}.`, group);
    }
  }

  for (const { path, name, kind, value } of settingsIn(drawn)) {
    if (!hasKind(value, kind)) report(path, "is invalid", `It must be ${REQUIREMENTS[kind]}.`, name);
  }
  return mistakes;
}

/** The declarations that have passed, because a hunt runs the same protocol thousands of times. */
const checked = new WeakSet<Drawn>();

/**
 * Throws an InputError if `drawn` names a field that no node shows. A `field` must be there from the start.
 * Others may appear later, as a leader's do, so they are reported only if they look misspelt.
 */
export function checkShown({ protocol, protocolName, deployment }: Scenario, show: () => readonly object[]): void {
  const { drawn } = protocol;
  // A service's fields can appear at any time.
  if (drawn === undefined || deployment !== undefined || checked.has(drawn)) return;
  const shownFields = fieldNamesOf(show());
  if (shownFields.length === 0) return;

  for (const { path, name, kind, value } of settingsIn(drawn as unknown as Fields)) {
    if (!kind.startsWith("shown")) continue;
    for (const field of [value].flat() as string[]) {
      if (shownFields.includes(field)) continue;
      const suggestion = didYouMean(field, shownFields);
      const mayAppearLater = name !== "field" && suggestion === "";
      if (mayAppearLater) continue;

      throw inputError(
        `the protocol ${protocolName}`,
        `\`drawn.${path}\` refers to the field \`${field}\`, which no node has${suggestion}`,
        `\`inspect\` returns ${shownFields.join(", ")}`,
      );
    }
  }
  checked.add(drawn);
}

const fieldNamesOf = (objects: readonly object[]): string[] => [
  ...new Set(objects.flatMap((object) => Object.keys(object))),
];

/** Warns after a run about inner fields that `drawn` names, but that no copy, lease or vertex has. */
export function neverDrawn({ protocol: { drawn } }: Scenario, show: () => readonly object[]): string[] {
  if (drawn === undefined) return [];
  const { graph, replicas, queue } = drawn;
  const hasInnerFields = (replicas ?? queue?.leases ?? graph) !== undefined;
  if (!hasInnerFields) return [];

  const nodes = show() as readonly Fields[];
  const { edges, label, status, order } = graph ?? {};
  const { value, version } = replicas ?? {};
  const { holder, until, ended } = queue ?? {};
  return [
    ...missingInnerFields(nodes, "graph", graph?.field, { edges, label, status, order }),
    ...missingInnerFields(nodes, "replicas", replicas?.field, { value, version }),
    ...missingInnerFields(nodes, "queue", queue?.leases, { holder, until, ended }),
  ];
}

/** Warns about each of a group's settings that names no field of the items. It samples one item of each collection. */
function missingInnerFields(
  nodes: readonly Fields[],
  group: GroupName,
  collectionFields: string | readonly string[] | undefined,
  settings: Fields,
): string[] {
  const collections = [collectionFields ?? []].flat();
  const items = nodes.flatMap((node) => collections.map((name) => firstValueOf(node[name]))).filter(isRecord);
  if (items.length === 0) return [];

  const warnings: string[] = [];
  for (const [setting, field] of Object.entries(settings)) {
    if (typeof field !== "string" || items.some((item) => Object.hasOwn(item, field))) continue;
    const where = collections.join("` or `");
    const suggestion = didYouMean(field, fieldNamesOf(items));
    warnings.push(
      `\`drawn.${group}.${setting}\` refers to the field \`${field}\`, which no item in \`${where}\` has${suggestion}`,
    );
  }
  return warnings;
}

/** The first value of a record or a map, if it has one. */
function firstValueOf(collection: unknown): unknown {
  if (collection instanceof SortedMap) return collection.first()?.[1];
  return isRecord(collection) ? Object.values(collection)[0] : undefined;
}
