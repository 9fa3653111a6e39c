/** Readers of maps: known keys, required ones, those that exclude each other; and the items of `faults`. */
import { isMap, isScalar, isSeq, Scalar } from "yaml";
import { filterEntries } from "../../data/records.ts";
import { keyForSetting } from "../protocol/aliases.ts";
import { normalized } from "../../text/normalized.ts";
import { closest, oneOf, suggesting } from "./diagnostics.ts";
import { numbered } from "./leaves.ts";
import { faultHint, kindCalled, nearestFaults, rewrittenFault } from "./nearest-faults.ts";
import { quote } from "../values/quantities.ts";
import type { Reader } from "./reader.ts";
import type { FieldsShape, FileShape, ShapeOf } from "./shape.ts";
import type { Spot } from "./spot.ts";
import { extent, found, textOf } from "./spot.ts";
import { exampleOf, faultExample, forExample } from "./examples.ts";
import { describeKey, keysHint, leadByPlace, leadByWord, onlyKeyTaking } from "./leads.ts";
import { FAULT_WORDS } from "./usual-words.ts";
import { metricMeant } from "./nearest-metrics.ts";

type Held = { [name: string]: unknown };

/** A key of a map with its value. */
interface Entry {
  readonly name: string;
  readonly key: Spot;
  readonly value: Spot;
  /** YAML ended the value at a comma; its pieces stand as keys after it. */
  readonly isCut: boolean;
}

export function readFields(shape: FieldsShape, spot: Spot, reader: Reader): Held | undefined {
  const entries = entriesOf(spot, reader, shape);
  return entries && (readMisfit(shape, spot, reader, entries) ?? readEntries(shape, spot, reader, entries));
}

/** Undefined if the keys are right, or only misspelt. */
function readMisfit(shape: FieldsShape, spot: Spot, reader: Reader, entries: readonly Entry[]): Held | undefined {
  if (shape.misfit === undefined) return undefined;
  const unknown = entries.filter(({ name }) => shapeFor(shape, name) === undefined);
  const relative = unknown.map(({ name }) => reader.format?.relatives?.withOperation(name)).find(Boolean) ?? "";
  const meant = entries.map(({ name }) => (shapeFor(shape, name) ? name : closest(name, Object.keys(shape.fields))));
  const needed = [...(shape.required ?? []).map((name) => [name]), ...(shape.oneOf ?? [])];
  // A related protocol's operation is no misspelling: `decrement` does not mean `increment`.
  const isSpelling = relative === "" && !meant.includes(undefined);
  if (isSpelling && needed.every((keys) => keys.some((key) => meant.includes(key)))) return undefined;
  const { message, hint } = shape.misfit(dataOf(entries), unknown.map(({ name }) => name));
  // One example serves all maps with the same error.
  const earlier = reader.diagnostics.find((one) => one.message === message);
  reader.report(unknown[0]?.key ?? spot, message, earlier?.hint ?? relative + hint);
  const known = entries.filter((one) => !unknown.includes(one));
  return readEntries({ ...shape, required: [], oneOf: [] }, spot, reader, known);
}

const dataOf = (entries: readonly Entry[]): Held =>
  Object.fromEntries(entries.map(({ name, value }) => [name, value.node?.toJSON()]));

export function readMap(shape: ShapeOf<"map">, spot: Spot, reader: Reader): Held | undefined {
  const entries = entriesOf(spot, reader, shape);
  if (entries === undefined) return undefined;
  if (entries.length === 0) return reader.report(spot, "expected at least one key, found an empty map", forExample(shape));
  return Object.fromEntries(
    entries.map(({ name, key, value, isCut }) => {
      reader.noteKey(value.path, key);
      return [name, isCut ? undefined : reader.read(shape.values, value)];
    }),
  );
}

function readEntries(shape: FieldsShape, spot: Spot, reader: Reader, entries: readonly Entry[]): Held {
  const held: Held = {};
  const present = new Set(entries.map(({ name }) => name));
  for (const entry of entries) {
    const name = shapeFor(shape, entry.name) === undefined ? unknownKey(shape, spot, reader, entry, present) : entry.name;
    if (name === undefined) continue;
    present.add(name);
    const value = name === entry.name ? entry.value : reader.below(spot, entry.value.node, name);
    reader.noteKey(value.path, entry.key);
    held[name] = entry.isCut ? undefined : reader.read(shapeFor(shape, name) as FileShape, value);
  }
  checkCompany(shape, spot, reader, present);
  addDefaults(shape, held, present);
  return held;
}

