/**
 * Reads the key `compose`, which takes a scenario's services from a Docker Compose project. They are inserted under
 * `services` only while the scenario is read. So failure files and traces refer to the project's files, and never
 * contain the values of its `.env`.
 *
 * An entry in the scenario's own `services` with the name of a Compose service is an *override*: its keys replace those
 * of that service, except that `env` adds to the service's variables.
 */
import { isMap, isScalar, Pair, visit, YAMLMap, type Node } from "yaml";
import type { AnyProtocol } from "../../protocol.ts";
import { composeShape } from "../format/compose.ts";
import { misspelt, InputError } from "../reading/diagnostics.ts";
import type { ScenarioDocument } from "../reading/document.ts";
import { Reader } from "../reading/reader.ts";
import { readers } from "../reading/readers.ts";
import type { Composed, ComposedService, ComposeRequest } from "./composed.ts";
import { folderHint, loaderOf, SERVICES } from "./config.ts";
import { serviceKinds } from "./kinds.ts";

export const COMPOSE = "compose";

/** Whether a scenario's top-level map describes a deployment. */
export const hasServices = (root: { has(key: string): boolean }): boolean => root.has(SERVICES) || root.has(COMPOSE);

/** The keys that say what a service runs, other than `command`. An override with one replaces the Compose image. */
const OTHER_KINDS = Object.keys(serviceKinds).filter((kind) => kind !== "command");

const nameOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : key);

function pairsOf(document: ScenarioDocument, node: unknown): Pair[] {
  const map = document.resolve(node);
  return isMap(map) ? map.items : [];
}

const valueAt = (pairs: readonly Pair[], name: string): unknown => pairs.find((pair) => nameOf(pair) === name)?.value;

/** Calls `read` while the project's services are in the document, and returns its result. */
export function withCompose<T>(protocol: AnyProtocol | undefined, reader: Reader, read: () => T): T {
  const { document } = reader;
  const { root, isOverridden } = document;
  if (!isMap(root) || !root.has(COMPOSE)) return read();

  const writtenItems = root.items;
  const writtenServices = writtenItems.find((pair) => nameOf(pair) === SERVICES);
  const project = projectOf(protocol, reader, pairsOf(document, writtenServices?.value));

  const services = new YAMLMap();
  const key = document.yaml.createNode(SERVICES);
  const composeKey = writtenItems.find((pair) => nameOf(pair) === COMPOSE)?.key as Node;
  key.range = composeKey.range ?? null;
  services.range = key.range;
  services.items = mergedServices(project.services, pairsOf(document, writtenServices?.value), document);

  root.items = [
    ...writtenItems.filter((pair) => pair !== writtenServices),
    new Pair(writtenServices?.key ?? key, services),
  ];
  // The services are inserted only temporarily, so loading them must not mark the document as changed.
  document.isOverridden = isOverridden;
  try {
    return read();
  } finally {
    root.items = writtenItems;
  }
}

/**
 * Loads the project. On an error it throws an InputError at once. Otherwise every use of a service's name in the
 * scenario would be reported as an error too.
 */
function projectOf(protocol: AnyProtocol | undefined, reader: Reader, overrides: readonly Pair[]): Composed {
  const { document } = reader;
  const pairs = pairsOf(document, document.root);
  const composeReader = new Reader(document, readers);
  const spot = composeReader.below(composeReader.root(), valueAt(pairs, COMPOSE), COMPOSE);
  const value = composeReader.read(composeShape, spot) as readonly string[] | ComposeRequest;
  const loader = loaderOf(protocol);
  if (loader === undefined) {
    composeReader.report(
      spot,
      "`compose` needs the project's files, which are not available here",
      "use `npx splitbrain run`",
    );
  }
  if (loader === undefined || composeReader.diagnostics.length > 0) throw new InputError(composeReader.diagnostics);

  const folderNode = document.resolve(valueAt(pairs, "folder"));
  const folder = isScalar(folderNode) ? String(folderNode.value) : ".";
  const testServiceNode = document.resolve(valueAt(pairsOf(document, valueAt(pairs, "test")), "service"));
  const testService = isScalar(testServiceNode) ? String(testServiceNode.value) : undefined;
  const request = {
    ...("files" in value ? value : { files: value }),
    ...requestOverrides(overrides, document),
    testService,
  };
  for (const path of request.files) {
    // The `true` allows the path to be a folder.
    const problem = loader.problemWith(folder, path, true);
    if (problem !== undefined) {
      composeReader.report(composeReader.spotOf(`${COMPOSE}.files`, COMPOSE), problem, folderHint(folder));
    }
  }
  if (composeReader.diagnostics.length > 0) throw new InputError(composeReader.diagnostics);

  const project = loader.compose(folder, request);
  for (const name of (request.without ?? []).filter((excluded) => !project.names.includes(excluded))) {
    composeReader.report(
      composeReader.spotOf(`${COMPOSE}.without`),
      misspelt(`there is no service \`${name}\``, name, project.names),
    );
  }
  checkOverrides(overrides, project, composeReader);
  if (project.services.length + overrides.length === 0) {
    composeReader.report(spot, "no service of this project is active");
  }
  composeReader.diagnostics.push(...project.problems);
  if (composeReader.diagnostics.length > 0) throw new InputError(composeReader.diagnostics);
  reader.warnings.push(...project.warnings);
  return project;
}

