/**
 * Builds variants of a step's start (a state and an input) that differ only in the identity of objects.
 *
 * The explorer keeps one object for each value, so `a === b` is true for any equal objects. The simulator may have
 * separate copies there, or a constant of the protocol's module. `probe.ts` runs a step from both variants, to see
 * whether its result depends on that. A capture is the copy of the durable fields that a `persist()` saves.
 */
import { mapValues } from "../../data/records.ts";
import type { Capture } from "../../runtime/durability/capture.ts";
import type { State } from "../../runtime/snapshot.ts";
import { separated, type Constants } from "../values/identity.ts";
import type { LocalInput, ProcessState } from "./step-host.ts";

export interface Start {
  readonly state: ProcessState;
  readonly input: LocalInput;
}

/** `persist()` compares the durable fields with their last capture by identity, so captures must change with them. */
function withCaptures(state: ProcessState, change: (field: string, value: unknown) => unknown): ProcessState {
  const { saved, pending } = state.disk;
  const changed = (capture: Capture): Capture => mapValues(capture, (value, field) => change(field, value));
  const writes = pending.map((write) =>
    write.type === "save" ? { ...write, capture: changed(write.capture) } : write,
  );
  return { ...state, disk: { ...state.disk, saved: saved && changed(saved), pending: writes } };
}

function withInput(input: LocalInput, change: <Value>(value: Value) => Value): LocalInput {
  if (input.type === "operation") return { ...input, operation: change(input.operation) };
  return input.type === "message" ? { ...input, body: change(input.body) } : input;
}

/** The start with separate copies of equal objects. A capture still shares with its field what it shared before. */
export function separatedStart({ state, input }: Start): Start {
  const fields = separated(state.fields, false);
  return {
    state: withCaptures({ ...state, fields }, (field, value) =>
      separated(value, false, [state.fields[field], fields[field]]),
    ),
    input: withInput(input, (value) => separated(value, false)),
  };
}

/**
 * The start with the module's constants in place of the values that equal them, or undefined if none does.
 * Handlers modify a field's own object in place, so a field that is not frozen gets a mutable constant only if it is
 * among `holders`, the fields that have held one.
 */
export function startWithConstants(
  start: Start,
  constants: Constants,
  holders: ReadonlySet<string>,
): Start | undefined {
  const { state, input } = start;
  const insert = <Value>(value: Value): Value => constants.insertedInto(value);
  let payload: unknown;
  if (input.type === "message") payload = input.body;
  else if (input.type === "operation") payload = input.operation;

  const fields: State = mapValues(state.fields, (value) => insert(value));
  const changed = Object.keys(fields).filter((field) => !Object.is(fields[field], state.fields[field]));
  if (changed.length === 0 && insert(payload) === payload) return undefined;
  // A field that is listed alone in `sharing` is restored without being copied, so it keeps the constant itself.
  const uncopied = changed.filter((field) => holders.has(field) && !Object.isFrozen(fields[field]));
  const sharing = [...uncopied.map((field) => [field] as const), ...state.sharing];
  return {
    state: withCaptures({ ...state, fields, sharing }, (_, value) => insert(value)),
    input: withInput(input, insert),
  };
}
