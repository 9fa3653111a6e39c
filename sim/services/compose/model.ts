/**
 * Loads Compose files into one model: plain data with `name`, `services`, `volumes`, `secrets` and `configs`. Other
 * top-level keys, such as `networks`, are dropped. For each document in order, its `include` files are merged in, the
 * keys that it tags `!reset` or `!override` are removed, and then its content is merged, with `extends` resolved.
 */
import { builtin, displayPath } from "../../platform/machine.ts";
import { documentsOf, type ComposeDocument, type OnProblem } from "./document.ts";
import { parseDotEnv } from "./dotenv.ts";
import { errorAt, hostPath, isFile, readSource, type Place } from "./files.ts";
import { longForm } from "./long-form.ts";
import { merged, without } from "./merge.ts";
import { fieldsOf, listOf, textOf, type Fields, type Variables } from "./values.ts";
import { mapValues } from "../../data/records.ts";
import { isRecord } from "../../data/is-record.ts";

/** Where a file's relative paths start, and the values of its variables. */
export interface Scope {
  readonly folder: string;
  readonly variables: Variables;
}

/** A longer chain of `extends` or `include` is reported as a cycle. */
const MAX_CHAIN = 32;

export class ModelLoader {
  /** The file position at which each key was last written, by paths such as `services.api.volumes`. */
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
    for (const path of paths) {
      for (const document of documentsOf(readSource(path), scope.variables, this.#onProblem)) {
        const included = this.#included(document, scope, [...including, path]);
        // `cleared` has the paths of the keys that are tagged `!reset` or `!override`.
        const { data, cleared, places } = document;
        for (const [key, place] of places) this.places.set(key, place);
        for (const name of Object.keys(fieldsOf(data["services"]))) {
          if (!this.scopes.has(name)) this.scopes.set(name, scope);
        }

        const content = {
          name: data["name"] ?? null,
          services: mapValues(fieldsOf(data["services"]), (_, name) => this.#service(name, document, path, scope, [])),
          volumes: fieldsOf(data["volumes"]),
          secrets: withPaths(data["secrets"], scope.folder),
          configs: withPaths(data["configs"], scope.folder),
        };
        model = merged(without(merged(model, included), cleared), content);
      }
    }
    return model;
  }

  /**
   * A service with Compose's short syntax expanded, merged over the service that it extends. `chain` has the services
   * whose `extends` led here.
   */
  #service(
    name: string,
    document: ComposeDocument,
    path: string,
    scope: Scope,
    chain: readonly ServiceInFile[],
  ): Fields {
    const { extends: base, ...written } = fieldsOf(fieldsOf(document.data["services"])[name]);
    const fields = longForm(written, scope.folder);
    if (base === undefined || base === null) return fields;

    const place = document.places.get(`services.${name}.extends`) as Place;
    const links = [...chain, { name, path }];
    const isCycle = chain.some((link) => link.name === name && link.path === path);
    if (chain.length > MAX_CHAIN || isCycle) {
      throw errorAt(place, `these services extend each other: ${links.map((link) => link.name).join(" → ")}`);
    }

    const baseName = textOf(base) ?? textOf(fieldsOf(base)["service"]) ?? "";
    const file = textOf(fieldsOf(base)["file"]);
    const basePath = file === undefined ? path : requireFile(hostPath(scope.folder, file), place);
    const documents =
      file === undefined ? [document] : documentsOf(readSource(basePath), scope.variables, this.#onProblem);
    const baseDocument = documents.find(({ data }) => Object.hasOwn(fieldsOf(data["services"]), baseName));
    if (baseDocument === undefined) throw errorAt(place, `${displayPath(basePath)} has no service \`${baseName}\``);

    const folder = file === undefined ? scope.folder : builtin("path").dirname(basePath);
    const inherited = this.#service(baseName, baseDocument, basePath, { ...scope, folder }, links);
    const cleared = document.cleared.filter(([top, service]) => top === "services" && service === name);
    const clearedInService = cleared.map((keys) => keys.slice(2));
    return merged(without(inherited, clearedInService), fields);
  }

  /** The merged model of a document's `include` files. Each has its own folder and .env, and its `name` is ignored. */
  #included({ data, places }: ComposeDocument, outer: Scope, including: readonly string[]): Fields {
    const place = places.get("include") as Place;
    const pathsOf = (value: unknown): string[] =>
      listOf(value).map((name) => requireFile(hostPath(outer.folder, String(name)), place));
    let model: Fields = {};
    for (const item of listOf(data["include"])) {
      const {
        path,
        project_directory: folderName,
        env_file: envFiles,
      } = isRecord(item) ? item : fieldsOf({ path: item });
      const paths = pathsOf(path);
      if (paths[0] === undefined) throw errorAt(place, "an item of `include` needs a `path`");
      const isCycle = paths.some((file) => including.includes(file));
      if (including.length > MAX_CHAIN || isCycle) {
        const chain = [...including, ...paths].map(displayPath).join(" → ");
        throw errorAt(place, `these files include each other: ${chain}`);
      }

      const folder = hostPath(outer.folder, textOf(folderName) ?? builtin("path").dirname(paths[0]));
      const files = envFiles === undefined ? [hostPath(folder, ".env")].filter(isFile) : pathsOf(envFiles);
      const variables = variablesOf(files, outer.variables);
      model = merged(model, { ...this.load(paths, { folder, variables }, including), name: null });
    }
    return model;
  }
}

interface ServiceInFile {
  readonly name: string;
  readonly path: string;
}

/** The variables of env files. `outer` overrides the files, and a later file overrides an earlier one. */
export function variablesOf(files: readonly string[], outer: Variables): Variables {
  let found: Variables = {};
  for (const path of files) found = { ...found, ...parseDotEnv(readSource(path), outer, found) };
  return { ...found, ...outer };
}

function requireFile(path: string, place: Place): string {
  if (!isFile(path)) throw errorAt(place, `there is no file ${displayPath(path)}`);
  return path;
}

/** Top-level secrets or configs, with each `file` made absolute. */
const withPaths = (definitions: unknown, folder: string): Fields =>
  mapValues(fieldsOf(definitions), (definition) => {
    const file = textOf(fieldsOf(definition)["file"]);
    return { ...fieldsOf(definition), ...(file !== undefined && { file: hostPath(folder, file) }) };
  });
