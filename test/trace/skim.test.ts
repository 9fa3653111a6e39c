import { expect, test } from "vitest";
import { readTrace, Trace } from "../../sim/trace/decode.ts";
import { eventKinds, type TraceEvent } from "../../sim/trace/event.ts";
import { makeBeginning, VERSION_END } from "../../sim/trace/layout.ts";
import { exactly } from "../../sim/trace/skim-changes.ts";
import { EventColumns } from "../../sim/trace/skim.ts";
import { memorySource } from "../../sim/trace/source.ts";
import { upgrades } from "../../sim/trace/upgrade.ts";
import { concatBytes } from "../../sim/trace/value.ts";
import { Recording, writeBusyTrace } from "./recording.ts";

const busy = writeBusyTrace(5_000);

/** What the columns say, as far as they say it, with the annotations in between. */
function skimmed(trace: Trace): unknown[] {
  const of = new EventColumns();
  return trace.blocks.flatMap((_, block) => {
    const notes: [object, number][] = [];
    let change = {};
    trace.skim(block, of);
    trace.skimChanges(block, {
      field(position, event, node, field, how, isLast) {
        change = { ...change, [field]: exactly(how) };
        if (!isLast) return;
        notes.push([{ type: "change", event, node, change }, position]);
        change = {};
      },
      violation: (position, violation) => void notes.push([violation, position]),
    });
    const before = (position: number): object[] =>
      notes.filter((note) => note[1] === position).map(([annotation]) => annotation);
    const events = Array.from({ length: of.count }, (_, at) => [
      ...before(at),
      {
        id: of.first + at,
        kind: eventKinds[of.kind[at]!],
        time: of.time[at],
        cause: of.cause[at],
        node: of.node[at],
        peer: of.peer[at],
        operation: of.operation[at],
        message: of.message[at],
        name: of.texts[of.name[at]!],
        key: of.texts[of.key[at]!],
        reason: of.texts[of.reason[at]!],
      },
    ]);
    return [...events.flat(), ...before(of.count)];
  });
}

function read(trace: Trace): unknown[] {
  const recording = new Recording();
  trace.forEach(recording);
  const brief = ({
    id,
    kind,
    time,
    cause,
    node,
    peer,
    operation,
    message,
    name,
    key,
    reason,
  }: TraceEvent): unknown => ({ id, kind, time, cause, node, peer, operation, message, name, key, reason });
  return recording.records
    .filter((record) => !("type" in record) || record.type !== "log")
    .map((record) => ("kind" in record ? brief(record) : record.type === "violation" ? record.violation : record));
}

test("to skim a trace gives the numbers and names of every event, and every change and violation in its place", () => {
  const trace = readTrace(busy.bytes);
  expect(skimmed(trace)).toEqual(read(trace));
});

test("a trace of an older version is upgraded when it is skimmed, too", () => {
  const old = concatBytes([makeBeginning(0), busy.bytes.slice(VERSION_END)]);
  const trace = new Trace(memorySource(old), {
    ...upgrades,
    0: {
      event: (event) => void (event.name = `old ${event.name}`),
      annotation: (annotation) => ({ ...annotation, event: 7 }),
    },
  });
  expect(skimmed(trace)).toEqual(read(trace));
  expect(JSON.stringify(skimmed(trace))).toContain('"name":"old ');
});
