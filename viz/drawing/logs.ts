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

/**
 * `field`, `safe` and `readers` name the state fields with the log, the length of its committed prefix, and its
 * readers' positions. A single log gives one extent, without a name. A record of logs gives one for each partition.
 */
export function logsOf({ field, safe, readers }: DrawnLog, fields: Fields): LogExtent[] {
  const log = fields.get(field);
  if (log === undefined) return [];
  const [safeValue, readersValue] = [safe, readers].map((name) => (name === undefined ? undefined : fields.get(name)));
  if (!isRecord(log)) {
    return [
      {
        field,
        name: "",
        end: sizeOf(log),
        safe: numberIn(safeValue),
        readers: readersOf(readers ?? "", readersValue),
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
      safe: numberIn(isRecord(safeValue) ? safeValue[name] : safeValue),
      readers: readersOf(readers ?? "", isRecord(readersValue) ? readersValue[name] : undefined),
    }));
}

function termsOf(log: unknown): Pick<LogExtent, "terms"> {
  const terms = isLog(log) ? log.slice(Math.max(0, log.length - LAST_ENTRIES)).map(epochOf) : [];
  return terms.some((term) => term > 0) ? { terms } : {};
}

function readersOf(field: string, positions: unknown): LogExtent["readers"] {
  if (typeof positions === "number") return [{ name: inWords(field), at: positions }];
  return isRecord(positions)
    ? Object.entries(positions).flatMap(([name, at]) => (typeof at === "number" ? [{ name, at }] : []))
    : [];
}