function shapeFor(shape: FieldsShape, name: string): FileShape | undefined {
  return Object.hasOwn(shape.fields, name) ? shape.fields[name] : shape.others?.shapeOf(name);
}

/** The entries of a map, without those that repeat a key. Undefined, and noted, where there is no map. */
export function entriesOf(spot: Spot, reader: Reader, example?: string | FileShape): Entry[] | undefined {
  if (!isMap(spot.node)) {
    const hint = typeof example === "string" ? `for example { ${example} }` : example && forExample(example);
    return reader.report(spot, `expected a map of keys and values, found ${found(spot)}`, hint);
  }
  const entries: Entry[] = [];
  const names = new Set<string>();
  const pairs = spot.node.items as readonly { key: unknown; value: unknown }[];
  for (let at = 0; at < pairs.length; at += 1) {
    const { key, value } = pairs[at] as (typeof pairs)[number];
    const keySpot = reader.below(spot, key, "");
    if (!isScalar(keySpot.node) || keySpot.node.value === null) {
      reader.report(keySpot, `expected a key, found ${found(keySpot)}`);
      continue;
    }
    const name = String(keySpot.node.value);
    const cut = spot.node.flow === true ? cutAtComma(pairs, at) : 0;
    const entry = { name, key: keySpot, value: reader.below(spot, value ?? placeholder(keySpot), name), isCut: cut > 0 };
    if (cut > 0) reportCut(reader, entry, pairs[at + cut]?.key as Scalar);
    at += cut;
    if (names.has(name)) reader.report(keySpot, `duplicate key ${quote(name)}`);
    else entries.push(entry);
    names.add(name);
  }
  return entries;
}

/** Stands for a value that is not there, where its key is. */
function placeholder(key: Spot): Scalar {
  const scalar = new Scalar(null);
  scalar.range = (key.node as Scalar).range ?? null;
  return scalar;
}

/**
 * How many entries after this one are pieces of its value: YAML ends a plain value at a comma inside braces, so
 * `{ latency: uniform(1ms, 5ms) }` has a key `5ms)` without a value.
 */
function cutAtComma(pairs: readonly { key: unknown; value: unknown }[], at: number): number {
  let depth = openParentheses((pairs[at] as { value: unknown }).value);
  for (let pieces = 1; depth > 0 && at + pieces < pairs.length; pieces += 1) {
    const { key, value } = pairs[at + pieces] as { key: unknown; value: unknown };
    const isPiece = value === null || (isScalar(value) && value.value === null);
    if (!isPiece) return 0;
    depth += openParentheses(key);
    if (depth <= 0) return pieces;
  }
  return 0;
}

/** Opening parentheses less closing ones, of text that is not in quotes. */
function openParentheses(node: unknown): number {
  if (!isScalar(node) || node.type !== "PLAIN") return 0;
  const text = String(node.source ?? node.value);
  return text.split("(").length - text.split(")").length;
}

function reportCut(reader: Reader, { value }: Entry, last: Scalar): void {
  const [from] = extent(value.node);
  const to = last.range?.[1] ?? from + 1;
  const { source } = value;
  const whole = source.text.slice(from + source.offset, to + source.offset).replace(/\s+/g, " ");
  const cure = `write ${whole.replace(/\s*,\s*/g, " ")} or "${whole}"`;
  reader.diagnostics.push(
    source.diagnostic(from, to, "inside braces, YAML ends a value at a comma: separate the arguments with spaces, or quote the value", cure),
  );
}

/** For a name such as `lga(billing).max`: the closest metric with the same labels, if it accepts them. */
function labelledLike(name: string, shape: FieldsShape): string[] {
  const [labels] = /\([^()]*\)/.exec(name) ?? [];
  if (labels === undefined) return [];
  const bare = closest(name.replace(labels, ""), Object.keys(shape.fields));
  const labelled = bare?.replace(/\.\w+$/, (statistic) => labels + statistic);
  return labelled !== undefined && shapeFor(shape, labelled) !== undefined ? [labelled] : [];
}

