/** A field has one name: the rows and the replay call it what an invariant reads, on every protocol. */
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { record } from "../../sim/diagnose/failure/handlers/calls.ts";
import { renamed, shownState, shownWrites, withPart } from "../../sim/diagnose/failure/handlers/shown.ts";
import { stateOf } from "../../sim/reference/declared-types.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { namesField } from "../../sim/scenario/protocol/state-type.ts";
import { applyChange, type Shown } from "../../sim/trace/change.ts";
import { slow } from "../cases.ts";
import { ordinaryScenario, sharedTrace, testedProtocols } from "../registry.ts";

/** The names that the protocol's state type lacks. `state-types.test.ts` compares that with what invariants see. */
function unreadable(protocolName: string, names: Iterable<string>): string[] {
  const { fields } = stateOf(protocolName);
  return [...names].filter((name) => !fields.some((field) => namesField(field.name, name)));
}

function callsOf(protocolName: string) {
  const context = { file: "-", protocols: (name: string) => protocols[name], protocolNames: Object.keys(protocols) };
  const scenario = parseScenario(ordinaryScenario(protocolName), context);
  const { calls } = record(scenario, { maxSteps: 3_000 });
  return { protocol: scenario.protocol, calls: calls.filter(({ isClient }) => !isClient) };
}

test.each(testedProtocols)("rows name a field of %s as an invariant reads it, if it can", slow, (name) => {
  const { protocol, calls } = callsOf(name);
  const namesInRows = new Set<string>();
  const secondNames = new Set<string>();

  for (const call of calls) {
    const visibleValues = Object.values(shownState(protocol, call, call.after) ?? {});
    for (const write of call.writes) {
      for (const { field } of shownWrites(protocol, call, write)) namesInRows.add(withPart(call, field));

      // The very same object is no coincidence, unless it is a shared empty one.
      const value = call.after[write.field];
      const isFilled = typeof value === "object" && value !== null && JSON.stringify(value).length > "{}".length;
      // A hidden field may share its object with a shown one, as a preset's journal does with the log.
      const isShared = Object.values(call.after).filter((other) => other === value).length > 1;
      if (isFilled && !isShared && visibleValues.includes(value)) secondNames.add(renamed(protocol, call, write).field);
    }
  }

  expect(namesInRows.size).toBeGreaterThan(0);
  expect(unreadable(name, [...namesInRows, ...secondNames])).toEqual([]);
});

test("Raft's currentTerm is called term", () => {
  const { protocol, calls } = callsOf("raft");
  const names = calls.flatMap((call) =>
    call.writes.filter(({ field }) => field === "currentTerm").map((write) => renamed(protocol, call, write).field),
  );
  expect(new Set(names)).toEqual(new Set(["term"]));
});

test.each(testedProtocols)("the replay's state of %s has only fields that an invariant can read", async (name) => {
  const trace = await sharedTrace(ordinaryScenario(name));
  const states = new Map<number, Shown>();
  const names = new Set<string>();

  trace.forEach({
    event() {},
    annotation(annotation) {
      if (annotation.type !== "change" || annotation.node >= trace.header.nodes.length) return;
      const state = applyChange(states.get(annotation.node), annotation.change);
      states.set(annotation.node, state);
      for (const field of Object.keys(state)) names.add(field);
    },
  });

  expect(names.size).toBeGreaterThan(0);
  expect(unreadable(name, names)).toEqual([]);
});
