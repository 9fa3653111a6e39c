/** An exchange in words: what began it, and a line for each group of nodes that it changed alike. */
import { dropReason } from "../../../../explain/event.ts";
import { endpointName } from "../../../../explain/names.ts";
import type { RowLine } from "../../../../explain/steps/index.ts";
import { equal } from "../../../../protocol.ts";
import { outside } from "../../../../protocol/parts.ts";
import { shorten } from "../../../../text/shorten.ts";
import { formatInstant } from "../../../../text/times.ts";
import { countOf } from "../../../../text/units.ts";
import { codeOf, isLost, isRestart, outputsOf, type Call, type HandlerEffect } from "../handlers/calls.ts";
import { tokensOf } from "../handlers/tokens.ts";
import { addTo } from "../handlers/slice.ts";
import { answeredBy } from "../handlers/start.ts";
import { narrowed, requestText } from "../handlers/values.ts";
import { inputPhrase, outputText, replyText, type StoryWording } from "../handlers/words.ts";
import { type Write } from "../handlers/writes.ts";
import { contains, entryAt, nameOf, pathOf, type Entry } from "../handlers/entries.ts";
import { isKey, isShown, type Exchange } from "./exchanges.ts";
import { isDivergence, type Findings, type Focus } from "./focus.ts";
import { briefText, ChangeWords, hasLargeState, isSetback, netChanges, onlyTracksRequest } from "./values.ts";

const MOST_READS = 3;
/** In characters. Further changes of a node are counted, sooner if none of its calls is a key one. */
const LONGEST = { read: 32, fields: 130, output: 110, keyChanges: 120, otherChanges: 56 };
/** A suspect names the value that matters. */
const LONGEST_WITH_SUSPECT = { ...LONGEST, read: 20, fields: 70, keyChanges: 70, otherChanges: 48 };
/** A message that begins a row always has its fields, up to this length. */
const SHORT_FIELDS = 36;

const unique = <Item>(items: readonly Item[]): Item[] => [...new Set(items)];

export class ExchangeWords {
  readonly #findings: Findings;
  readonly #focus: Focus;
  readonly #wording: StoryWording;
  readonly #changes: ChangeWords;
  readonly #longest: typeof LONGEST;
  /** The changes that decided a needed call. */
  readonly #deciding: ReadonlySet<Write>;

  constructor(findings: Findings, focus: Focus, wording: StoryWording) {
    this.#findings = findings;
    this.#focus = focus;
    this.#wording = wording;
    this.#longest = findings.suspect ? LONGEST_WITH_SUSPECT : LONGEST;
    this.#changes = new ChangeWords(focus.shown);
    this.#deciding = new Set([...findings.slice.needs.values()].flatMap(({ deciding }) => deciding));
  }

  /** `n3's election timer fires (+2 calls)`. It counts the calls that have an effect and no line. */
  heading(exchange: Exchange): string {
    const matters = (call: Call): boolean => call.writes.length > 0 || this.#findings.slice.needs.has(call);
    const { length } = exchange.calls
      .slice(1)
      .filter((call) => !call.isClient && matters(call) && !this.#acts(call, exchange));
    return this.#cause(exchange.calls[0]!) + (length === 0 ? "" : ` (+${countOf(length, "call")})`);
  }

  /** `n3's election timer fires`, or `n2 gets n1's Commit {id: 1}, sent at 40ms` */
  #cause(call: Call): string {
    const { hook, entry, input } = call;
    const timer = call.part === undefined ? entry : outside(call.part, entry);
    if (hook === "onTimer") return `${call.node}'s ${timer} timer fires${input[0] ? ` for ${input[0]}` : ""}`;
    const node = call.part === undefined || hook === "onStart" ? call.node : `${call.node} (${call.part})`;
    const isReceipt = hook === "onMessage" || hook === "onRequest";
    return `${node} ${isReceipt ? this.#receipt(call) : shorten(inputPhrase(call, this.#wording), this.#longest.output)}`;
  }

