/** The events of a real PostgreSQL or Redis server, and of the services' test, in words. */
import { countOf } from "../../text/units.ts";

type Fields = { readonly [name: string]: string | number | undefined };

const session = ({ client, process }: Fields): string => `${client} (process ${process})`;

function processErrorText(node: string, fields: Fields): string {
  const { kind, message = kind === "assertion" ? "a failed assertion" : "an exception", place } = fields;
  const subject = kind === "thread" ? `a thread of ${node} dies of` : `${node} logs`;
  return `${subject} ${message}${place ? ` (${place})` : ""}`;
}

/** For each event, a field that distinguishes it from a protocol's event of the same name, and its sentence. */
const sentences: { readonly [event: string]: readonly [string, (server: string, fields: Fields) => string] } = {
  "test.setup": ["passed", (_, { passed }) => `the test's setup ${passed ? "completes" : "fails"}`],
  "test.check": ["passed", (_, { passed }) => `the test's check ${passed ? "passes" : "fails"}`],
  "test.dequeued": [
    "value",
    (client, { value = null }) =>
      value === null
        ? `${client}'s failed dequeue took no message`
        : `${client}'s dequeue returns ${JSON.stringify(value)} after its timeout`,
  ],
  "process.killed": ["signal", (node, { process, signal }) => `${node}: ${signal} kills the process ${process}`],
  "process.error": ["kind", processErrorText],
  "process.exited": ["ending", (node, { reason }) => `${node}'s process ends: ${reason}`],
  "server.started": ["version", (server, { version }) => `${server} starts ${version}`],
  "postgres.commit": [
    "process",
    (server, fields) => `${server} commits for ${session(fields)}: ${fields["statement"]}`,
  ],
  "postgres.execute": [
    "process",
    (server, fields) => `${server} executes for ${session(fields)}: ${fields["statement"]}`,
  ],
  "postgres.error": [
    "process",
    (server, fields) => `${server} fails a statement of ${session(fields)}: ${fields["message"]}`,
  ],
  "postgres.lock.wait": [
    "process",
    (server, fields) =>
      `${session(fields)} waits for ${fields["lock"]} in ${server}, behind ${fields["blockedBy"]}: ${fields["statement"]}`,
  ],
  "redis.write": ["command", (server, { client, command }) => `${server} writes for ${client}: ${command}`],
  "redis.failover": [
    "lostWrites",
    (server, { lostWrites }) => `${server} fails over to a replica that lacks ${countOf(Number(lostWrites), "write")}`,
  ],
};

/** Describes an event of a server or of the test. Returns undefined for any other event. */
export function describeServerEvent(server: string, event: string, data: unknown): string | undefined {
  if (!Object.hasOwn(sentences, event)) return undefined;

  const [distinguishingField, sentence] = sentences[event]!;
  return distinguishingField in Object(data) ? sentence(server, data as Fields) : undefined;
}
