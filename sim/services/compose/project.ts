/**
 * Reads a Compose project as `docker compose config` would show it: merged, with variables expanded, and with its
 * services divided by the active profiles.
 *
 * Omitted: the shell's variables, so that runs are reproducible; and Compose's format 1, which has no `services`.
 */
import { filterEntries } from "../../data/records.ts";
import { inputError, type Diagnostic } from "../../scenario/reading/diagnostics.ts";
import { builtin, displayPath } from "../../platform/machine.ts";
import { parseDotEnv, parseRawEnv } from "./dotenv.ts";
import { hostPath, isFile, isFolder, problemAt, readSource, type Place } from "./files.ts";
import type { VariableProblem } from "./interpolate.ts";
import type { EnvFile } from "./long-form.ts";
import { ModelLoader, variablesOf } from "./model.ts";
import { fieldsOf, listOf, pairsOf, textOf, type Fields, type Variables } from "./values.ts";

export interface Selection {
  /** Absolute paths of files, or of one folder. */
  readonly paths: readonly string[];
  /** By default, those of COMPOSE_PROFILES. */
  readonly profiles?: readonly string[] | undefined;
  /** They take the place of the shell's variables. */
  readonly variables?: Variables | undefined;
}

export interface Service {
  readonly name: string;
  /** Its keys, with Compose's short syntax expanded: `./data:/data:ro` has become an object (see long-form.ts). */
  readonly fields: Fields;
  /** The variables that its Compose file can refer to. */
  readonly variables: Variables;
  /** The place of one of its keys, or else of its name. */
  readonly placeOf: (key?: string) => Place;
}

export interface Project {
  readonly name: string;
  readonly folder: string;
  readonly files: readonly string[];
  readonly hasDotEnv: boolean;
  /** The active profiles. */
  readonly profiles: readonly string[];
  readonly services: ReadonlyMap<string, Service>;
  /** The services whose profiles are not active. */
  readonly inactive: ReadonlyMap<string, Service>;
  /** The top-level `volumes`, `secrets` and `configs`. */
  readonly definitions: Fields;
  /** The variables that are empty because nothing sets them. */
  readonly unset: readonly string[];
  /** References to variables for which Compose refuses the project. */
  readonly problems: readonly Diagnostic[];
}

/** In the order in which Compose looks for them. */
export const USUAL_FILES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDE_FILES = ["compose", "docker-compose"].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** The files that `docker compose` reads in a folder, without `-f`. */
export function filesIn(folder: string): string[] {
  const listed = variablesOf([hostPath(folder, ".env")].filter(isFile), {})["COMPOSE_FILE"];
  if (listed !== undefined && listed !== "") return listed.split(":").map((name) => hostPath(folder, name));
  const [main, override] = [USUAL_FILES, OVERRIDE_FILES].map((names) =>
    names.map((name) => hostPath(folder, name)).find(isFile),
  );
  if (main === undefined) throw inputError(displayPath(folder), `this folder has none of ${USUAL_FILES.join(", ")}`);
  return override === undefined ? [main] : [main, override];
}

const projectName = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, "")
    .replace(/^[_-]+/, "");

