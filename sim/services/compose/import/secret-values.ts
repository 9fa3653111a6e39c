/**
 * Keeps the values of `.env` and `env_file` out of an imported scenario, which is meant to be committed.
 *
 * A variable or a command that has such a value moves to an env file, which git ignores and reports mask. A server's
 * setting cannot refer to a variable, so it is left out. The names of a server's user and database stay.
 */
import { UsageError } from "../../../input/usage-error.ts";
import { MIN_SECRET_LENGTH } from "../../../trace/fingerprints.ts";
import { envFileVariables, type Service } from "../project.ts";
import { fieldsOf, listOf, type Fields } from "../values.ts";
import type { Mapped } from "./mapped.node.ts";

const COMMAND_VARIABLE = "SERVICE_COMMAND";

/** A command has a value split into words and quoted again. */
const unquoted = (text: string): string => text.replace(/[\s'"\\]/g, "");

function secretsOf(service: Service): string[] {
  // Compose sets these two itself.
  const { PWD: _folder, COMPOSE_PROJECT_NAME: _project, ...fromDotEnv } = service.variables;
  const values = [...Object.values(fromDotEnv), ...Object.values(envFileVariables(service))];
  return values.filter(({ length }) => length >= MIN_SECRET_LENGTH);
}

/** Node.js's format has three kinds of quotes, and no escapes for them. */
function assignment([name, value]: readonly [string, string]): string {
  const quote = ["'", "`", '"'].find((mark) => !value.includes(mark));
  if (quote === undefined) throw new UsageError(`${name} has every kind of quote, so an env file cannot hold it`);
  return `${name}=${quote}${value}${quote}\n`;
}

/** `envFile` is the path of the new env file, as the scenario names it. */
export function withoutSecretValues(mapped: Mapped, service: Service, envFile: string): Mapped {
  const secrets = secretsOf(service);
  const hasSecret = (value: unknown): boolean =>
    secrets.some((secret) => unquoted(String(value)).includes(unquoted(secret)));
  const keys = structuredClone(mapped.keys) as { [key: string]: unknown };

  const removeSecrets = (owner: Fields, key: string): [string, string][] => {
    const pairs = fieldsOf(owner[key]);
    const found = Object.entries(pairs).filter(([, value]) => hasSecret(value));
    for (const [name] of found) Reflect.deleteProperty(pairs, name);
    if (Object.keys(pairs).length === 0) Reflect.deleteProperty(owner, key);
    return found as [string, string][];
  };

  const settings = Object.values(keys).flatMap((server) => removeSecrets(fieldsOf(server), "settings"));
  const omitted = settings.map(([name]) => `\`${name}\` has a value from .env, so it is not copied to \`settings\`.`);
  const notes = [...mapped.notes, ...omitted];

  const variables = removeSecrets(keys, "env");
  if (hasSecret(keys["command"] ?? "")) {
    variables.push([COMMAND_VARIABLE, String(keys["command"])]);
    keys["command"] = `eval "$${COMMAND_VARIABLE}"`;
  }
  if (variables.length === 0) return { ...mapped, keys, notes };

  return {
    ...mapped,
    keys: { ...keys, envFile: [...listOf(keys["envFile"]), envFile] },
    notes: [...notes, `${envFile} has the values that come from .env or \`env_file\`. Git ignores it.`],
    envText: variables.map(assignment).join(""),
  };
}
