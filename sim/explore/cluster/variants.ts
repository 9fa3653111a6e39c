/** The start of a step as the simulator could also have it: with equal objects kept apart, or with the module's constants. */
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
  const changed = (capture: Capture): Capture =>
    Object.fromEntries(Object.entries(capture).map(([field, value]) => [field, change(field, value)]));
  const writes = pending.map((write) =>
    write.type === "save" ? { ...write, capture: changed(write.capture) } : write,
  );
  return { ...state, disk: { ...state.disk, saved: saved && changed(saved), pending: writes } };
}

function withInput(input: LocalInput, change: <Value>(value: Value) => Value): LocalInput {
  if (input.type === "operation") return { ...input, operation: change(input.operation) };
  return input.type === "message" ? { ...input, body: change(input.body) } : input;
}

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
 * Undefined if nothing equals a constant. Handlers modify a field's own object in place, so a field that is not frozen
 * gets a mutable constant only if it is among `holders`, the fields that have held one.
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

  const fields: State = Object.fromEntries(
    Object.entries(state.fields).map(([field, value]) => [field, insert(value)]),
  );
  const changed = Object.keys(fields).filter((field) => !Object.is(fields[field], state.fields[field]));
  if (changed.length === 0 && insert(payload) === payload) return undefined;
  const uncopied = changed.filter((field) => holders.has(field) && !Object.isFrozen(fields[field]));
  const sharing = [...uncopied.map((field) => [field] as const), ...state.sharing];
  return {
    state: withCaptures({ ...state, fields, sharing }, (_, value) => insert(value)),
    input: withInput(input, insert),
  };
}
