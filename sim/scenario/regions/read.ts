/**
 * Reads a user's CSV table of round-trip times between regions. A value's unit comes from the value itself, or else
 * from a heading or a comment. If a heading or a comment says "one way", the values are doubled.
 */
import { InputError } from "../reading/diagnostics.ts";
import { Source } from "../reading/document.ts";
import { ZONE_PATTERN } from "../format/network.ts";
import { readCsv, type Cell } from "../values/csv.ts";
import { DECIMAL_HINT, decimalOf, plainNumber, statedDecimal, type Decimal } from "../values/decimals.ts";
import { formatDuration, quote } from "../values/quantities.ts";
import { isBlank, layoutOf, MOST_REGIONS, regionName, SUMMARY, wordsOf, type Reject } from "./layout.ts";
import { RoundTrips } from "./table.ts";

const MAX_ROUND_TRIP_NS = 60e9;
const NAME = new RegExp(ZONE_PATTERN);
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ns|nanoseconds?)$/, 1],
  [/^([uµμ]s|usecs?|micros|microseconds?)$/, 1e3],
  [/^(ms|msecs?|millis|milliseconds?)$/, 1e6],
  [/^(s|secs?|seconds?)$/, 1e9],
];

/** The nanoseconds in a unit. */
const unitOf = (word: string): number | undefined => UNITS.find(([pattern]) => pattern.test(word))?.[1];

/**
 * The unit that a heading or a comment names, in nanoseconds. `us` and `s` are usually not units, as in "US regions"
 * and "last week's pings". So they count only at the end, as in "rtt_us", "time (s)" or "ping us".
 */
function unitIn(heading: Cell): number | undefined {
  const words = wordsOf(heading).split(" ");
  const endsInUnit =
    /[_([](us|s)[)\]]?$/.test(heading.text) || /^((rtt|latency|ping|time) )?(us|s)$/.test(words.join(" "));
  const unambiguous = words.filter((word, at) => !/^u?s$/.test(word) || (endsInUnit && at === words.length - 1));

  // A unit after a number is not that of the values: "sampled for 60 seconds".
  const followsNumber = (at: number): boolean => /^\d+$/.test(unambiguous[at - 1] ?? "");
  return unambiguous.map(unitOf).find((unit, at) => unit !== undefined && !followsNumber(at));
}

/** Throws an InputError at the first cell that is wrong or ambiguous. */
export function readRoundTrips(file: string, text: string): RoundTrips {
  const reject: Reject = ({ at, text: cell }, message, hint) => {
    throw new InputError([new Source(file, text).diagnostic(at, at + cell.length, message, hint)]);
  };

  const { rows, comments, separator } = readCsv(text.replace(/\r(?!\n)/g, "\n"));
  const { measurements, headings } = layoutOf(rows, reject);
  const times = measurements.map(({ time }) => time);
  // Whether the decimal mark is a point or a comma: as a comment states, or else as the values show.
  const numberFormat = statedDecimal(comments) ?? decimalOf(times, separator);
  if ("doubtful" in numberFormat) return reject(numberFormat.doubtful, numberFormat.why, DECIMAL_HINT);

  const labels = [...headings, ...comments];
  const unit = labels.map(unitIn).find((found) => found !== undefined);
  const directionLabel = labels.map(wordsOf).find((words) => /\b(one ?way|rtt|round ?trips?)\b/.test(words));
  const isOneWay = directionLabel !== undefined && !/\b(rtt|round ?trips?)\b/.test(directionLabel);
  const factor = isOneWay ? 2 : 1;

  const table = new RoundTrips();
  const names = new Set<string>();
  const nameOf = (cell: Cell): string => {
    const name = validName(cell, reject);
    if (names.add(name).size > MOST_REGIONS) {
      reject(cell, `the table has more than ${MOST_REGIONS} regions`, "keep only those that you may use");
    }
    return name;
  };

  for (const { time, ...pair } of measurements) {
    const from = nameOf(pair.from);
    const to = nameOf(pair.to);
    if (isBlank(time)) continue;

    const ns = factor * nanosecondsOf(time, numberFormat.decimal, unit, reject);
    if (ns > MAX_ROUND_TRIP_NS) reject(time, `the round trip from ${from} to ${to} is over a minute`, "check the unit");
    // Spreadsheets fill the diagonal and unmeasured pairs with zeros.
    if (ns === 0) continue;

    const earlier = table.measuredFrom(from, to) ?? ns;
    if (earlier !== ns) {
      reject(
        time,
        `the round trip from ${from} to ${to} is already given as ${formatDuration(earlier)}`,
        "keep one value",
      );
    }
    table.set(from, to, ns);
  }
  if (table.names.length === 0) {
    reject(measurements[0]?.time ?? { text: "", at: 0 }, "this table has no round trip greater than 0");
  }
  return table;
}

function validName(cell: Cell, reject: Reject): string {
  const name = regionName(cell);
  if (name === "") reject(cell, "the name of a region is missing here");
  if (SUMMARY.test(name)) reject(cell, `${quote(cell.text)} is a summary, not a region`, "delete this line");
  if (!NAME.test(name)) {
    reject(cell, `${quote(cell.text)} is not a valid region name: start with a letter, then use letters, digits and -`);
  }
  return name;
}

function nanosecondsOf(cell: Cell, decimal: Decimal, defaultUnit: number | undefined, reject: Reject): number {
  // A number with an optional exponent and unit: "68", "68.5 ms" or "6.8e4us".
  const match = /^\+?((?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?)\s*([a-zµμ]*)$/.exec(
    plainNumber(cell.text, decimal).toLowerCase(),
  );
  if (match === null) return reject(cell, `expected a round trip such as 68ms, found ${quote(cell.text)}`);

  const [, digits, writtenUnit = ""] = match;
  const unit = writtenUnit === "" ? defaultUnit : unitOf(writtenUnit);
  // Zero needs no unit.
  if (unit !== undefined || Number(digits) === 0) return Math.round(Number(digits) * (unit ?? 0));

  if (writtenUnit !== "") {
    return reject(cell, `${quote(writtenUnit)} is not a unit of a round trip`, "units: ns, us, ms, s");
  }
  const hint = `write ${cell.text}ms, or put \`rtt_ms\` in the column's heading or the matrix's corner`;
  return reject(cell, `${quote(cell.text)} has no unit`, hint);
}
