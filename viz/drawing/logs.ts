/** Reads the extent of a node's logs, and the positions of their readers. */
import type { DrawnLog } from "../../sim/protocol.ts";
import type { LogExtent } from "./data.ts";
import { inWords, isRecord, numberIn, sizeOf, type Fields } from "./fields.ts";
import { isLog } from "../model/indexing/logTrack.ts";
import { epochOf } from "../model/layout/entries.ts";

/** The maximum number of partitions that get a line each. */
const PARTITIONS = 12;
/** Earlier entries are drawn without a colour. */
const LAST_ENTRIES = 64;

export function logsOf({ field, safe, readers }: DrawnLog, fields: Fields): LogExtent[] {
  const log = fields.get(field);
  if (log === undefined) return [];
  const [ofSafe, ofReaders] = [safe, readers].map((name) => (name === undefined ? undefined : fields.get(name)));
  if (!isRecord(log)) {
    return [
      {
        field,
        name: "",
        end: sizeOf(log),
        safe: numberIn(ofSafe),
        readers: readersOf(readers ?? "", ofReaders),
        ...termsOf(log),
      },
    ];
  }
  return Object.keys(log)
    .slice(0, PARTITIONS)
    .map((name) => ({
      field,
      name,
      end: sizeOf(log[name]),
      safe: numberIn(isRecord(ofSafe) ? ofSafe[name] : ofSafe),
      readers: readersOf(readers ?? "", isRecord(ofReaders) ? ofReaders[name] : undefined),
    }));
}

function termsOf(log: unknown): Pick<LogExtent, "terms"> {
  const terms = isLog(log) ? log.slice(Math.max(0, log.length - LAST_ENTRIES)).map(epochOf) : [];
  return terms.some((term) => term > 0) ? { terms } : {};
}

function readersOf(field: string, places: unknown): LogExtent["readers"] {
  if (typeof places === "number") return [{ name: inWords(field), at: places }];
  return isRecord(places)
    ? Object.entries(places).flatMap(([name, at]) => (typeof at === "number" ? [{ name, at }] : []))
    : [];
}
