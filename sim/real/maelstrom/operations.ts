/**
 * Translates the requests of Maelstrom's clients into a protocol's operations, and its replies back.
 *
 * There is one handler for each request type, such as `read`, `cas` or `txn`. It validates the request, invokes one or
 * more operations, and returns the body of the reply. The protocol's model decides which handlers apply.
 */
import { canonicalJson, formatJson } from "../../guests/maelstrom/json.ts";
import { errorBody, type Body } from "../../guests/maelstrom/messages.ts";
import type { AnyProtocol, Reply, Step, Value } from "../../protocol.ts";
import { isProgram } from "../../runtime/program.ts";

export type Result = Exclude<Reply, { readonly type: "redirect" }> | { readonly type: "unknown" };
export type Invoke = (f: string, key: string, value: Value) => Promise<Result>;
type Handler = (request: Body, invoke: Invoke) => Promise<Body>;
export type Handlers = { readonly [type: string]: Handler };

/** The key of the one counter or set. */
const KEY = "k1";

/** Keys and register values are stored as JSON text, so that any JSON works and null differs from a missing key. */
const textOf = (request: Body, field: string): string => canonicalJson(request[field] as Value);
const valueOf = (text: Value): Value => JSON.parse(text as string) as Value;

const malformed = (text: string): Body => errorBody("malformed-request", text);
const KEY_MISSING = errorBody("key-does-not-exist", "key does not exist");

/** A failure is a definite `abort`, and an unknown outcome is an indefinite `timeout`. */
function replyOf(result: Result, onOk: (value: Value) => Body): Body {
  if (result.type === "ok") return onOk(result.value ?? null);
  return result.type === "fail" ? errorBody("abort", result.error) : errorBody("timeout", "the outcome is unknown");
}

function withRequiredFields(fields: readonly string[], handler: Handler): Handler {
  return async (request, invoke) => {
    const absent = fields.find((field) => request[field] === undefined);
    return absent === undefined ? handler(request, invoke) : malformed(`${request.type} needs \`${absent}\``);
  };
}

const read = withRequiredFields(["key"], async (request, invoke) => {
  const result = await invoke("read", textOf(request, "key"), null);
  return replyOf(result, (value) => (value === null ? KEY_MISSING : { type: "read_ok", value: valueOf(value) }));
});

const write = withRequiredFields(["key", "value"], async (request, invoke) => {
  const result = await invoke("write", textOf(request, "key"), textOf(request, "value"));
  return replyOf(result, () => ({ type: "write_ok" }));
});

const cas = withRequiredFields(["key", "from", "to"], async (request, invoke) => {
  const key = textOf(request, "key");
  const to = textOf(request, "to");
  const swap = (from: Value): Promise<Result> => invoke("cas", key, [from, to]);
  const isMismatch = (result: Result): boolean => result.type === "fail" && result.error === "mismatch";

  // With `create_if_not_exists`, first expect a missing key, and on a mismatch expect `from`. The two attempts act as
  // one, because keys are never deleted.
  let result = request["create_if_not_exists"] === true ? await swap(null) : undefined;
  if (result === undefined || isMismatch(result)) result = await swap(textOf(request, "from"));
  if (!isMismatch(result)) return replyOf(result, () => ({ type: "cas_ok" }));

  // A mismatch does not say what it found. If the key is missing now, it was missing then.
  const found = await invoke("read", key, null);
  if (found.type === "ok" && (found.value ?? null) === null) return KEY_MISSING;
  return errorBody("precondition-failed", `the current value is not ${formatJson(request["from"])}`);
});

const isStep = (step: Value): boolean =>
  Array.isArray(step) && step.length === 3 && ["r", "w", "append"].includes(step[0] as string);

const txn: Handler = async (request, invoke) => {
  if (!Array.isArray(request["txn"]) || !request["txn"].every(isStep)) {
    return malformed("`txn` must be a list of [f, key, value] steps, where f is r, w or append");
  }

  const steps = request["txn"] as readonly Step[];
  // The prefix keeps these keys apart from those of read and write, whose values are text.
  const result = await invoke(
    "txn",
    "",
    steps.map(([f, key, value]) => [f, `txn ${canonicalJson(key)}`, value]),
  );
  return replyOf(result, (results) => ({
    type: "txn_ok",
    // Each step of the result is [f, key, value]. The reply takes its value, and the request's original key.
    txn: steps.map(([f, key], at) => [f, key, (results as readonly Step[])[at]?.[2] ?? null]),
  }));
};

function counterHandlers(serves: (f: string) => boolean): Handlers {
  return {
    async add({ delta }, invoke) {
      if (typeof delta !== "number" || !Number.isSafeInteger(delta)) return malformed("`delta` must be an integer");

      let f = "add";
      if (!serves("add")) f = delta < 0 ? "decrement" : "increment";
      if (!serves(f)) return errorBody("not-supported", "this counter only grows");
      const amount = f === "add" ? delta : Math.abs(delta);
      const result: Result = delta === 0 ? { type: "ok" } : await invoke(f, KEY, amount);
      return replyOf(result, () => ({ type: "add_ok" }));
    },
    read: async (_, invoke) =>
      replyOf(await invoke("read", KEY, null), (value) => ({ type: "read_ok", value: value ?? 0 })),
  };
}

function setHandlers(): Handlers {
  // The g-set and broadcast workloads both send `read`, and only broadcast sends `topology` first.
  let readField = "value";
  const add = (name: string): Handler =>
    withRequiredFields([name], async (request, invoke) =>
      replyOf(await invoke("add", KEY, textOf(request, name)), () => ({ type: `${request.type}_ok` })),
    );
  return {
    add: add("element"),
    broadcast: add("message"),
    async topology() {
      readField = "messages";
      return { type: "topology_ok" };
    },
    read: async (_, invoke) =>
      replyOf(await invoke("read", KEY, null), (elements) => ({
        type: "read_ok",
        [readField]: ((elements ?? []) as readonly Value[]).map(valueOf),
      })),
  };
}

/** The handlers by request type. Empty if the protocol fits none of Maelstrom's workloads. */
export function handlersFor({ name, model, onRequest, client, roles }: AnyProtocol): Handlers {
  // The bundled `counter` is excluded because it ignores the amount of an increment.
  if (isProgram(client) || roles !== undefined || name === "counter") return {};

  const serves = (f: string): boolean => Object.hasOwn(onRequest, f);
  if (model === "counter" && serves("read")) return counterHandlers(serves);
  if (model === "set" && serves("read") && serves("add")) return setHandlers();

  const isKv = model === "kv" || model === "register" || model === "cas-register";
  const candidates = isKv ? { read, write, cas, txn } : { txn };
  return Object.fromEntries(Object.entries(candidates).filter(([f]) => serves(f)));
}
