/** Loads Compose files into one model: `extends`, `include` and override files. */
import { builtin, displayPath } from "../../platform/machine.ts";
import { documentsOf, type ComposeDocument, type OnProblem } from "./document.ts";
import { parseDotEnv } from "./dotenv.ts";
import { errorAt, hostPath, isFile, readSource, type Place } from "./files.ts";
import { longForm } from "./long-form.ts";
import { merged, without } from "./merge.ts";
import { fieldsOf, isMap, listOf, mapValues, textOf, type Fields, type Variables } from "./values.ts";

/** Where a file's relative paths start, and the values of its variables. */
export interface Scope {
  readonly folder: string;
  readonly variables: Variables;
}

/** A chain of `extends` or `include` that is longer than this is a mistake. */
const MAX_CHAIN = 32;

export class ModelLoader {
  /** The last place of each key, by paths such as `services.api.volumes`. */
  readonly places = new Map<string, Place>();
  /** The scope of the file that defines each service. */
  readonly scopes = new Map<string, Scope>();
  readonly #onProblem: OnProblem;

  constructor(onProblem: OnProblem) {
    this.#onProblem = onProblem;
  }

  /** `including` has the files whose `include` led here. Throws an InputError. */
  load(paths: readonly string[], scope: Scope, including: readonly string[] = []): Fields {
    let model: Fields = {};
    for (const path of paths)
      for (const document of documentsOf(readSource(path), scope.variables, this.#onProblem)) {
        const included = this.#included(document, scope, [...including, path]);
        const { data, cleared, places } = document;
        for (const [key, place] of places) this.places.set(key, place);
        for (const name of Object.keys(fieldsOf(data["services"])))
          if (!this.scopes.has(name)) this.scopes.set(name, scope);
        const own = {
          name: data["name"] ?? null,
          services: mapValues(fieldsOf(data["services"]), (_, name) => this.#service(name, document, path, scope, [])),
          volumes: fieldsOf(data["volumes"]),
          secrets: withPaths(data["secrets"], scope.folder),
          configs: withPaths(data["configs"], scope.folder),
        };
        model = merged(without(merged(model, included), cleared), own);
      }
    return model;
  }

  /** `chain` has the services that extend this one, each with its file. */
  #service(name: string, document: ComposeDocument, path: string, scope: Scope, chain: readonly Link[]): Fields {
    const { extends: base, ...written } = fieldsOf(fieldsOf(document.data["services"])[name]);
    const own = longForm(written, scope.folder);
    if (base === undefined || base === null) return own;
    const place = document.places.get(`services.${name}.extends`) as Place;
    const links = [...chain, { name, path }];
    if (chain.length > MAX_CHAIN || chain.some((link) => link.name === name && link.path === path))
      throw errorAt(place, `these services extend each other: ${links.map((link) => link.name).join(" → ")}`);
    const baseName = textOf(base) ?? textOf(fieldsOf(base)["service"]) ?? "";
    const file = textOf(fieldsOf(base)["file"]);
    const basePath = file === undefined ? path : existing(hostPath(scope.folder, file), place);
    const documents =
      file === undefined ? [document] : documentsOf(readSource(basePath), scope.variables, this.#onProblem);
    const other = documents.find(({ data }) => Object.hasOwn(fieldsOf(data["services"]), baseName));
    if (other === undefined) throw errorAt(place, `${displayPath(basePath)} has no service \`${baseName}\``);
    const folder = file === undefined ? scope.folder : builtin("path").dirname(basePath);
    const inherited = this.#service(baseName, other, basePath, { ...scope, folder }, links);
    const cleared = document.cleared.filter(([top, service]) => top === "services" && service === name);
    return merged(
      without(
        inherited,
        cleared.map((one) => one.slice(2)),
      ),
      own,
    );
  }

  #included({ data, places }: ComposeDocument, outer: Scope, including: readonly string[]): Fields {
    const place = places.get("include") as Place;
    const pathsOf = (value: unknown): string[] =>
      listOf(value).map((one) => existing(hostPath(outer.folder, String(one)), place));
    let model: Fields = {};
    for (const item of listOf(data["include"])) {
      const { path, project_directory: folderName, env_file: envFiles } = isMap(item) ? item : fieldsOf({ path: item });
      const paths = pathsOf(path);
      if (paths[0] === undefined) throw errorAt(place, "an item of `include` needs a `path`");
      if (including.length > MAX_CHAIN || paths.some((one) => including.includes(one)))
        throw errorAt(
          place,
          `these files include each other: ${[...including, ...paths].map(displayPath).join(" → ")}`,
        );
      const folder = hostPath(outer.folder, textOf(folderName) ?? builtin("path").dirname(paths[0]));
      const files = envFiles === undefined ? [hostPath(folder, ".env")].filter(isFile) : pathsOf(envFiles);
      const variables = variablesOf(files, outer.variables);
      model = merged(model, { ...this.load(paths, { folder, variables }, including), name: null });
    }
    return model;
  }
}

interface Link {
  readonly name: string;
  readonly path: string;
}

/** Those of `outer` win over those of the files, and later files over earlier ones. */
export function variablesOf(files: readonly string[], outer: Variables): Variables {
  let found: Variables = {};
  for (const path of files) found = { ...found, ...parseDotEnv(readSource(path), outer, found) };
  return { ...found, ...outer };
}

function existing(path: string, place: Place): string {
  if (!isFile(path)) throw errorAt(place, `there is no file ${displayPath(path)}`);
  return path;
}

const withPaths = (definitions: unknown, folder: string): Fields =>
  mapValues(fieldsOf(definitions), (one) => {
    const file = textOf(fieldsOf(one)["file"]);
    return { ...fieldsOf(one), ...(file !== undefined && { file: hostPath(folder, file) }) };
  });
