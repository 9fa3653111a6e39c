/** Turns a Redis server's errors into messages that say how to fix them. */
import { getSystemErrorMap } from "node:util";
import { ExecutorError } from "../jobs/executor.ts";

/** The address without name, password and options, for messages. */
export function addressOf(url: string): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname === "/" ? "" : pathname}`;
}

interface Refusal {
  readonly says: RegExp;
  readonly means: string;
  readonly hint: string;
}

const PASSWORD = "Put the password into the URL: redis://:password@host:6379, or redis://user:password@host:6379.";

/** The known errors, by the text that Redis returns from a command or a script. */
const refusals: readonly Refusal[] = [
  { says: /\bNOAUTH\b/, means: "requires a password", hint: PASSWORD },
  { says: /\bWRONGPASS\b|invalid password/, means: "rejected the password", hint: PASSWORD },
  {
    says: /\bOOM\b/,
    means: "is out of memory",
    hint: "Raise `maxmemory`, or delete other data from it.",
  },
  { says: /\bREADONLY\b/, means: "is read-only", hint: "It is a replica. Pass the address of its primary to --queue." },
  { says: /\bMISCONF\b/, means: "rejects writes because it cannot save to disk", hint: "See its log for the cause." },
  {
    says: /\b(CROSSSLOT|CLUSTERDOWN|MOVED)\b/,
    means: "is in cluster mode",
    hint: "--queue needs a standalone Redis server, with `cluster-enabled no`.",
  },
  {
    says: /\bNOPERM\b|unknown command|can't run this command/,
    means: "denies a permission that --queue needs",
    hint: "Allow every command that BullMQ uses, without renaming, on the keys `splitbrain:*`: `ACL SETUSER name +@all ~splitbrain:*`.",
  },
];

/** The user's error for a reply that a retry would not change. Undefined for any other error. */
export function refusalOf(error: unknown, url: string): ExecutorError | undefined {
  if (!isServerReply(error)) return undefined;
  // An aborted transaction has the errors of its commands in `previousErrors`.
  const { previousErrors = [] } = error as { readonly previousErrors?: readonly Error[] };
  const message = [error, ...previousErrors].map((cause) => cause.message).join("; ");
  const found = refusals.find(({ says }) => says.test(message));
  return (
    found && new ExecutorError(`the Redis server at ${addressOf(url)} ${found.means}${commandIn(message)}`, found.hint)
  );
}

/** Like {@link refusalOf}, but it also reports an unknown error reply. */
export function anyRefusalOf(error: unknown, url: string): ExecutorError | undefined {
  return (
    refusalOf(error, url) ??
    (isServerReply(error)
      ? new ExecutorError(`the Redis server at ${addressOf(url)} returned an error: ${error.message}`)
      : undefined)
  );
}

function isServerReply(error: unknown): error is Error {
  return error instanceof Error && error.name === "ReplyError";
}

/** Extracts only the command's name, because Redis echoes the arguments, which may contain a password. */
function commandIn(message: string): string {
  const name = /(?:unknown command |run the )['`]([\w|-]+)['`]/.exec(message)?.[1];
  return name === undefined ? "" : `: the command ${name.toUpperCase()}`;
}

export function unreachable(error: unknown, url: string): ExecutorError {
  const { errno, message } = error as NodeJS.ErrnoException;
  const words =
    (errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1]) ??
    (/^Socket timeout|ETIMEDOUT/.test(message) ? "the connection timed out" : message);
  return new ExecutorError(
    `cannot connect to a Redis server at ${addressOf(url)}: ${words}`,
    "Start one with `redis-server`, and pass its URL to --queue, such as redis://localhost:6379.",
  );
}