/** The instance counts that the overrides set, and the services whose program they replace. */
function requestOverrides(
  overrides: readonly Pair[],
  document: ScenarioDocument,
): Pick<ComposeRequest, "counts" | "replaced"> {
  const counts = overrides.flatMap((pair) => {
    const count = document.resolve(valueAt(pairsOf(document, pair.value), "count"));
    return isScalar(count) && typeof count.value === "number" ? [[nameOf(pair), count.value] as const] : [];
  });
  const replaced = overrides.filter(({ value }) =>
    pairsOf(document, value).some((field) => OTHER_KINDS.includes(nameOf(field))),
  );
  return { counts: Object.fromEntries(counts), replaced: replaced.map(nameOf) };
}

/** Reports a service that has no program and overrides no active service of the project. */
function checkOverrides(overrides: readonly Pair[], { services, inactive }: Composed, reader: Reader): void {
  const names = services.map(({ name }) => name);
  const programKeys = [...Object.keys(serviceKinds), "image", "build"];
  for (const pair of overrides.filter((override) => !names.includes(nameOf(override)))) {
    if (pairsOf(reader.document, pair.value).some((field) => programKeys.includes(nameOf(field)))) continue;
    const name = nameOf(pair);
    const spot = reader.below(reader.root(), pair.key, name);
    if (inactive.includes(name)) {
      reader.report(spot, `the profile of ${name} is not active`, "add it to `compose.profiles`");
    } else {
      reader.report(
        spot,
        misspelt(`the Compose project runs no \`${name}\``, name, names),
        `services: ${names.join(", ")}`,
      );
    }
  }
}

/** The project's services with their overrides applied, followed by the scenario's other services. */
function mergedServices(
  composed: readonly ComposedService[],
  overrides: readonly Pair[],
  document: ScenarioDocument,
): Pair[] {
  const merged = composed.map((service) => {
    const overridePairs = pairsOf(document, valueAt(overrides, service.name));
    const overriddenKeys = overridePairs.map(nameOf);
    // An override with another `image` also drops the project's `build`.
    const isKept = (key: string): boolean =>
      !overriddenKeys.includes(key) && !(key === "build" && overriddenKeys.includes("image"));
    const nodeFor = (value: unknown, key?: string): Node => placedNode(value, service, key, document);

    const map = nodeFor({}) as YAMLMap;
    map.items = [
      ...Object.entries(service.keys).flatMap(([key, value]) =>
        isKept(key) ? new Pair(nodeFor(key, key), nodeFor(value, key)) : [],
      ),
      ...overridePairs.map((pair) =>
        nameOf(pair) === "env" ? withProjectEnv(pair, nodeFor(service.keys["env"] ?? {}, "env"), document) : pair,
      ),
    ];

    // The enclosing map is attributed to the Compose file, so mark the overrides as coming from the scenario.
    for (const { key, value } of overridePairs) {
      for (const written of [key, value]) {
        if (document.originOf(written) === undefined) document.setOrigin(written, document.source);
      }
    }
    return new Pair(nodeFor(service.name), map);
  });
  return [...merged, ...overrides.filter((pair) => !composed.some(({ name }) => name === nameOf(pair)))];
}

/** `env` adds to the project's variables. Every other key replaces the project's. */
function withProjectEnv(pair: Pair, base: Node, document: ScenarioDocument): Pair {
  const variables = pairsOf(document, pair.value);
  if (variables.length === 0 || !isMap(base)) return pair;
  for (const { value } of variables) {
    if (document.originOf(value) === undefined) document.setOrigin(value, document.source);
  }
  base.items = [...base.items.filter((variable) => valueAt(variables, nameOf(variable)) === undefined), ...variables];
  return new Pair(pair.key, base);
}

/** A YAML node whose errors are reported at the service's key in the Compose file. */
function placedNode(
  value: unknown,
  service: ComposedService,
  key: string | undefined,
  document: ScenarioDocument,
): Node {
  const { source, from, to } = service.placeOf(key);
  const root = document.yaml.createNode(value, { aliasDuplicateObjects: false }) as Node;
  visit(root, {
    Node(_, node) {
      node.range = [from, to, to];
    },
  });
  document.setOrigin(root, source);
  return root;
}
