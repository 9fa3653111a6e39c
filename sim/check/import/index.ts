/** The formats of histories, and how a file's is recognised by its content. */
import { HistoryError } from "../history.ts";
import { awdit } from "./awdit.ts";
import { cobra } from "./cobra.ts";
import { dbcopBincode } from "./dbcop-bincode.ts";
import { dbcopJson } from "./dbcop-json.ts";
import { dbcop } from "./dbcop.ts";
import { fastlin } from "./fastlin.ts";
import type { Format, Recording } from "./format.ts";
import { jepsenEdn } from "./jepsen-edn.ts";
import { jepsenJson } from "./jepsen-json.ts";
import { jepsenLog } from "./jepsen-log.ts";
import { limo } from "./limo.ts";
import { json, own } from "./own.ts";
import { plume } from "./plume.ts";
import { porcupine } from "./porcupine.ts";
import { Reading } from "./reading.ts";

export type { Recording } from "./format.ts";

export const formats: { readonly [name: string]: Format } = Object.fromEntries(
  [own, json, jepsenEdn, jepsenJson, jepsenLog, porcupine, plume, awdit, dbcop, dbcopJson, dbcopBincode, cobra, limo, fastlin].map((format) => [format.name, format]),
);

/** Other names under which a format is known. */
export const formatAliases: { readonly [alias: string]: string } = { edn: jepsenEdn.name, elle: jepsenEdn.name, polysi: plume.name, isovista: plume.name, violin: limo.name, polylin: fastlin.name, fptlin: fastlin.name };

/** Where two formats look alike, the one that needs more to be recognised is asked first. */
const asked: readonly Format[] = [dbcopBincode, cobra, dbcopJson, porcupine, jepsenEdn, jepsenJson, json, own, jepsenLog, plume, awdit, dbcop, limo, fastlin];

export interface ReadOptions {
  /** The format's name, where its content is not to decide. */
  readonly format?: string | undefined;
  /** For messages. */
  readonly file?: string | undefined;
  /** What is to be kept of it: its events unless said otherwise. */
  readonly keep?: "events" | "operations" | undefined;
  /** Operations whose names are the harness's own, with what they are called here: `lock` is `acquire`. */
  readonly rename?: ReadonlyMap<string, string> | undefined;
}

/** Whether a file that begins like this is Cobra's log of a session: a folder of them is one history. */
export function isSessionLog(head: string): boolean {
  return cobra.recognises("", head);
}

/** Whether a history is in a binary format: the one that is named, or else one that recognises its first bytes. */
export function isBinaryHistory(head: string, name?: string): boolean {
  const binaryFormats = [dbcopBincode, cobra];
  return binaryFormats.some((format) => (name === undefined ? format.recognises("", head) : format.name === name));
}

/** The recording of several sessions, each of which was recorded alone. */
export function together(sessions: readonly Recording[]): Recording {
  const history = sessions.flatMap((session, process) => session.history.map((event) => ({ ...event, process, client: String(process) })));
  return { history, format: cobra.name, model: "rw-register", hasRealTime: false, lines: history.map(() => 1) };
}

/**
 * Begins to read a history that comes in chunks: `push` takes them, `end` gives the recording. Either throws a
 * {@link HistoryError} with every mistake and its place, where the format is not recognised or not kept.
 */
export function beginReading({ format: name, file = "", keep = "events", rename = new Map() }: ReadOptions = {}): Reading {
  return new Reading({ file, keep, rename, choose: (head) => (name === undefined ? recognise(head, file) : named(name, file)) });
}

/** What files begin with that hold a history in a way that is not read. */
const HINTS: readonly (readonly [beginning: string, hint: string])[] = [
  ["\u001f", "the file is gzip-compressed; decompress it first"],
  ["PK\u0003\u0004", "the file is a zip archive; extract it first"],
];

function recognise(head: string, file: string): Format {
  const first = /^.*\S.*$/m.exec(head)?.[0];
  if (first === undefined) throw refusal("the history is empty: expected operation events", file);
  const format = asked.find((candidate) => candidate.recognises(first, head));
  if (format !== undefined) return format;
  const hint = HINTS.find(([beginning]) => head.startsWith(beginning))?.[1];
  if (hint !== undefined) throw refusal(hint, file);
  const line = head.slice(0, head.indexOf(first)).split("\n").length;
  if (/^\s*(#|\/\/|\/\*|--|;)/.test(first))
    throw refusal(`line ${line} looks like a comment, which hides the history's format; remove it`, file, line);
  throw refusal("unrecognised history format; `splitbrain list formats` describes the supported ones", file, line);
}

function named(name: string, file: string): Format {
  const meant = Object.hasOwn(formatAliases, name) ? formatAliases[name]! : name;
  const format = Object.hasOwn(formats, meant) ? formats[meant] : undefined;
  if (format !== undefined) return format;
  throw refusal(`unknown format ${name}; the formats are ${Object.keys(formats).join(", ")}`, file);
}

function refusal(message: string, file: string, line = 1): HistoryError {
  return new HistoryError([{ line, column: 1, message }], file);
}
