/** Reads a Compose file: merge keys, variables, `extends` and profiles. */
import { readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parse } from "yaml";
import { readEnvFile } from "../../../guests/services/env-file.ts";
import { UsageError } from "../../exit.ts";
import { fieldsOf, interpolated, isMap, listOf, textOf, type Fields, type Variables } from "./values.ts";

export interface Project {
  readonly folder: string;
  /** Those of `.env`. The shell's are not read, so that the scenario is the same for everyone. */
  readonly variables: Variables;
  readonly services: ReadonlyMap<string, Fields>;
  readonly notes: readonly string[];
}

export const isFile = (path: string): boolean => kindAt(path) === "file";
export const isFolder = (path: string): boolean => kindAt(path) === "folder";

function kindAt(path: string): "file" | "folder" | undefined {
  try {
    return statSync(path).isDirectory() ? "folder" : "file";
  } catch {
    return undefined;
  }
}

export function readProject(path: string): Project {
  const file = parsed(path);
  const folder = dirname(resolve(path));
  const variables = dotEnvIn(folder);
  const unset = new Set<string>();
  const written = fieldsOf(expanded(file["services"], { PWD: folder, ...variables }, unset));
  const active = variables["COMPOSE_PROFILES"]?.split(",") ?? [];
  const services = new Map<string, Fields>();
  const needsDotEnv = !isFile(join(folder, ".env")) && isFile(join(folder, ".env.example"));
  const notes = needsDotEnv ? ["There is no .env. Copy .env.example to it, and convert the file again."] : [];
  for (const name of Object.keys(written)) {
    const service = extended(name, written, []);
    const profiles = listOf(service["profiles"]).map(String);
    if (profiles.length === 0 || profiles.some((profile) => active.includes(profile))) services.set(name, service);
    else notes.push(`${name} is left out, because COMPOSE_PROFILES in .env does not have ${profiles.join(" or ")}.`);
  }
  if (unset.size > 0)
    notes.push(`These variables are empty, because .env does not set them: ${[...unset].join(", ")}.`);
  if (file["include"] !== undefined) notes.push("The files under `include` were not read.");
  return { folder, variables, services, notes };
}

function parsed(path: string): Fields {
  if (!isFile(path)) throw new UsageError(`there is no file ${path}`, "--from takes a file such as compose.yaml.");
  let file: Fields;
  try {
    file = fieldsOf(parse(readFileSync(path, "utf8"), { merge: true, logLevel: "error" }));
    JSON.stringify(file); // Throws if an alias refers to a map that contains it.
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${(error as Error).message.split("\n")[0]?.replace(/:$/, "")}`);
  }
  if (Object.keys(fieldsOf(file["services"])).length > 0) return file;
  throw new UsageError(`${path} has no \`services\``, "--from takes a Docker Compose file of version 2 or newer.");
}

function dotEnvIn(folder: string): Variables {
  const path = join(folder, ".env");
  const variables: { [name: string]: string } = {};
  for (const [name, value] of Object.entries(isFile(path) ? readEnvFile(path) : {}))
    variables[name] = value.includes("${") ? interpolated(value, variables) : value;
  return variables;
}

function expanded(value: unknown, variables: Variables, unset: Set<string>): unknown {
  if (typeof value === "string") return interpolated(value, variables, unset);
  if (Array.isArray(value)) return value.map((item) => expanded(item, variables, unset));
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, expanded(item, variables, unset)]));
}

/** A service that extends one in another file keeps its `extends`, which is then reported as not mapped. */
function extended(name: string, services: Fields, seen: readonly string[]): Fields {
  if (seen.includes(name)) throw new UsageError(`these services extend each other: ${[...seen, name].join(" → ")}`);
  const service = fieldsOf(services[name]);
  const { extends: base, ...own } = service;
  const baseName = textOf(base) ?? textOf(fieldsOf(base)["service"]);
  if (baseName === undefined || fieldsOf(base)["file"] !== undefined) return service;
  const inherited = extended(baseName, services, [...seen, name]);
  return { ...inherited, ...own, environment: { ...environmentOf(inherited), ...environmentOf(own) } };
}

/** `environment` as a map. A variable without a value is null. */
export function environmentOf({ environment }: Fields): Fields {
  if (!Array.isArray(environment)) return fieldsOf(environment);
  return Object.fromEntries(
    environment.map(String).map((line) => {
      const [name, ...value] = line.split("=");
      return [name, value.length === 0 ? null : value.join("=")];
    }),
  );
}
