/** The event loop: timers, then I/O callbacks, then immediates. All timers share the node's one simulated timer. */
import TinyQueue from "tinyqueue";
import type { TimerKind } from "../../bridge.ts";
import { beforeEnd, host, status } from "../host.ts";
import { hasPendingTasks, runCallback, settle, taskOf, type Task } from "./tasks.ts";
import { onReset, perBoot } from "../reset.ts";

export const MS = 1_000_000;
/** After so many turns without waiting, 1 ms passes. Otherwise a loop over `setImmediate` would stop time. */
const MAX_TURNS = 200;
/** The runtime takes shorter timers for a confusion of units. */
const MIN_WAIT_NS = 10_000;

export interface Alarm {
  readonly kind: TimerKind;
  readonly dueNs: number;
  readonly order: number;
  /** Undefined once it has been cancelled or has fired. */
  task: Task | undefined;
}

const alarms = new TinyQueue<Alarm>([], (a, b) => a.dueNs - b.dueNs || a.order - b.order);
let order = 0;
let armed: Alarm | undefined;
let io: Task[] = [];
let immediates: Task[] = [];
let turns = 0;
let firedUntilNs = -1;
let lastNs = 0;

/** Called when the loop has nothing left to run, such as to send what was written to a socket. */
const beforeWaiting = perBoot(new Set<() => void>());

beforeEnd.flush = () => beforeWaiting.forEach((flush) => beforeWaiting.delete(flush) && flush());

/** The steady clock. A timer on a drifting clock can fire a nanosecond early. */
export const steadyNs = (): number => (lastNs = Math.max(lastNs, host.steadyClock()));

export function setAlarm(kind: TimerKind, afterNs: number, task: Task): Alarm {
  const alarm = { kind, dueNs: steadyNs() + Math.round(afterNs), order: (order += 1), task };
  alarms.push(alarm);
  return alarm;
}

/** How many alarms this boot has set. */
export const alarmCount = (): number => order;

export function cancelAlarm(alarm: Alarm | undefined): void {
  if (alarm !== undefined) alarm.task = undefined;
}

export const queueIo = (run: () => void): void => void io.push(taskOf(run));
export const queueImmediate = (task: Task): void => void immediates.push(task);

export const whenIdle = (flush: () => void): void => void beforeWaiting.add(flush);

export function onTimerFired(): void {
  lastNs = Math.max(lastNs, armed?.dueNs ?? 0);
  firedUntilNs = steadyNs();
  armed = undefined;
}

/** Returns false if there was nothing to run. */
export function runLoop(): boolean {
  const hadWork = hasPendingTasks() || firedUntilNs >= 0 || (hasCallbacks() && turns < MAX_TURNS);
  settle();
  while (firedUntilNs >= 0 && (nextAlarm()?.dueNs ?? Infinity) <= firedUntilNs) {
    const alarm = alarms.pop() as Alarm;
    const task = alarm.task as Task;
    alarm.task = undefined;
    runCallback(task);
  }
  firedUntilNs = -1;
  for (; turns < MAX_TURNS && !status.hasEnded && hasCallbacks(); turns += 1) turn();
  return hadWork;
}

let referenced = 0;

/** Keeps the process alive while it is active, unless the user has called `unref`. */
export class Reference {
  #isActive = false;
  #isWanted = true;

  get isWanted(): boolean {
    return this.#isWanted;
  }

  set isWanted(isWanted: boolean) {
    if (this.#isActive) referenced += Number(isWanted) - Number(this.#isWanted);
    this.#isWanted = isWanted;
  }

  set isActive(isActive: boolean) {
    if (this.#isWanted) referenced += Number(isActive) - Number(this.#isActive);
    this.#isActive = isActive;
  }
}

/** False if Node.js would exit, because no timer, socket, server or file operation is pending. */
export const hasRefs = (): boolean => referenced > 0 || hasCallbacks();

const hasCallbacks = (): boolean => io.length + immediates.length + beforeWaiting.size > 0;

function turn(): void {
  const callbacks = io;
  io = [];
  for (const task of callbacks) runCallback(task);
  if (immediates.length > 0) {
    const due = immediates;
    immediates = [];
    for (const task of due) runCallback(task);
  }
  if (beforeWaiting.size === 0) return;
  const flushes = [...beforeWaiting];
  beforeWaiting.clear();
  for (const flush of flushes) runCallback(taskOf(flush));
}

function nextAlarm(): Alarm | undefined {
  while (alarms.length > 0 && alarms.peek()?.task === undefined) alarms.pop();
  return alarms.peek();
}

let resumption: Alarm | undefined;

onReset(() => {
  while (alarms.length > 0) alarms.pop();
  [io, immediates, armed, resumption] = [[], [], undefined, undefined];
  [order, turns, firedUntilNs, lastNs, referenced] = [0, 0, -1, 0, 0];
});

/** Ends an event: sets the simulated timer for the earliest alarm. */
export function wait(): void {
  turns = 0;
  if (hasCallbacks() && resumption?.task === undefined) resumption = setAlarm("setImmediate", MS, taskOf(Object));
  const next = nextAlarm();
  if (next === armed) return;
  armed = next;
  host.setTimer(next?.kind, next === undefined ? 0 : Math.max(MIN_WAIT_NS, next.dueNs - steadyNs()));
}