/** Reports a key that is not known. Returns the key that was meant, where its value may be read as that key's. */
function unknownKey(
  shape: FieldsShape,
  { where }: Spot,
  reader: Reader,
  { name, key, value }: Entry,
  present: Set<string>,
): string | undefined {
  const noun = shape.noun ?? "key";
  const owner = shape.elsewhere !== undefined && Object.hasOwn(shape.elsewhere, name) ? shape.elsewhere[name] : undefined;
  if (owner !== undefined) return reader.report(key, `the ${noun} ${quote(name)} is not allowed here: ${owner}`);

  const names = shape.suggested ?? Object.keys(shape.fields);
  const unknown = `unknown ${noun} ${quote(name)}`;
  const completed = where === "expect" && /\.\w/.test(name) ? names.find((one) => one.startsWith(name)) : undefined;
  const meant = completed ?? closest(name, [...names, ...labelledLike(name, shape)]);
  const byValue = where === "options" && meant === undefined ? onlyKeyTaking(shape, value) : undefined;
  const ours = keyForSetting(name, names, shape.aliases) ?? byValue;
  const isSetting = Object.keys(shape.aliases ?? {}).some((setting) => normalized(setting) === normalized(name));
  const root = isSetting || byValue ? undefined : reader.format?.root;
  const isVaried = where === "" && reader.document.originOf(key.node) === reader.document.source;
  const placed = root && (!meant || isVaried) ? leadByPlace(name, where, root, value) : undefined;
  const lead = (root && leadByWord(name, where, root, value)) ?? placed;
  if (lead !== undefined && isVaried)
    return reader.report(key, suggesting(unknown, lead.key), "an experiment names a setting by its whole path");
  const metric = where === "expect" && lead === undefined ? metricMeant(name, names) : undefined;
  if (metric !== undefined) return reader.report(key, suggesting(unknown, metric), describeKey(shape, metric));
  if (lead !== undefined) {
    // It is not also reported as missing.
    if (shape.required?.includes(lead.key) || shape.oneOf?.some((keys) => isOnlyChoice(lead.key, keys, present)))
      present.add(lead.key);
    const message = lead.key === name ? `${quote(name)} is not allowed here` : `${unknown}, did you mean \`${lead.key}\`?`;
    return reader.report(key, lead.isRename && lead.key !== name ? suggesting(unknown, lead.key) : message, lead.hint);
  }
  // A metric's family, such as `records.duplicated`, lacks only its statistic.
  const members = name.includes(".") ? names.filter((one) => one.startsWith(`${name}.`)) : [];
  const other = ours ?? members.find((one) => one === `${name}.count`) ?? members[0];
  const listed = keysHint(name, where, shape, (other ?? meant) !== undefined, reader.format?.protocolName);
  const isUnexplained = where === "options" && (other ?? meant) === undefined;
  const relative = (isUnexplained && reader.format?.relatives?.withOption(name, textOf(value))) || "";
  const hint = describeKey(shape, other) ?? (listed && relative + listed);
  reader.report(key, suggesting(unknown, other ?? meant), hint);
  if (other !== undefined) return undefined;
  return meant !== undefined && !present.has(meant) && shapeFor(shape, meant) !== undefined ? meant : undefined;
}

const isOnlyChoice = (key: string, group: readonly string[], present: ReadonlySet<string>): boolean =>
  group.includes(key) && !group.some((other) => present.has(other));

function keyExample({ fields }: FieldsShape, name: string): string | undefined {
  return fields[name] && `for example ${name}: ${exampleOf(fields[name])}`;
}

const SERIES = "remove `at`: the fault then first occurs after one interval. `between: [5s, 30s]` limits the series";

