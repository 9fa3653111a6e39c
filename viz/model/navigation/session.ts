/**
 * What the reader looks at: the moment, the selection, the window of the timeline, whether time runs. Panels read it and
 * tell it what was asked; it says when something changed.
 */
import { Axis, type AxisKind } from "../layout/axis.ts";
import type { Address } from "./address.ts";
import { Clock } from "./clock.ts";
import { openingOf, openingSpanOf, openingStep, stepCaption } from "../narrative/opening.ts";
import type { Run, Jump } from "../run.ts";
import { Tale, taleOf, type Beat } from "../narrative/tale.ts";
import { firstTab } from "../layout/tabs.ts";
import type { FigureOperation, Period } from "../../../sim/explain/figure/model.ts";
import { firstHarmOf, periodOfStep } from "./framing.ts";
import type { MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import { Mechanisms, opensOnMechanism, queryOfOperation, queryOfStep } from "./mechanisms.ts";
import type { FindMechanism, FoldedMechanism } from "./mechanisms.ts";

/** Virtual nanoseconds per real nanosecond. */
export const speeds = [0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100] as const;

/** So many messages are in view when a run opens: few enough to be drawn one by one, many enough to see what goes on. */
const MESSAGES_AT_FIRST = 160;
const MESSAGES_AT_STEP = 30;
/** And so many between the beginning of a fault and what it led to. */
const MESSAGES_WITH_FAULT = 900;
/** Play has the drawings of so many steps prepared. */
const STEPS_AHEAD = 2;
/** The timeline cannot be zoomed in further than this many positions across: nanoseconds, or half an event. */
const NARROWEST = { time: 2_000, order: 3, squeezed: 2_000 } as const;

export class Session {
  readonly run: Run;
  readonly #clock: Clock;
  /** The current event: all up to it have happened. */
  event = 0;
  /** Virtual time in nanoseconds; between the current event's and the next one's. */
  timeNs = 0;
  selectedNode: number | undefined;
  /** The last row of the sequence that was chosen. It counts while its event is the current one. */
  chosenRow: number | undefined;
  /** The same for a step. Several may have one event. */
  #chosenStep = -1;
  /** The id of the operation whose card is open. */
  operation: number | undefined;
  readonly mechanisms: Mechanisms;
  /** What the selected step or operation needs explained, until the moment leaves it. */
  #query: MechanismQuery | undefined;
  /** The reader has not moved the window since that selection. */
  #isFramed = false;
  window: readonly [from: number, to: number];
  axis: Axis;
  playing = false;
  /** Whether play slows down for what matters and skips the rest, or keeps to one speed. */
  isStory: boolean;
  tale: Tale;
  #speed: number;
  /** The caption that play has come to. */
  #told: Beat | undefined;
  /** Where it opened: play begins with what led there. Undefined once play has begun somewhere. */
  #opening: number | undefined;
  /** Play has come to the end of the story by itself. */
  #isOver = false;
  #beganNs = 0;
  /** The field that the state panel has open; undefined: the table of all. */
  tab: string | undefined;
  /** `only`: set if nothing else has changed. */
  onChange: (only?: "window") => void = () => {};

  /** `clock`: what it shares with other runs that are open. */
  constructor(run: Run, clock = new Clock(), find: FindMechanism = async () => undefined) {
    this.mechanisms = new Mechanisms(find, () => this.#takeMechanism());
    this.run = run;
    this.#clock = clock;
    this.axis = run.axis("time");
    this.window = [0, this.axis.length];
    this.#speed = speedFor(run.story.typicalFlightNs);
    this.tale = taleOf(run.story);
    this.isStory = this.tale.isWorthTelling;
    this.tab = firstTab(run);
    this.showOpening();
    const opening = queryOfStep(run, this.currentStep);
    if (opensOnMechanism(run, opening)) {
      this.goTo(opening?.example ?? this.event);
      this.#explain(opening);
    }
    clock.join(this, (timeNs) => this.#goAlong(timeNs));
  }

  /** Goes to the event that the run is about, with what led there in the window. */
  showOpening(): void {
    this.goTo((this.#opening = openingOf(this.run)));
    const { summary, sequence, result } = this.run.story;
    const hasOwnSpan = sequence !== undefined || result?.alerts !== undefined || summary?.verdict === "fail";
    const harm = hasOwnSpan ? undefined : firstHarmOf(this.run);
    this.#chosenStep = openingStep(summary);
    if (harm !== undefined) return this.#frame(harm);
    this.showAround(this.event, MESSAGES_AT_FIRST);
    const [first, last] = openingSpanOf(this.run)?.map((event) => this.axis.position[event] ?? 0) ?? [];
    if (first !== undefined && last !== undefined && last > first) {
      const margin = (last - first) * 0.08;
      const [from, to] = this.run.flights.count > MESSAGES_WITH_FAULT ? this.window : [first, last];
      this.setWindow(Math.max(0, Math.min(from, first - margin)), Math.min(this.axis.length, Math.max(to, last + margin)));
    }
    this.#showBeginning();
  }

  /** Pauses at an event. */
  showEvent(event: number): void {
    this.playing = false;
    this.goTo(event);
    this.keepInView();
  }

  /** Pauses at a numbered step, and frames it. */
  showStep(at: number): void {
    const { summary, sequence } = this.run.story;
    const step = summary?.steps[at];
    if (step === undefined) return;
    const row = sequence?.findIndex((one) => one.step === at) ?? -1;
    if (row >= 0) this.showRow(row);
    // The clock and the cluster show the time that is drawn.
    else this.showEvent(queryOfStep(this.run, at)?.example ?? step.event);
    this.#frameStep(at);
  }

  #frameStep(at: number): void {
    const step = this.run.story.summary!.steps[at]!;
    this.#chosenStep = at;
    this.operation = undefined;
    const period = periodOfStep(this.run, step);
    if (period === undefined) this.showAround(step.event, MESSAGES_AT_STEP);
    else this.#frame(period);
    this.#explain(queryOfStep(this.run, at));
  }

  /** The messages and syncs of the selected step or operation. */
  get mechanism(): FoldedMechanism | undefined {
    return this.mechanisms.of(this.#query);
  }

  /** The same, while the timeline is on its folded axis. Zooming returns to linear time. */
  get folded(): FoldedMechanism | undefined {
    return this.#isFramed && this.axis.kind === "time" ? this.mechanism : undefined;
  }

  /** Where a position is in the timeline, from 0 to 1. */
  shareOf(position: number): number {
    return this.folded?.axis.shareOf(position) ?? (position - this.window[0]) / (this.window[1] - this.window[0]);
  }

  positionAtShare(share: number): number {
    return this.folded?.axis.timeAt(share) ?? this.window[0] + share * (this.window[1] - this.window[0]);
  }

  #explain(query: MechanismQuery | undefined, isFramed = true): void {
    this.#query = query;
    this.#isFramed = isFramed;
    this.#takeMechanism();
  }

  #takeMechanism(): void {
    this.#leaveMechanism(this.timeNs);
    const range = this.folded?.axis.range;
    if (range !== undefined) this.window = [Math.max(0, range.fromNs), Math.min(this.axis.length, range.untilNs)];
    if (this.playing) this.#paceByCauses();
    this.onChange();
  }

  #paceByCauses(): void {
    if (!this.isStory || this.tale.beats[0]?.step === undefined) return;
    this.tale = taleOf(this.run.story, (step) => {
      const query = queryOfStep(this.run, step);
      const exampleNs = query?.example === undefined ? undefined : this.run.timeOf(query.example);
      return { axis: this.mechanisms.ifKnown(query)?.axis, exampleNs };
    });
  }

  /** Requests one drawing that Play will soon need. Call it only while nothing on the screen waits for the worker. */
  prepareNextSteps(): void {
    if (!this.playing || !this.isStory) return;
    const upcoming = this.tale.beats.filter(({ timeNs }) => timeNs >= this.timeNs).slice(0, STEPS_AHEAD);
    for (const { step = -1 } of upcoming) {
      if (this.mechanisms.pending === 0) this.mechanisms.of(queryOfStep(this.run, step));
    }
  }

  /** The position of the step at the current event, or -1. */
  get currentStep(): number {
    const { summary: { steps = [] } = {}, sequence } = this.run.story;
    const row = sequence?.find((one) => one.step === this.#chosenStep);
    const events = [(row ?? steps[this.#chosenStep])?.event, this.#query?.example];
    if (events.includes(this.event)) return this.#chosenStep;
    return steps.findLastIndex(({ event }) => event === this.event);
  }

  nextStep(by: 1 | -1): void {
    const before = this.run.story.summary?.steps.findLastIndex(({ event }) => event < this.event) ?? -1;
    this.showStep(this.currentStep >= 0 ? this.currentStep + by : before + Math.max(0, by));
  }

  /** Selects an operation, and pauses at its end. */
  showOperation(operation: Pick<FigureOperation, "id" | "endEvent" | "sentNs"> | undefined): void {
    this.operation = operation?.id;
    if (operation === undefined) return this.#explain(undefined);
    this.playing = false;
    this.goTo(operation.endEvent < 0 ? operation.id : operation.endEvent);
    const [from, to] = this.window;
    const start = this.#positionAt(operation.sentNs);
    if (start < from || start > to) this.pan((start - from) / (to - from) - 0.3);
    this.#explain(queryOfOperation(this.run, operation.id));
  }

  #positionAt(timeNs: number): number {
    return this.axis.ofMoment(this.run.eventAt(timeNs), timeNs);
  }

  /** Shows a period and the current moment, with what preceded and followed them. */
  #frame({ fromNs, untilNs }: Period): void {
    const from = Math.min(this.position, this.#positionAt(fromNs));
    const to = Math.max(this.position, this.#positionAt(untilNs));
    this.setWindow(Math.max(0, from - 0.25 * (to - from)), Math.min(this.axis.length, to + 0.6 * (to - from)));
  }

  get narrowest(): number {
    return Math.min(this.axis.length, NARROWEST[this.axis.kind]);
  }

  /** Pauses at a row of the sequence. */
  showRow(row: number): void {
    const event = this.run.story.sequence?.[row]?.event;
    this.chosenRow = row;
    if (event !== undefined) this.showEvent(event);
  }

  /** Shares its time with nobody from now on. */
  close(): void {
    this.#clock.leave(this);
  }

  /** Widens the window to the beginning of what is under way, where that is near enough to be drawn with it. */
  #showBeginning(): void {
    const { run, event, axis, window } = this;
    const begins = run.faultsAt(event).filter(({ did, begin }) => did && run.flights.countBegunIn(begin, event) < MESSAGES_WITH_FAULT).map(({ begin }) => begin);
    if (begins.length === 0) return;
    const from = axis.position[Math.min(...begins)] ?? window[0];
    if (from < window[0]) this.setWindow(from - (window[1] - from) * 0.08, window[1]);
  }

  /** The current position on the axis. */
  get position(): number {
    return this.axis.ofMoment(this.event, this.timeNs);
  }

  goTo(event: number): void {
    const known = Math.min(Math.max(0, event), this.run.count - 1);
    this.#move(known, this.run.timeOf(known));
  }

  goToTime(timeNs: number): void {
    const time = Math.min(Math.max(0, timeNs), this.run.endNs);
    this.#move(this.run.eventAt(time), time);
  }

  goToPosition(position: number): void {
    this.goToTime(this.axis.timeAt(position));
  }

  step(by: 1 | -1): void {
    this.playing = false;
    // From between two events, a step back goes to the one that has just happened.
    const within = by < 0 && this.timeNs > this.run.timeOf(this.event);
    this.goTo(within ? this.event : this.event + by);
    this.keepInView();
  }

  /** True where there was somewhere to jump to. */
  jump(what: Jump, by: 1 | -1): boolean {
    const target = by > 0 ? this.run.next(what, this.event) : this.run.previous(what, this.event);
    if (target < 0) return false;
    this.playing = false;
    this.goTo(target);
    this.keepInView();
    return true;
  }

  togglePlaying(): void {
    this.playing = !this.playing;
    if (this.playing) this.#beginPlay();
    this.onChange();
  }

  /** From where the replay opened, a story begins with its first step; one that has been told begins again. */
  #beginPlay(): void {
    if (this.#query?.example === this.event) this.goTo(this.#query.event);
    this.#paceByCauses();
    const { event, run, tale } = this;
    const isAtRest = event === this.#opening || (!this.#isOver && this.timeNs >= run.endNs);
    if (this.isStory && isAtRest) this.goToTime(tale.startNs);
    else if (this.#isOver) this.goToTime(this.#beganNs);
    else if (this.timeNs >= run.endNs) this.goTo(0);
    this.#opening = undefined;
    this.#beganNs = this.timeNs;
  }

  /** Lets real time pass while playing. */
  advance(elapsedMs: number): void {
    if (!this.playing) return;
    const { tale, playedStep } = this;
    const isTold = this.isStory && this.timeNs < tale.endNs;
    this.goToTime(isTold ? tale.after(this.timeNs, elapsedMs) : this.timeNs + elapsedMs * 1e6 * this.#speed);
    const isAtEnd = this.timeNs >= this.run.endNs;
    // A story announces a step while it plays the step's causes.
    const reached = this.isStory ? tale.reached(this.timeNs) : tale.at(this.event);
    const beat = isAtEnd ? tale.beats.at(-1) : reached;
    this.#told = beat !== undefined && beat.timeNs >= this.#beganNs ? beat : undefined;
    this.#isOver = isTold && (isAtEnd || this.timeNs >= tale.endNs);
    if (this.#isOver || isAtEnd) this.playing = false;
    if (isTold && this.playedStep !== undefined && this.playedStep !== playedStep) this.#frameStep(this.playedStep);
    if (isTold) this.#frameSkip();
    else this.#follow();
  }

  /** When the story leaves the window of a step, the timeline shows the way to the next one. */
  #frameSkip(): void {
    const [from, to] = this.window;
    if (this.folded !== undefined || (from <= this.position && this.position <= to)) return;
    const next = this.tale.beats.find(({ timeNs }) => timeNs > this.timeNs);
    if (next === undefined) this.keepInView();
    else this.#frame({ fromNs: this.timeNs, untilNs: next.timeNs });
  }

  /** What play has come to, or what the current event is in the story. */
  get caption(): string | undefined {
    if (this.#told !== undefined) return this.#told.text;
    const ofPath = this.tale.beats.find(({ event, step }) => event === this.event && step === undefined);
    const verdict = this.run.troublesAt(this.event).find(({ type }) => type === "expectation");
    return verdict?.caption.replace(/\.$/, "") ?? stepCaption(this.run, this.currentStep) ?? ofPath?.text;
  }

  /** The position of the numbered step that play has reached. */
  get playedStep(): number | undefined {
    return this.#told?.step;
  }

  /** Virtual nanoseconds per real nanosecond, at an even pace; who chooses one wants that pace. */
  get speed(): number {
    return this.#speed;
  }

  set speed(speed: number) {
    this.#speed = speed;
    this.isStory = false;
  }

  /** Tells something else than the run's own story; undefined: that again. */
  tell(beats: readonly Beat[] | undefined): void {
    this.tale = beats === undefined ? taleOf(this.run.story) : new Tale(beats, this.run.story.typicalFlightNs);
    this.#told = undefined;
  }

  setStory(isStory: boolean): void {
    this.isStory = isStory;
    this.onChange();
  }

  faster(by: 1 | -1): void {
    const at = speeds.findIndex((speed) => speed >= this.speed);
    this.speed = speeds[Math.min(speeds.length - 1, Math.max(0, at + by))] as number;
    this.onChange();
  }

  select(node: number | undefined): void {
    this.selectedNode = node;
    this.onChange();
  }

  setTab(field: string | undefined): void {
    this.tab = field;
    this.onChange();
  }

  setAxis(kind: AxisKind): void {
    if (kind === this.axis.kind) return;
    const events = this.window.map((end) => this.axis.eventAt(end));
    const isWhole = this.window[0] <= 0 && this.window[1] >= this.axis.length;
    this.axis = this.run.axis(kind);
    const [from, to] = events.map((event) => this.axis.position[Math.max(0, event)] ?? 0) as [number, number];
    this.setWindow(isWhole ? 0 : from, isWhole ? this.axis.length : to);
    this.onChange();
  }

  /** Takes the nearest window that lies on the axis. */
  setWindow(from: number, to: number): void {
    const width = Math.min(this.axis.length, Math.max(NARROWEST[this.axis.kind], to - from));
    const middle = (from + to) / 2;
    const start = Math.min(Math.max(0, middle - width / 2), this.axis.length - width);
    const wasFolded = this.folded !== undefined;
    this.window = [start, start + width];
    this.#isFramed = false;
    this.onChange(wasFolded ? undefined : "window");
  }

  /** Zooms around a position, or around the present one where that is in view. */
  zoom(factor: number, around?: number): void {
    const [from, to] = this.window;
    const fixed = around ?? (this.position >= from && this.position <= to ? this.position : (from + to) / 2);
    this.setWindow(fixed - (fixed - from) * factor, fixed + (to - fixed) * factor);
  }

  /** Shifts the window by a share of its width. */
  pan(share: number): void {
    const by = (this.window[1] - this.window[0]) * share;
    this.setWindow(this.window[0] + by, this.window[1] + by);
  }

  /** A window around an event in which about so many messages leave. */
  showAround(event: number, messages: number): void {
    const { flights } = this.run;
    let reach = 16;
    while (reach < this.run.count && flights.countBegunIn(event - reach, event + reach) < messages) reach *= 1.3;
    const at = (index: number) => this.axis.position[Math.min(this.run.count - 1, Math.max(0, Math.round(index)))] ?? 0;
    const middle = at(event);
    // At the run's beginning there is nothing to the left that would need as much room.
    const [before, after] = [middle - at(event - reach), at(event + reach) - middle];
    const half = Math.max(event < reach ? Math.min(before, after) : Math.max(before, after), NARROWEST[this.axis.kind]);
    this.setWindow(middle - half, middle + half);
  }

  /** Shifts the window where the moment has left it. */
  keepInView(): void {
    if (this.folded !== undefined) return;
    const [from, to] = this.window;
    const margin = (to - from) * 0.06;
    if (this.position >= from + margin && this.position <= to - margin) return;
    const half = (to - from) / 2;
    this.setWindow(this.position - half, this.position + half);
  }

  get address(): Address {
    const { axis, run, window } = this;
    const isWhole = window[0] <= 0 && window[1] >= axis.length;
    return {
      event: this.event,
      timeNs: this.timeNs > run.timeOf(this.event) ? this.timeNs : undefined,
      selected: this.selectedNode === undefined ? undefined : run.nodes[this.selectedNode],
      operation: this.operation,
      step: this.mechanism && this.operation === undefined ? this.#chosenStep + 1 : undefined,
      window: isWhole ? undefined : window,
      axis: axis.kind,
      tab: this.tab ?? "all",
    };
  }

  /** Goes where a link points; what it leaves out stays as it is. */
  visit(address: Address): void {
    if (address.axis !== undefined) this.setAxis(address.axis);
    if ((address.event ?? address.timeNs) !== undefined) this.#explain(undefined, false);
    if (address.event !== undefined) this.goTo(address.event);
    if (address.timeNs !== undefined) this.goToTime(address.timeNs);
    if (address.selected !== undefined) this.selectedNode = known(this.run.nodes.indexOf(address.selected));
    this.operation = address.operation;
    if (address.tab !== undefined) this.tab = [...this.run.overviewTabs, ...this.run.story.fields.map(({ name }) => name)].find((tab) => tab === address.tab);
    if (address.window !== undefined) this.setWindow(...address.window);
    else if (address.event !== undefined || address.timeNs !== undefined) this.keepInView();
    if (address.step !== undefined) {
      if (address.event === undefined) this.showStep(address.step - 1);
      this.#explain(queryOfStep(this.run, (this.#chosenStep = address.step - 1)), !address.window);
    }
    if (this.operation !== undefined) this.#explain(queryOfOperation(this.run, this.operation), !address.window);
    this.onChange();
  }

  #move(event: number, timeNs: number): void {
    this.#leaveMechanism(timeNs);
    this.event = event;
    this.timeNs = timeNs;
    this.#told = undefined;
    this.#isOver = false;
    this.#clock.move(timeNs, this);
    this.onChange();
  }

  /** A mechanism is shown only while the clock is within its drawing, so that all panes show one moment. */
  #leaveMechanism(timeNs: number): void {
    const range = this.mechanism?.axis.range;
    // A story goes on while the worker looks for its step's mechanism.
    const abandonsRequest = timeNs !== this.timeNs && !(this.playing && this.isStory);
    if (range ? timeNs < range.fromNs || timeNs > range.untilNs : abandonsRequest) this.#query = undefined;
  }

  /** Another run has moved. One that is over by then stays at its end. */
  #goAlong(timeNs: number): void {
    this.#leaveMechanism(timeNs);
    this.timeNs = Math.min(timeNs, this.run.endNs);
    this.event = this.run.eventAt(this.timeNs);
    this.keepInView();
    this.onChange();
  }

  /** While time runs, the moment glides to the window's three quarters, and then the window glides along. */
  #follow(): void {
    if (this.folded !== undefined) return;
    const [from, to] = this.window;
    const width = to - from;
    if (this.position < from || this.position > to) this.keepInView();
    else if (this.position > from + width * 0.75) this.setWindow(this.position - width * 0.75, this.position + width * 0.25);
  }
}

/** A message should take about half a second on the screen. */
function speedFor(typicalFlightNs: number): number {
  const wanted = typicalFlightNs / 5e8;
  return speeds.find((speed) => speed >= wanted) ?? 1;
}

function known(index: number): number | undefined {
  return index < 0 ? undefined : index;
}
