/**
 * The boundary of a node's context. The environment inside it can call only the `Bridge`, and keeps both the bridge and
 * the objects that it returns away from the user's code.
 */
import { segmentTypes } from "../../wire/types.ts";
import type { ServiceBoot, ServiceBridge, ServiceEntries } from "./service-bridge.ts";

/** Message types that the environment uses itself. A user's message of such a type travels inside a `Message`. */
export const socketTypes = ["UDP", ...segmentTypes];
export const WRAPPED = "Message";

export const timerKinds = ["setTimeout", "setInterval", "setImmediate", "fs", "tcp"] as const;
export type TimerKind = (typeof timerKinds)[number];

/** The name of the user's bundle in stack frames. */
export const BUNDLE_FILE = "splitbrain:bundle";
/** Loop iterations between two calls of `refuel`. */
export const FUEL = 100_000;

export type Codec = "ascii" | "base64" | "base64url" | "hex" | "latin1" | "ucs2" | "utf8";

/** `unlisted` is a file or folder of the project that the node does not get. */
export type BaseKind = "file" | "folder" | "unlisted" | "";

/** Computations that are cheaper or more exact in the host's Node.js. None has an effect. */
export interface Computations {
  /** The URL's parts as JSON, after setting `field` if there is one; empty if the URL is invalid. */
  parseUrl(input: string, base?: string, field?: string, value?: string): string;
  /** `Buffer`'s conversions, on the node's own bytes. The range must be valid. */
  decode(bytes: Uint8Array, encoding: Codec, start: number, end: number): string;
  encode(bytes: Uint8Array, encoding: Codec, text: string, offset: number, length: number): number;
  byteLength(text: string, encoding: Codec): number;
  /** As hex. With a key, an HMAC. */
  hash(algorithm: string, data: Uint8Array, key?: Uint8Array): string;
  pbkdf2(password: Uint8Array, salt: Uint8Array, iterations: number, length: number, digest: string): string;
  scrypt(password: Uint8Array, salt: Uint8Array, length: number, optionsJson: string): string;
  /** Arguments and results are JSON. */
  parseArgs(configJson: string): string;
  parseEnv(text: string): string;
  querystring(method: "parse" | "stringify" | "escape" | "unescape", argumentsJson: string): string;
  domainToUnicode(domain: string): string;
  isIP(text: string): number;
  /** `file:line:column` in the user's sources for a position in the bundle; empty if there is none. */
  sourcePosition(line: number, column: number, script: string): string;
  /** The path on the node's disk of the module at this line of the bundle; empty if there is none. */
  sourcePath(line: number, script: string): string;
  /** The path of the module that a computed specifier names; empty if there is none. */
  resolveModule(specifier: string, from: string, isImport: boolean): string;
  /** The text of a `LoadBundle` that defines a module which is not in the bundle. */
  moduleScript(path: string): string;
  /** The files that the disk starts with. */
  baseKind(path: string): BaseKind;
  /** As JSON, with the unlisted ones. */
  baseNames(folder: string): string;
  baseBytes(path: string): Uint8Array;
  /** Calls a method of `node:crypto`, `node:net` or `node:zlib`, or of an object that such a call returned. A class is constructed. */
  callNative(target: "crypto" | "net" | "util" | "zlib" | object, method: string, parameters: unknown[]): unknown;
  isHeapNearlyFull(): boolean;
}

export interface Bridge extends Computations, ServiceBridge {
  /** The node's clock, which may jump, in milliseconds since 1970. */
  clock(): number;
  /** The steady part of that clock, on which timers run. */
  steadyClock(): number;
  random(): number;
  hasNode(name: string): boolean;
  /** How often a deploy has given that node a new address. */
  movesOf(name: string): number;
  /** Replaces the node's one timer. Without a kind, cancels it. */
  setTimer(kind: TimerKind | undefined, afterNs: number): void;
  /** The program has asked for a timer of a second or more, which need not be its next. */
  noteTimer(kind: TimerKind, delayNs: number): void;
  send(to: string, message: object): void;
  /** Ends the request with this number. Without a reply, the client gets none. */
  reply(request: number, reply: object | undefined): void;
  show(fields: object): void;
  emit(event: string, fields: object | undefined): void;
  sometimes(name: string): void;
  log(level: "debug" | "info" | "warn" | "error", text: string): void;
  /** The entries of the file system's journal that survived, as JSON. */
  readJournal(): string;
  appendJournal(entry: object): void;
  /** As JSON: whether it `lost` the page cache, and what had been written back. */
  lastCrash(): string;
  /** Whether a write fails with `ENOSPC`. Always false for a node that a disk fault stops instead. */
  isDiskFull(): boolean;
  /** Decides whether an fsync fails with `EIO`, and returns what then happens to its pages. */
  failSync(): "clean" | "dirty" | undefined;
  /** Starts a sync, which ends with `Entries.synced`. */
  sync(token: number): void;
  /** Starts a sync, and holds back the node's later messages until it ends. */
  syncAndHold(): void;
  /** The process ends. `reason` is the same in every JavaScript engine. `stack` is source-mapped. */
  crash(howJson: string, message: string, stack: string, isIdle: boolean): void;
  /** The code used something that is not simulated. */
  refuse(what: string, hint: string, stack: string): void;
}

export interface BootInfo {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly options: unknown;
  /** The base name of the module's file. */
  readonly file: string;
  /** Selects one of a module's several nodes. */
  readonly name: string | undefined;
  /** Set while the module is loaded only to read its declaration. */
  readonly isProbe: boolean;
  /** Set for a service or a test, which do not call `defineNode`. */
  readonly service?: ServiceBoot;
  /** Set while `explain` reruns it. */
  readonly isTraced?: boolean;
  /** Whether disk faults reach the code as errors. Default: true for a service, and false for `defineNode`. */
  readonly diskErrors?: boolean | undefined;
}

/** The compiled bundle. It returns the module's exports, or a promise of them. */
export type LoadBundle = (scope: object) => unknown;

/** The host's calls into the context. `finish` follows each of the others. */
export interface Entries {
  boot(load: LoadBundle): void;
  message(message: unknown, from: string): void;
  request(number: number, request: unknown): void;
  timer(): void;
  synced(token: number): void;
  /** Runs the event loop. Returns false if there was nothing to run, and then ends the event. */
  finish(): boolean;
  /** Undefined until the module has loaded. */
  declaration(): { readonly [part: string]: unknown } | undefined;
  operations(): string[];
  readonly service: ServiceEntries;
}

/** Starts a boot. If the first call asked for it, later calls reset the context; undefined if that is impossible. */
export type Install = (bridge: Bridge, bootJson: string, isReusable: boolean) => Entries | undefined;
