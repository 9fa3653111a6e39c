/** Names that the traces of services contain, and that the replay looks for. */

/** The name of the protocol that runs services. */
export const SERVICES = "services";
/** The machine that runs the test's `setup` and `check`. */
export const TEST_MACHINE = "test";
/** The timer on that machine that calls the test's `leader`. */
export const LEADER_TIMER = "leader";
/** The event of an instance that the test's `leader` has newly named. Protocols that elect a leader emit the same. */
export const ELECTED = "election.won";
/** The data of a change of leader that the test saw from outside. The change itself happened at some earlier time. */
export const OBSERVED = { observed: true } as const;
export const isObserved = (data: unknown): boolean => Object(data).observed === true;
/** The event of a dequeue that timed out or threw, once it is known what it took: its `operation`, and `value` or null. */
export const DEQUEUED = "test.dequeued";

/** A call of a test's `client` command. It is not part of the history, which has what the command itself records. */
export const COMMAND_CALL = { f: "call", key: "command", value: null } as const;
/** The workload's one operation: a call of the test's `client`. */
export const CALL = "call";
