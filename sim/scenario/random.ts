/**
 * `random`: a schedule of faults drawn from the seed. It is drawn when the file is read, and put in the place of the
 * `random` item as the faults that a person would have written there: what is then read, run, recorded and reported is a
 * file with an explicit list, so that replaying that list gives the same digest.
 */
import type { Node } from "yaml";
import { Alias, isMap, isSeq, visit } from "yaml";
import type { YAMLSeq } from "yaml";
import { Streams } from "../kernel/stream.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { ScenarioDocument } from "./reading/document.ts";
import type { ScenarioFile } from "./file.ts";
import { paramsOf, randomItems, sceneOf, type RandomParams } from "./random/item.ts";
import { Dice } from "./random/dice.ts";
import { drawableFor, drawableIn } from "./random/kinds.ts";
import { Members } from "./random/members.ts";
import { reachOf, sceneWithin } from "./random/reach.ts";
import { drawSchedule, type DrawnFault } from "./random/schedule.ts";
import type { Scene } from "./random/victims.ts";
import { windowOf, withinAssumedOutage } from "./random/window.ts";
import type { Reader } from "./reading/reader.ts";
import { forServices, isUsualForServices } from "./services/random.ts";
import type { RandomSchedule } from "./scenario.ts";
import { boundsClockError } from "./contract/assumptions.ts";
import { featuresNeededBy } from "./contract/features.ts";

/** A file whose random schedules have been drawn. */
export interface DrawnFile {
  /** The scenario's text with the explicit list. */
  readonly text: string;
  readonly random: RandomSchedule;
}

/** Draws every random schedule of a file without mistakes. Undefined where it has none. The document is changed. */
export function drawRandom(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): DrawnFile | undefined {
  const items = randomItems(file);
  if (items.length === 0) return undefined;
  const undrawn = reader.document.text;
  const everywhere = sceneOf(file, protocol, reader.zones);
  const streams = new Streams(file.seed as number);
  const seen = new Map<string, number>();
  const members = new Members(everywhere.nodes, file.nodes);
  const schedules = items.map(([position, item]): [number, DrawnFault[]] => {
    const { kinds: asked, nodes, atMost, without = [], ...params } = paramsOf(item) as Required<RandomParams>;
    const who = reader.at(`faults.${position}.random.nodes`)?.node;
    // Whom it may strike is drawn apart, so that where nobody says a schedule is what it is without that.
    const reach = reachOf({ nodes, atMost }, file, everywhere, reader.zones, new Dice(streams.get(`faults/random/reach/${position}`)));
    const scene = sceneWithin(everywhere, reach, { nodes });
    const isAssumed = (kind: string): boolean => kind !== "skew" || !boundsClockError(protocol);
    const isDefault = (kind: string): boolean => isUsual(kind, scene) && isAssumed(kind);
    const isWanted = (kind: string): boolean => asked?.includes(kind) ?? isDefault(kind);
    const kinds = drawableFor(scene).filter((kind) => isWanted(kind) && !without.includes(kind));
    // Named for what it says, however it is written; equal items are told apart by their number, as faults are.
    const { at, for: lasts, between } = item.common;
    const text = JSON.stringify([asked === undefined ? "usual" : kinds, params.intensity, params.phases, params.heal, at, lasts, between, ...(reach === undefined ? [] : [who, atMost])]);
    const nth = (seen.get(text) ?? 0) + 1;
    seen.set(text, nth);
    const root = `faults/random/${text}${nth === 1 ? "" : `#${nth}`}`;
    const stream = streams.get(root);
    const { from, until } = windowOf(file, item, reader) as NonNullable<ReturnType<typeof windowOf>>;
    const whole = [stream.between(...from), stream.between(...until)] as const;
    const [fromNs, untilNs] = params.length === undefined ? withinAssumedOutage(whole, protocol, stream) : whole;
    const name = item.common["name"] as string | undefined;
    const settings = { ...params, kinds, isUsual: asked === undefined, name, fromNs, untilNs };
    const frail = new Streams(file.seed as number).get("faults/random/frail");
    const drawn = drawSchedule(settings, scene, { all: stream, moments: streams.get(`${root}/moments`), gambits: streams.get(`${root}/gambits`), frail });
    // A pattern has faults of its own, and a feature such as `powerLoss` is only one form of a kind.
    const allowed = drawn.filter((fault) => !featuresNeededBy(fault, []).some((name) => without.includes(name)));
    return [position, forServices(members.settle(allowed), settings, scene, new Dice(streams.get(`${root}/services`)))];
  });
  const list = reader.spotOf("faults").node as YAMLSeq<Node>;
  const byPosition = new Map(schedules);
  const isGenerated = list.items.flatMap((_, position) => byPosition.get(position)?.map(() => true) ?? [false]);
  replaceItems(reader.document, list, byPosition);
  const schedule = list.toJS(reader.document.yaml) as object[];
  const kinds = countKinds(schedules.flatMap(([, drawn]) => drawn), drawableFor(everywhere));
  return { text: reader.document.yaml.toString({ lineWidth: 0 }), random: { undrawn, schedule, isGenerated, kinds } };
}

