/**
 * A legal order of one part by the versions that its protocol reported: each write where its version stands, each read after
 * the write of what it saw. It is a proposal, held against real time and the model, so that a report which is not true is of
 * no use, and does no harm. Where it stands, no search is needed.
 */
import type { Operation } from "../history.ts";
import { type Model, writtenBy } from "../models/model.ts";
import { compareVersions, versionText, type Version } from "../version.ts";
import { addTo } from "../../data/maps.ts";

/** What wrote a version, and what saw it. */
interface Group {
  readonly version: Version | undefined;
  readonly value: string;
  writer: Operation | undefined;
  readonly reads: Operation[];
}

/** Undefined where versions are missing, or no order that they propose is legal. */
export function orderByVersions(part: readonly Operation[], model: Model): readonly Operation[] | undefined {
  if (model.access === undefined || !part.some(({ version }) => version !== undefined)) return undefined;
  const groups = groupsOf(part, model);
  if (groups === undefined || !findWriters(groups, part, model)) return undefined;
  groups.sort((a, b) => (a.version === undefined ? -1 : b.version === undefined ? 1 : compareVersions(a.version, b.version)));
  const order = inTime(groups, model.lastValues ?? 1);
  for (const operation of part) if (operation.outcome === "mismatch" && !insert(operation, order, model)) return undefined;
  return effectsOf(order) !== undefined && isLegal(order, part, model) ? order : undefined;
}

/** By version; undefined where one is missing, or two wrote the same. What is open comes in only for who saw it. */
function groupsOf(part: readonly Operation[], model: Model): Group[] | undefined {
  const groups = new Map<string, Group>();
  for (const operation of part) {
    const does = operation.outcome === "ok" ? model.access!(operation) : undefined;
    if (does === undefined || does.type === "mismatch") continue;
    const isFirst = does.type === "read" && does.value === model.initial;
    if (!isFirst && operation.version === undefined) return undefined;
    const version = isFirst ? undefined : operation.version;
    const name = version === undefined ? "" : versionText(version);
    const group = groups.get(name) ?? { version, value: does.value, writer: undefined, reads: [] };
    groups.set(name, group);
    if (group.value !== does.value || (does.type !== "read" && group.writer !== undefined)) return undefined;
    if (does.type === "read") group.reads.push(operation);
    else group.writer = operation;
  }
  return [...groups.values()];
}

/** Each as soon as it can: a write after the one before it, and after who saw what it makes too old; a read after its write. */
function inTime(groups: readonly Group[], lastValues: number): Operation[] {
  // What was there at first is a version, too, whether it was seen or not.
  const versions = groups[0]?.version === undefined ? groups : [undefined, ...groups];
  const placed: { readonly operation: Operation; readonly at: number; readonly version: number }[] = [];
  const seen: number[] = [];
  let written = -Infinity;
  versions.forEach((group, version) => {
    written = Math.max(written, group?.writer?.invoked ?? -Infinity, seen[version - lastValues] ?? -Infinity);
    if (group?.writer !== undefined) placed.push({ operation: group.writer, at: written, version });
    seen[version] = -Infinity;
    for (const operation of group?.reads ?? []) {
      const at = Math.max(written, operation.invoked);
      seen[version] = Math.max(seen[version]!, at);
      placed.push({ operation, at, version: version + 0.5 });
    }
  });
  return placed.sort((a, b) => a.at - b.at || a.version - b.version).map(({ operation }) => operation);
}

/** Who wrote what was seen may never have returned. Each of those that did not wrote one version at most. False where there are too few. */
function findWriters(groups: readonly Group[], part: readonly Operation[], model: Model): boolean {
  const open = new Map<string, Operation[]>();
  for (const operation of part) {
    const value = operation.outcome === "info" ? writtenBy(model.access!(operation)) : undefined;
    if (value !== undefined) addTo(open, value, operation);
  }
  for (const group of groups) if (group.version !== undefined) group.writer ??= open.get(group.value)?.shift();
  return groups.every(({ version, writer }) => version === undefined || writer !== undefined);
}

/** Puts a comparison that was false where another value stood, if there is such a moment between its ends. */
function insert(mismatch: Operation, order: Operation[], model: Model): boolean {
  const does = model.access!(mismatch);
  const effects = effectsOf(order);
  if (does?.type !== "mismatch" || effects === undefined) return false;
  let value = model.initial;
  for (let place = 0; place <= order.length; place++) {
    const [before, after] = [effects[place - 1] ?? -Infinity, effects[place] ?? Infinity];
    if (before > mismatch.returned) return false;
    if (after >= mismatch.invoked && value !== does.expected) return order.splice(place, 0, mismatch).length === 0;
    if (place < order.length) value = writtenBy(model.access!(order[place]!)) ?? value;
  }
  return false;
}

/** When each takes effect at the earliest; undefined where that is after one of them has returned. */
function effectsOf(order: readonly Operation[]): readonly number[] | undefined {
  let at = -Infinity;
  const effects = order.map(({ invoked }) => (at = Math.max(at, invoked)));
  return order.every(({ returned }, place) => effects[place]! < returned) ? effects : undefined;
}

function isLegal(order: readonly Operation[], part: readonly Operation[], model: Model): boolean {
  const specification = model.specify(part);
  let state: unknown = specification.initial;
  return order.every((operation) => {
    const act: unknown = specification.act(operation);
    if (act !== undefined) state = specification.step(state, act);
    return state !== undefined;
  });
}