/** Throws an InputError if the files cannot be read or merged. */
export function readProject({ paths, profiles, variables: given = {} }: Selection): Project {
  const { basename, dirname } = builtin("path");
  const files = paths.flatMap((path) => (isFolder(path) ? filesIn(path) : path));
  const folder = dirname(files[0] as string);
  const dotEnv = [hostPath(folder, ".env")].filter(isFile);
  const variables = variablesOf(dotEnv, { PWD: folder, ...given });
  const load = (name: string) => loadModel(files, folder, { ...variables, COMPOSE_PROJECT_NAME: name });

  // The files may refer to the project name that they set, so they are loaded again if it is not the default.
  const nameFromVariable = variables["COMPOSE_PROJECT_NAME"];
  const defaultName = projectName(nameFromVariable || basename(folder));
  const firstLoad = load(defaultName);
  const name = nameFromVariable ? defaultName : projectName(textOf(firstLoad.model["name"]) || defaultName);
  const { model, loader, unset, problems } = name === defaultName ? firstLoad : load(name);
  const allServices = Object.entries(fieldsOf(model["services"])).map(([key, fields]) =>
    serviceOf(key, fields, loader),
  );
  if (allServices.length === 0) {
    throw inputError(displayPath(files[0] as string), "this file has no `services`", "Compose's format 1 is not read");
  }

  const active = profiles ?? variables["COMPOSE_PROFILES"]?.split(",").map((profile) => profile.trim()) ?? [];
  const isActive = ({ fields }: Service): boolean => {
    const serviceProfiles = listOf(fields["profiles"]).map(String);
    return (
      serviceProfiles.length === 0 ||
      active.includes("*") ||
      serviceProfiles.some((profile) => active.includes(profile))
    );
  };
  const byName = (services: Service[]): Map<string, Service> =>
    new Map(services.map((service) => [service.name, service]));
  const services = byName(allServices.filter(isActive));
  const inactive = byName(allServices.filter((service) => !isActive(service)));
  const hasDotEnv = dotEnv.length > 0;
  return { name, folder, files, hasDotEnv, profiles: active, services, inactive, definitions: model, unset, problems };
}

/** Loads the files and collects problems with variables. Each position in a file is reported once. */
function loadModel(files: readonly string[], folder: string, variables: Variables) {
  const unset = new Set<string>();
  const problems = new Map<string, Diagnostic>();
  const loader = new ModelLoader((problem, place) => {
    // `${X}` without a value is "unset", and `${X:?why}` is "required". Both go into `unset`. Only "required" and
    // "malformed" are errors.
    if (problem.kind !== "malformed") unset.add(problem.name);
    if (problem.kind !== "unset") problems.set(`${place.source.file}:${place.from}`, diagnosticOf(problem, place));
  });
  const model = loader.load(files, { folder, variables });
  return { model, loader, unset: [...unset], problems: [...problems.values()] };
}

function diagnosticOf(problem: Exclude<VariableProblem, { kind: "unset" }>, place: Place): Diagnostic {
  if (problem.kind === "malformed") {
    return problemAt(place, "this `${…}` is not valid in a Compose file", "write `$$` for a dollar sign");
  }
  const message = `the variable ${problem.name} is required${problem.reason === "" ? "" : `: ${problem.reason}`}`;
  return problemAt(place, message, "set it in .env or in `compose.env`; your shell's variables are not read");
}

function serviceOf(name: string, fields: unknown, { places, scopes }: ModelLoader): Service {
  const placeOf = (key?: string): Place =>
    (places.get(`services.${name}.${key}`) ?? places.get(`services.${name}`) ?? places.get("services")) as Place;
  return { name, fields: fieldsOf(fields), variables: scopes.get(name)?.variables ?? {}, placeOf };
}

export const envFilesOf = ({ fields }: Service): EnvFile[] => listOf(fields["env_file"]) as EnvFile[];

/** The values of `environment` or `build.args`. A name without a value takes the project's, or is unset. */
export function resolved(pairs: unknown, { variables }: Service): Variables {
  return Object.fromEntries(
    Object.entries(pairsOf(pairs)).flatMap(([name, value]) => {
      if (value !== null) return [[name, value]];
      return Object.hasOwn(variables, name) ? [[name, variables[name] as string]] : [];
    }),
  );
}

/** The variables of a service's `env_file`, without those that `environment` names. Missing files are skipped. */
export function envFileVariables(service: Service): Variables {
  const environment = service.fields["environment"];
  let found: Variables = {};
  for (const { path, format } of envFilesOf(service).filter((file) => isFile(file.path))) {
    const visibleVariables = { ...resolved(environment, service), ...service.variables };
    const source = readSource(path);
    found = {
      ...found,
      ...(format === "raw" ? parseRawEnv(source, visibleVariables) : parseDotEnv(source, visibleVariables, found)),
    };
  }
  return filterEntries(found, (name) => !Object.hasOwn(fieldsOf(environment), name));
}

export const environmentOf = (service: Service): Variables => ({
  ...envFileVariables(service),
  ...resolved(service.fields["environment"], service),
});
