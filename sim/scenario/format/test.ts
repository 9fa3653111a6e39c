/** `test`: a module in JavaScript, or commands. */
import type { FileShape } from "../reading/shape.ts";
import { containerFields, imageFields } from "./container.ts";

const CONTAINER_KEYS = ["user", "workdir", "mounts"];

const command = (summary: string): FileShape => ({
  type: "oneOrMany",
  of: { type: "scalar" },
  keepsOne: true,
  summary,
});

export const test: FileShape = {
  type: "either",
  summary:
    "With `services`, the module that exports `setup`, `client` or `operations`, `check` and `leader`; or commands.",
  scalar: { type: "text" },
  map: {
    type: "fields",
    noun: "key of a test",
    optional: true,
    aliases: { command: "client", run: "client", environment: "env", env_file: "envFile", working_dir: "workdir" },
    fields: {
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
      ...Object.fromEntries(Object.entries(containerFields).filter(([key]) => CONTAINER_KEYS.includes(key))),
      overlap: {
        type: "boolean",
        summary: "Whether a client may run several calls at once. Default: only with `workload.rate`.",
      },
    },
  },
};