  lines(exchange: Exchange): RowLine[] {
    const acting = exchange.calls.filter((call) => this.#acts(call, exchange));
    const cited = this.#cited(acting, exchange);
    const lines = new Map<string, RowLine>();
    const add = (node: string, text: string, own: readonly Call[] = []): void => {
      const isCited = own.some((call) => cited.includes(call));
      const { nodes = [], place = isCited ? this.#placeOf(own, exchange) : undefined } = lines.get(text) ?? {};
      if (text !== "") lines.set(text, { nodes: unique([...nodes, node]).sort(), text, ...(place && { place }) });
    };
    for (const own of this.#groups(acting, exchange)) add(own[0]!.node, this.#facts(own, exchange).join("; "), own);
    // A fault's own row implies its drops. They are spelled out only if the reader has no suspect to go by.
    if (this.#findings.suspect === undefined) for (const [node, text] of this.#drops(exchange)) add(node, text);
    return [...lines.values()];
  }

  #acts(call: Call, exchange: Exchange): boolean {
    return isShown(call, this.#focus) || this.#staysBehind(call, exchange);
  }

  /** A node's calls share a line. One whose message is named has its own, or it would seem to do what others did. */
  #groups(acting: readonly Call[], exchange: Exchange): Call[][] {
    const isAlone = (call: Call): boolean =>
      call.hook === "onMessage" && (call === exchange.calls[0] || this.#isDetailed(call, exchange));
    const groups: Call[][] = [];
    for (const call of acting) {
      const last = groups.findLast(([first]) => first!.node === call.node);
      // What a message sets off inside its node belongs to it.
      const joins = last && (last.at(-1)!.event === call.event || !(isAlone(call) || last.some(isAlone)));
      if (joins) last.push(call);
      else groups.push([call]);
    }
    const endOf = (own: Call[]): number =>
      Math.max(own[0]!.index, ...this.#netChanges(own, exchange).map(({ call }) => call.index));
    return groups.sort((a, b) => endOf(a) - endOf(b));
  }

  /** By receiver: `Prepare, Accept dropped (partition)` */
  #drops({ calls, lost }: Exchange): [string, string][] {
    const nameOfEndpoint = (endpoint: number): string => endpointName(endpoint, this.#wording.events.trace.header);
    const byReceiver = new Map<string, Exchange["lost"]>();
    for (const drop of lost) addTo(byReceiver, nameOfEndpoint(drop.node), drop);
    return [...byReceiver].map(([node, drops]) => {
      const names = drops.map(({ peer, name }) =>
        nameOfEndpoint(peer) === calls[0]!.node ? name : `${nameOfEndpoint(peer)}'s ${name}`,
      );
      return [
        node,
        `${unique(names).join(", ")} dropped (${unique(drops.map(({ reason }) => dropReason(reason))).join(", ")})`,
      ];
    });
  }

  /** The calls whose lines are worth opening: the key ones and those that take something back, or else the last. */
  #cited(acting: readonly Call[], exchange: Exchange): Call[] {
    const takesBack = (call: Call): boolean =>
      this.#writesOf(call, exchange).some((write) => isSetback(write) || write.direction === "shortens");
    const notable = acting.filter(
      (call) => isKey(call, this.#focus) || takesBack(call) || this.#staysBehind(call, exchange),
    );
    // In the suspect's row, its line is the one to open.
    const suspects = notable.filter((call) => call === this.#findings.suspect?.call);
    return [suspects, notable].find(({ length }) => length > 0) ?? acting.slice(-1);
  }

  /** Whether a replica got the message about a change, and did not make that change. */
  #staysBehind(call: Call, { calls }: Exchange): boolean {
    const first = calls[0]!;
    const changes = ({ writes }: Call): boolean => writes.some((write) => this.#focus.checked.has(write));
    return (
      isDivergence(this.#findings.failure) &&
      first.hook !== "onMessage" &&
      changes(first) &&
      call === calls.find(({ node, hook, isClient }) => node === call.node && hook === "onMessage" && !isClient) &&
      !calls.some((one) => one.node === call.node && changes(one))
    );
  }

  #writesOf(call: Call, exchange: Exchange): Write[] {
    const { shown, detailed } = this.#focus;
    if (this.#staysBehind(call, exchange)) return [...call.writes];
    const own = call.writes.filter((write) => shown.has(write));
    // Without a suspect, the reader must be able to see that a call did not update a field.
    const isWhole = this.#findings.suspect === undefined || own.length + this.#outputsOf(call).length === 0;
    const isTold = (write: Write): boolean => shown.has(write) || !onlyTracksRequest(write);
    return detailed.has(call) && isWhole ? call.writes.filter(isTold) : own;
  }

  #isDetailed(call: Call, exchange: Exchange): boolean {
    const { slice, messages } = this.#wording;
    return (
      this.#focus.detailed.has(call) ||
      this.#staysBehind(call, exchange) ||
      (slice.needs.has(call) && messages.arrivalOf(call).overtakes !== undefined)
    );
  }

  #facts(own: readonly Call[], exchange: Exchange): string[] {
    const isDetailed = (call: Call): boolean => this.#isDetailed(call, exchange);
    const inputs = own.filter(isDetailed).flatMap((call) => {
      const isNamed = call === exchange.calls[0] || call.hook !== "onMessage";
      return [...(isNamed ? [] : [this.#receipt(call)]), ...this.#reads(call)];
    });
    // Below a heading that names one message to this node, the line names the later ones.
    const [first] = exchange.calls;
    const isLater = first!.hook === "onMessage" && first!.node === own[0]!.node && own[0] !== first;
    const later = isLater && inputs.length === 0 ? own.filter(({ hook }) => hook === "onMessage") : [];
    if (later.length > 0) inputs.push(`gets ${unique(later.map(({ input }) => input[0].type)).join(", ")}`);
    const outputs = own.flatMap((call) => [
      ...this.#outputsOf(call).map((effect) => this.#outputText(call, effect, exchange)),
      ...(call.thrown === undefined ? [] : [`throws ${call.thrown}`]),
    ]);
    const effects = [
      ...this.#changeText(own, exchange),
      ...unique(outputs).map((one) => shorten(one, this.#longest.output)),
    ];
    const last = own.findLast((call) => isDetailed(call) || this.#focus.central.has(call));
    return [...inputs, ...(effects.length > 0 || last === undefined ? effects : idleText(last))];
  }

  #netChanges(own: readonly Call[], exchange: Exchange) {
    return netChanges(own.flatMap((call) => this.#writesOf(call, exchange).map((write) => ({ call, write }))));
  }

  #changeText(own: readonly Call[], exchange: Exchange): string[] {
    const all = this.#netChanges(own, exchange);
    const worded = all.map(({ call, write, last }) => {
      const isDurable = codeOf(this.#wording.protocol, call).durable?.includes(write.field) === true;
      const loss = !isLost(last, call) ? "" : isDurable ? " (not on disk)" : " (volatile)";
      return { text: this.#changes.text(write, isRestart(call)) + loss, priority: this.#priorityOf(last), last };
    });
    let room = own.some((call) => isKey(call, this.#focus)) ? this.#longest.keyChanges : this.#longest.otherChanges;
    // Beside a change that the check reads, the rest of a large state is only counted.
    const isBrief = own.some(hasLargeState) && all.some(({ last }) => this.#focus.checked.has(last));
    const fitting = worded
      .filter(({ last }) => !isBrief || this.#focus.shown.has(last) || isSetback(last))
      .toSorted((a, b) => b.priority - a.priority)
      .filter(({ text }, at) => (room -= text.length) >= 0 || at === 0);
    const texts = worded.filter((one) => fitting.includes(one)).map(({ text }) => text);
    if (texts.length < all.length) texts.push(`+${all.length - texts.length} more`);
    return texts.length === 0 ? [] : [texts.join(", ")];
  }

  /** Of a failure at the end of a run, the change that took something back says more than the last correct one. */
  #priorityOf(write: Write): number {
    const isChecked = this.#focus.checked.has(write);
    const reasons = [
      !this.#findings.failure.isAtEnd && this.#focus.decisive.has(write),
      isSetback(write) || write.direction === "shortens",
      isChecked && this.#deciding.has(write),
      isChecked,
      this.#deciding.has(write),
    ];
    return reasons.includes(true) ? reasons.length - reasons.indexOf(true) : 0;
  }

  #placeOf(own: readonly Call[], exchange: Exchange): string | undefined {
    const { suspect, slice } = this.#findings;
    const { central, detailed } = this.#focus;
    const { lines } = this.#wording;
    if (suspect?.place !== undefined && own.includes(suspect.call)) return suspect.place;
    // An exception's text has its line.
    if (own.some(({ thrown }) => thrown !== undefined)) return undefined;
    const last = own.findLast((call) => central.has(call));
    const [output] = last === undefined ? [] : this.#outputsOf(last);
    if (output !== undefined && last?.writes.every((write) => !this.#focus.shown.has(write)))
      return lines.of(last).placeOf(output);
    const [made] = this.#netChanges(own, exchange)
      .map(({ call, last: write }) => ({ call, write }))
      .reverse()
      .sort((a, b) => this.#priorityOf(b.write) - this.#priorityOf(a.write));
    const sender = own.findLast((call) => detailed.has(call) && !central.has(call));
    const [sent] = (sender && slice.needs.get(sender)?.effects) ?? [];
    if (sent?.method === "send" && !(made && isSetback(made.write))) return lines.of(sender!).placeOf(sent);
    if (made !== undefined) return lines.of(made.call).placeOf(made.write);
    const call = last ?? own.findLast((one) => detailed.has(one)) ?? own.at(-1);
    const need = call && slice.needs.get(call);
    return need && !isRestart(call) ? lines.of(call).main(need).place : undefined;
  }

  /** What the check saw of it, and its responses to clients. */
  #outputsOf(call: Call): HandlerEffect[] {
    const { deciders, failure } = this.#findings;
    const { central, detailed, shown } = this.#focus;
    const seen = deciders.find((one) => one.call === call)?.outputs ?? [];
    const isOfHistory = (effect: HandlerEffect): boolean =>
      !isDivergence(failure) && answeredBy({ effects: [effect] }).some((one) => failure.operations.includes(one));
    return outputsOf(call).filter((effect) => {
      if (seen.includes(effect)) return true;
      if (effect.method === "emit") return central.has(call) && !call.writes.some((write) => shown.has(write));
      // What parts exchange inside a node shows again in the changes that it causes.
      if (effect.method === "reply" && effect.args[0].client === call.node) return false;
      return isOfHistory(effect) || (effect.method === "reply" && detailed.has(call));
    });
  }

  #outputText(call: Call, effect: HandlerEffect, { calls }: Exchange): string {
    const { hook, input } = calls[0]!;
    const isOfHeading =
      effect.method === "reply" && hook === "onRequest" && requestText(input[0]) === requestText(effect.args[0]);
    const isSent = isOfHeading && !this.#wording.messages.isHeld(call, effect);
    return isSent ? `answers ${replyText(effect.args[1])}` : outputText(call, effect, this.#wording);
  }

  #receipt(call: Call): string {
    const [{ type, ...fields }, from] = call.input;
    const { sentNs, isLate, isDuplicate, overtakes, overtakenBy } = this.#wording.messages.arrivalOf(call);
    const text = Object.keys(fields).length === 0 ? "" : ` ${briefText(fields, "", this.#longest.fields)}`;
    const hasFields = this.#focus.detailed.has(call) || text.length <= SHORT_FIELDS;
    const what =
      call.hook === "onMessage"
        ? `${from}'s ${type}${hasFields ? text : ""}`
        : `${requestText(call.input[0])}${fields.attempt > 1 ? ` (attempt ${fields.attempt})` : ""}`;
    return [
      `gets ${isDuplicate ? "a duplicate of " : ""}${what}`,
      ...(isLate || overtakenBy ? [`sent at ${formatInstant(sentNs)}`] : []),
      ...(overtakenBy && !isDuplicate ? [`overtaken by a later ${overtakenBy}`] : []),
      ...(overtakes && !isDuplicate ? [`which overtakes an earlier ${overtakes}`] : []),
    ].join(", ");
  }

  /** What it read and no row has shown, or all that it read if it changed nothing or took something back. */
  #reads(call: Call): string[] {
    const { slice, events } = this.#wording;
    const { before, writes, reads } = call;
    if (isRestart(call) || !this.#focus.detailed.has(call)) return [];
    const deciding = slice.needs.get(call)?.deciding ?? [];
    const decides = (entry: Entry): boolean =>
      deciding.some((write) => contains(entry, write) && !this.#focus.shown.has(write));
    const isDoubtful = writes.length === 0 || writes.some(isSetback);
    const isFilled = (entry: Entry): boolean =>
      ![[], {}, undefined].some((empty) => equal(entryAt(before, entry), empty));
    const textOf = (entry: Entry): string =>
      `${pathOf(entry)}${entry.segments.length > 0 ? " =" : ""} ${briefText(entryAt(before, entry), nameOf(entry))}`;
    const texts = [...reads]
      .filter((field) => !writes.some((write) => write.field === field))
      .flatMap((field) => narrowed(before, { field, segments: [] }, tokensOf(call)))
      .filter((entry) => decides(entry) || (isDoubtful && isFilled(entry)) || this.#isStale(call, entry))
      .filter((entry) => isFilled(entry) || this.#findings.suspect === undefined)
      .sort((a, b) => Number(decides(b)) - Number(decides(a)))
      .map(textOf)
      .filter((text) => text.length <= this.#longest.read)
      .slice(0, MOST_READS);
    const isSkewed = call.readsClock && call.now !== 0 && call.now !== events.at(call.event)!.time;
    if (isSkewed) texts.push(`its clock at ${formatInstant(call.now)}`);
    return texts.length === 0 ? [] : [`has ${texts.join(", ")}`];
  }

  /** Whether a central call changed the entry on another node, and no call did on this one. */
  #isStale(call: Call, entry: Entry): boolean {
    const writers = this.#findings.failure.calls.filter(
      ({ index, part, writes }) =>
        index < call.index && part === call.part && writes.some((one) => contains(entry, one)),
    );
    return writers.every(({ owner }) => owner !== call.owner) && writers.some((one) => this.#focus.central.has(one));
  }
}

/** For a call that shows neither a change nor a response. */
function idleText(call: Call): string[] {
  const sent = unique(outputsOf(call).flatMap(({ method, args }) => (method === "send" ? args[1].type : [])));
  if (sent.length > 0) return [`sends ${sent.join(", ")}`];
  return call.writes.length + outputsOf(call).length === 0 ? ["no change"] : [];
}
