/** `explore`: the bounds of an exhaustive search. `schedule`: the explicit order of a run's steps. */
import { mapValues } from "../../data/records.ts";
import type { FileShape } from "../reading/shape.ts";

/** The largest value of a bound. */
export const MAX_BOUND = 50;

export const boundSummaries = {
  operations: "How many operations the clients invoke in total.",
  timeouts: "How many timers fire in total.",
  crashes: "How many times a node crashes and restarts, in total.",
  drops: "How many messages are lost.",
  duplicates: "How many messages are delivered twice.",
  retries: "How many requests the clients send again.",
} as const;

const bound = (summary: string, min = 0): FileShape => ({ type: "integer", min, max: MAX_BOUND, summary });

export const explore: FileShape = {
  type: "fields",
  summary: "The bounds for `splitbrain explore`. Other commands ignore them.",
  fields: {
    ...mapValues(boundSummaries, (summary) => bound(summary)),
    clients: bound("How many clients there are. Each has one operation in progress at a time. Default: 2.", 1),
    keys: bound("How many keys the operations use. Default: 1.", 1),
    down: bound("With `--stuck`: how many nodes may crash and stay down. Default: 1."),
    downAmong: { type: "list", of: { type: "text" }, summary: "The nodes or roles that may stay down. Default: all." },
    clocks: {
      type: "choice",
      of: ["unused", "stopped"],
      summary:
        "`unused`, the default, refuses a protocol whose behaviour depends on `ctx.now`. `stopped` explores it with every clock at 0.",
    },
  },
};

export const stepKinds = [
  "invoke",
  "retry",
  "deliver",
  "duplicate",
  "drop",
  "timer",
  "sync",
  "crash",
  "down",
  "boot",
  "finish",
  "stabilize",
  "command",
  "restart",
  "assert",
  "advance",
  "join",
] as const;

const text = (summary: string): FileShape => ({ type: "text", summary });

const names = (summary: string): FileShape => ({ type: "oneOrMany", of: { type: "text" }, summary });

export const schedule: FileShape = {
  type: "list",
  summary:
    "Every step of the run, in order and 1ms apart. Nothing else happens, and clocks move only with `advance`. `splitbrain explore` writes its counterexamples in this form.",
  of: {
    type: "fields",
    summary: "One step, such as { deliver: RequestVote, from: n1, to: n2 }.",
    oneOf: [stepKinds],
    fields: {
      invoke: text("`client` invokes this operation with `key` and `value`, and sends it `to` a node."),
      retry: text("This client sends its pending request again, `to` a node."),
      deliver: text("Delivers a message of this type, a request for this operation, or a `reply`."),
      duplicate: text("Delivers a copy of such a message. The original stays in flight."),
      drop: text("Loses such a message. `all` loses every message in flight that matches `from`, `to` and `where`."),
      stabilize: names("Delivers messages and completes syncs among these nodes, or `all`, until none is left."),
      command: text("The operator sends this command with `value` `to` a node."),
      assert: names("Fails the run unless each of these nodes has the given `state`."),
      timer: text("Fires the timer with this name and `key` on `node`."),
      sync: text("Completes the disk sync that is in progress on this node."),
      crash: text("Crashes this node or client program, and restarts it."),
      down: text("Crashes this node or client program, which stays down."),
      restart: text("Starts this node or client program again after `down`."),
      join: {
        type: "newcomers",
        summary: "Starts this new node or client program. Admitting a node is up to the protocol.",
      },
      advance: {
        type: "duration",
        min: 1,
        summary: "Moves every clock forward, or that of `node`. It fires no timer.",
      },
      finish: {
        type: "integer",
        min: 1,
        max: 10_000,
        summary:
          "As the last step: takes up to this many fault-free steps in turn, including timers and retries. If an operation is still open after that, or `explore.goal` is not reached, the invariant “not stuck” is violated.",
      },
      boot: text("Gives the `picks` and `syncs` for the first boot of this node."),
      client: text("The client that invokes the operation."),
      node: text("The node or client program whose timer fires, or whose clock advances."),
      from: text("The sender of the message."),
      to: text("The receiver of the message or request."),
      where: { type: "anything", summary: "Fields that the message must have, such as { term: 2 }." },
      only: names("The types of message that `stabilize` delivers. Default: all."),
      state: { type: "anything", summary: "The fields that `assert` compares, such as { role: leader }." },
      nth: {
        type: "integer",
        min: 1,
        summary: "Which of several such messages in flight, counted from the oldest. Default: 1.",
      },
      key: { type: "scalar", summary: "The key of the operation or timer. The only timer of its name needs none." },
      value: { type: "anything", summary: "The argument of the operation or command. Default: null." },
      keeps: { type: "integer", min: 0, summary: "How many unsynced writes survive the crash. Default: 0." },
      syncs: {
        type: "integer",
        min: 0,
        summary: "How many disk syncs of the node complete within this step. Default: 0.",
      },
      picks: {
        type: "list",
        of: { type: "integer", min: 0 },
        summary: "The results of the step's `ctx.pick` calls, as positions from 0.",
      },
    },
  },
};
