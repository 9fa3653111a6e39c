/** `test`: a module in JavaScript, commands, or request templates. */
import { filterEntries } from "../../data/records.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";
import { containerFields, imageFields } from "./container.ts";

const CONTAINER_KEYS = ["user", "workdir", "mounts"];

const command = (summary: string): FileShape => ({
  type: "oneOrMany",
  of: { type: "scalar" },
  keepsOne: true,
  summary,
});

const replies = (summary: string): FileShape => ({ type: "oneOrMany", of: { type: "scalar" }, summary });

const refused = replies("Statuses, exit codes or texts of replies that had no effect. A request can have its own too.");
const ok = replies("Statuses or texts, one of which a success must have.");

const templateFields = (fields: FieldsShape["fields"]): FieldsShape => ({
  type: "fields",
  noun: "key of a request",
  optional: true,
  required: ["request"],
  elsewhere: { body: "write the body in `request`, after the URL" },
  aliases: { url: "request", command: "request" },
  fields: {
    request: { type: "text", summary: "`METHOD URL BODY`, `tcp://HOST:PORT LINE`, or a command." },
    headers: { type: "map", values: { type: "scalar" }, summary: "HTTP headers." },
    ...fields,
  },
});

const template = (summary: string, fields: FieldsShape["fields"]): FileShape => ({
  type: "either",
  summary,
  scalar: { type: "text" },
  map: templateFields({ ...fields, refused }),
});

const operations: FieldsShape = {
  type: "fields",
  noun: "operation",
  optional: true,
  required: ["read", "write"],
  summary: "Request templates for a replicated store, in place of commands.",
  aliases: { get: "read", put: "write", set: "write" },
  elsewhere: { refused: "put it directly under `test`, or inside one request" },
  fields: {
    read: template("Reads a key.", {
      value: {
        type: "text",
        summary:
          'A path in JSON, such as `data.value`, or a text, such as `"VALUE {value}"`. Default: the body, or the last line.',
      },
      missing: replies("Replies for a key without a value, besides 404 and an empty reply."),
    }),
    write: template("Writes a key.", { ok }),
    cas: template("Compare-and-set.", { ok, mismatch: replies("Replies for a key with another value.") }),
  },
};

export const test: FileShape = {
  type: "either",
  summary:
    "With `services`, the module that exports `setup`, `client` or `operations`, `check` and `leader`; or commands, or request templates.",
  scalar: { type: "text" },
  map: {
    type: "fields",
    noun: "key of a test",
    optional: true,
    aliases: { command: "client", run: "client", environment: "env", env_file: "envFile", working_dir: "workdir" },
    fields: {
      operations,
      refused,
      leader: {
        ...templateFields({ ok }),
        summary: 'A request with a text that only the leader replies: `{ request: "GET …", ok: Leader }`.',
      },
      setup: command("A command that runs once, when the services are ready."),
      client: command("A command that each client runs repeatedly, during the faults."),
      check: command("A command that runs after the workload and the faults. Default: one more run of `client`."),
      template: { type: "text", summary: "The folder of an Antithesis test template, in place of `client`." },
      env: { type: "map", values: { type: "scalar" }, summary: "Environment variables for all of the commands." },
      envFile: { type: "oneOrMany", of: { type: "scalar" }, summary: "Files of such variables. `env` overrides them." },
      service: {
        type: "text",
        summary: "The service whose image, entry point, variables and mounts the commands get.",
      },
      entrypoint: {
        ...(containerFields["entrypoint"] as FileShape),
        summary: "The program that gets each command as its arguments. `[]` drops that of `service`.",
      },
      ...imageFields,
      ...filterEntries(containerFields, (key) => CONTAINER_KEYS.includes(key)),
      overlap: {
        type: "boolean",
        summary: "Whether a client may run several calls at once. Default: only with `workload.rate`.",
      },
    },
  },
};