function checkCompany(shape: FieldsShape, spot: Spot, reader: Reader, present: ReadonlySet<string>): void {
  for (const name of shape.required ?? []) {
    if (present.has(name)) continue;
    reader.report(spot, `the key \`${name}\` is missing`, keyExample(shape, name));
  }
  const { inPlaceOfOneOf = [] } = shape;
  if (inPlaceOfOneOf.some((name) => present.has(name))) return;
  for (const group of shape.oneOf ?? []) {
    const [first, second] = group.filter((name) => present.has(name));
    if (first === undefined) {
      const keys = oneOf([...group, ...inPlaceOfOneOf].map(quote));
      reader.report(spot, `one of the keys ${keys} is missing`, keyExample(shape, group[0] as string));
    }
    if (second !== undefined) {
      const key = reader.keyAt(spot.path === "" ? second : `${spot.path}.${second}`) ?? spot;
      reader.report(key, `\`${first}\` and \`${second}\` cannot be used together`,
        first === "at" && second === "every" ? SERIES : undefined);
    }
  }
}

/** Fills in what the file leaves out. A map is filled in where it could be empty. */
function addDefaults(shape: FieldsShape, held: Held, present: ReadonlySet<string>): void {
  for (const name of Object.keys(shape.fields)) {
    if (present.has(name)) continue;
    const value = defaultOf(shape.fields[name] as FileShape);
    if (value !== undefined) held[name] = value;
  }
}

/** The value that a key has when the file leaves it out. */
export function defaultOf(shape: FileShape): unknown {
  if (shape.type === "either") return defaultOf(shape.map) ?? defaultOf(shape.scalar);
  if (shape.type === "nodes") return numbered(shape.default);
  if (shape.type === "fields") {
    if (shape.optional === true || (shape.required ?? []).length > 0 || (shape.oneOf ?? []).length > 0) return undefined;
    const held: Held = {};
    addDefaults(shape, held, new Set());
    return held;
  }
  return "default" in shape ? shape.default : undefined;
}

/** One item of `faults`, as it is held: the kind, its value and what stands beside it under `params`, and the rest. */
export interface FaultItem {
  readonly kind: string;
  readonly isCommand?: boolean;
  readonly params: { readonly value: unknown; readonly [beside: string]: unknown };
  readonly common: { readonly [name: string]: unknown };
}

export function readFault(shape: ShapeOf<"fault">, spot: Spot, reader: Reader): FaultItem | undefined {
  const entries = entriesOf(spot, reader, "at: 5s, crash: leader");
  if (entries === undefined) return undefined;
  const kindEntry = kindOf(shape, spot, reader, entries);
  if (kindEntry === undefined) return undefined;
  const kind = kindEntry.name;

  const definition = shape.kinds[kind] as (typeof shape.kinds)[string];
  const isTarget = isSeq(kindEntry.value.node) || /^[a-z]/i.test(textOf(kindEntry.value) ?? "");
  if (definition.params.type === "fields" && definition.company === undefined && !definition.isCommand && isTarget) {
    readCommon(shape, spot, reader, entries);
    const hint = `for example ${rewrittenFault(dataOf(entries), kind, kind, definition)}`;
    return reader.report(kindEntry.value, `expected a map of keys and values, found ${found(kindEntry.value)}`, hint);
  }
  const beside = definition.beside ?? {};
  const held = readEntries(fieldsOfFault(shape, kind), spot, reader, entries.map((entry) => (entry.key === kindEntry.key ? kindEntry : entry)));
  const params: Held = { value: held[kind] };
  const times: Held = {};
  for (const name in held) {
    if (Object.hasOwn(beside, name)) params[name] = held[name];
    else if (name !== kind) times[name] = held[name];
  }
  return { kind, ...(definition.isCommand && { isCommand: true }), params: params as FaultItem["params"], common: times };
}

const faultFields = new WeakMap<ShapeOf<"fault">, Map<string, FieldsShape>>();

/** The keys of an item of this kind. Cached, because a generated scenario has dozens of items. */
function fieldsOfFault(shape: ShapeOf<"fault">, kind: string): FieldsShape {
  const byKind = faultFields.get(shape) ?? new Map<string, FieldsShape>();
  const known = byKind.get(kind);
  if (known !== undefined) return known;
  const definition = shape.kinds[kind] as (typeof shape.kinds)[string];
  const { company, beside = {} } = definition;
  const common = company === undefined ? shape.common : filterEntries(shape.common, (name) => company.includes(name));
  const fields: FieldsShape = {
    type: "fields",
    fields: { ...common, [kind]: definition.params as FileShape, ...(beside as FieldsShape["fields"]) },
    ...(company === undefined && { oneOf: [["at", "every", "when"]] }),
    ...(definition.required !== undefined && { required: definition.required }),
    elsewhere: companyOf(shape, kind),
  };
  faultFields.set(shape, byKind.set(kind, fields));
  return fields;
}