/** Where `kinds` is left out: what makes sense for the scenario, and what a protocol can be asked to survive. */
function isUsual(kind: string, scene: Scene): boolean {
  const { lacks, isOnlyNamed } = drawableIn(scene, kind);
  if (scene.services !== undefined && !isUsualForServices(kind, scene.services)) return false;
  return lacks?.(scene) === undefined && isOnlyNamed?.(scene) !== true;
}

function countKinds(drawn: readonly DrawnFault[], kinds: readonly string[]): RandomSchedule["kinds"] {
  const counts = kinds.map((kind) => ({ kind, count: drawn.filter((fault) => Object.hasOwn(fault, kind)).length }));
  return counts.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count);
}

/** Puts the faults in the place of the items that they were drawn for. */
function replaceItems(document: ScenarioDocument, list: YAMLSeq<Node>, schedules: ReadonlyMap<number, readonly DrawnFault[]>): void {
  keepAnchors(document, list.items.filter((_, position) => schedules.has(position)).map((item) => document.resolve(item)));
  const { yaml } = document;
  // A file in braces, such as JSON, has no room for comments; any other gets a fault a line.
  const isInBraces = isMap(document.root) && document.root.flow === true;
  if (!isInBraces) list.flow = false;
  list.items = list.items.flatMap((item, position) => {
    const drawn = schedules.get(position);
    if (drawn === undefined) return [item];
    const nodes = drawn.map((fault) => yaml.createNode(fault, { flow: true, aliasDuplicateObjects: false }) as Node);
    const [first] = nodes;
    if (first !== undefined && !isInBraces) first.commentBefore = commentOf(document, item, nodes.length);
    return nodes;
  });
}

/** What stood there, as a comment: what was said about it, and the item itself. */
function commentOf(document: ScenarioDocument, item: Node, count: number): string {
  const text = JSON.stringify(document.resolve(item)?.toJS(document.yaml));
  const said = item.commentBefore ?? "";
  return `${said === "" ? "" : `${said}\n`} ${count === 1 ? "1 fault" : `${count} faults`} generated from ${text}`;
}

/** Aliases elsewhere of what is taken out get a copy of it. */
export function keepAnchors(document: ScenarioDocument, removed: readonly (Node | null)[]): void {
  const gone = new Set<unknown>();
  for (const item of removed) {
    if (isMap(item) || isSeq(item)) visit(item, { Node: (_, node) => void gone.add(node) });
  }
  visit(document.yaml, {
    Alias(_, alias: Alias) {
      const target = document.resolve(alias);
      if (target === null || !gone.has(target)) return undefined;
      const copy = target.clone() as Node & { anchor?: string };
      delete copy.anchor;
      return copy;
    },
  });
}