/** Keys that go with other kinds of faults, or are other kinds, with the reason why they are wrong beside this one. */
function companyOf(shape: ShapeOf<"fault">, kind: string): { [name: string]: string } {
  const reasons: { [name: string]: string } = {};
  for (const [other, { beside }] of Object.entries(shape.kinds)) {
    if (other === kind) continue;
    for (const name in beside) reasons[name] = `it is a parameter of \`${other}\``;
    reasons[other] = `each list item defines one fault, and this item already has \`${kind}\``;
  }
  if (kind === "isolate" || kind === "partition")
    reasons["direction"] = "for one direction, write `block: { from: rest, to: leader }` instead";
  const own = shape.kinds[kind]!;
  if (own.params.type === "fields")
    for (const name in own.params.fields) reasons[name] = `it belongs in \`${kind}\`, as in ${faultExample(kind, own)}`;
  const company = shape.kinds[kind]?.company ?? Object.keys(shape.common);
  for (const name in shape.common) if (!company.includes(name)) reasons[name] = `\`${kind}\` chooses its own timing`;
  return reasons;
}

/** The entry of an item that says what kind of fault it is, under the right name. Undefined, and noted, where none is served. */
function kindOf(shape: ShapeOf<"fault">, spot: Spot, reader: Reader, entries: readonly Entry[]): Entry | undefined {
  const kinds = Object.keys(shape.kinds);
  const served = entries.find(({ name }) => kinds.includes(name));
  if (served !== undefined) return served;

  const known = [...kinds, ...Object.keys(shape.common)];
  const typed = entries.find(({ name }) => ["type", "kind", "fault"].includes(name));
  if (typed !== undefined) {
    const kind = textOf(typed.value) ?? "";
    const hint = kinds.includes(kind) ? `for example ${faultExample(kind, shape.kinds[kind]!)}` : faultHint(kind, kinds);
    return reader.report(typed.key, `a fault has no key ${quote(typed.name)}: its kind is itself the key`, hint);
  }
  const strangers = entries.filter(({ name }) => !Object.hasOwn(shape.common, name) && !FAULT_WORDS.has(name));
  const exampleFor = (name: string, kind: string): string =>
    rewrittenFault(dataOf(entries), name, kind, shape.kinds[kind]!);
  for (const stranger of strangers) {
    const called = kindCalled(stranger.name, kinds);
    if (called !== undefined) {
      const hint = `${faultHint(stranger.name, kinds)}. For example ${exampleFor(stranger.name, called)}`;
      return reader.report(stranger.key, `unknown fault ${quote(stranger.name)}`, hint);
    }
    const meant = closest(stranger.name, known) ?? "";
    if (!kinds.includes(meant)) continue;
    const hint = faultHint(stranger.name, kinds, meant);
    reader.report(stranger.key, suggesting(`unknown fault ${quote(stranger.name)}`, meant), hint);
    return { ...stranger, name: meant, value: reader.below(spot, stranger.value.node, meant) };
  }

  readCommon(shape, spot, reader, entries);
  for (const { key, name } of strangers) {
    const [kind] = nearestFaults(name, kinds);
    const hint = faultHint(name, kinds) + (kind === undefined ? "" : `. For example ${exampleFor(name, kind)}`);
    reader.report(key, suggesting(`unknown fault ${quote(name)}`, closest(name, known)), hint);
    // The other keys are its parameters.
    if (kind !== undefined) break;
  }
  const hint = faultHint("", kinds);
  return strangers.length > 0 ? undefined : reader.report(spot, "this item does not name a fault", hint);
}

/** What every fault has is checked even where the fault itself is not known. */
function readCommon(shape: ShapeOf<"fault">, spot: Spot, reader: Reader, entries: readonly Entry[]): void {
  const common = entries.filter(({ name }) => Object.hasOwn(shape.common, name) || FAULT_WORDS.has(name));
  readEntries({ type: "fields", fields: shape.common, oneOf: [["at", "every", "when"]] }, spot, reader, common);
}
