/**
 * Lists the containers of Compose files and of Kubernetes workloads, one for each replica. Each has its image, command,
 * environment and volumes, and the place where it is declared. Containers with the same `machine` share a pod, or a
 * Compose service's network.
 */
import type { DeployedContainer } from "../../protocol.ts";
import type { FilePlace } from "../../configuration/findings.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { Source } from "../../scenario/reading/document.ts";
import { documentsOf, type ComposeDocument } from "../../services/compose/document.ts";
import type { Place } from "../../services/compose/files.ts";
import { resolved, type Project, type Service } from "../../services/compose/project.ts";
import { fieldsOf, listOf, textOf, type Variables } from "../../services/compose/values.ts";
import { mountsOfContainer, mountsOfService, type Mount } from "./storage/mounts.ts";

export interface LocatedContainer extends DeployedContainer {
  readonly place: FilePlace;
  readonly volumes: readonly (Mount & { readonly place: FilePlace })[];
  /** Kubernetes restarts a container with a clean file system, and Docker does not. */
  readonly isInPod?: true;
}

const filePlaceOf = ({ source, from }: Place): FilePlace => ({ file: source.file, line: source.lineAt(from) });

/** A cap on the count. It is above any scenario's limit, so an excessive count is still refused later. */
const MOST_REPLICAS = 10_001;

/** Calls `create` for each replica. A count that is not a plain number means one replica. */
function replicated(count: unknown, create: (nth: number) => LocatedContainer[]): LocatedContainer[] {
  const length = /^\d+$/.test(textOf(count) ?? "") ? Math.min(Number(count), MOST_REPLICAS) : 1;
  return Array.from({ length }, (_, nth) => create(nth)).flat();
}

/** `reference` is an image such as `registry:5000/redis:7@sha256:…`. `words` are the parts of the command. */
function commonFields(reference: unknown, words: readonly unknown[], place: Place) {
  // The tag follows a colon that has no slash after it.
  const [image = "", tag = ""] = (textOf(reference) ?? "").split("@")[0]!.split(/:(?!.*\/)/);
  return {
    image,
    tag,
    command: words.flatMap(listOf).join(" "),
    place: filePlaceOf(place),
  };
}

/**
 * Identifies a service's `build` by the path of its Dockerfile within the project, and its stage:
 * `db/Dockerfile.dev`.
 */
function buildOf(given: unknown, folder: string): string {
  const { context = given, dockerfile = "Dockerfile", target } = fieldsOf(given);
  const path = textOf(context) ?? "";
  const projectPrefix = `${folder.replaceAll("\\", "/")}/`;
  const relativeContext = `${path}/`.replaceAll("\\", "/").replace(projectPrefix, "");
  const parts = `${relativeContext}${textOf(dockerfile)}`.split("/").filter((part) => part !== "" && part !== ".");
  const dockerfilePath = parts.join("/");

  const stage = textOf(target);
  return stage ? `${dockerfilePath}.${stage}` : dockerfilePath;
}

/** The containers of one Compose service, one for each replica. */
export function containersOfService(
  { name, fields, placeOf }: Service,
  environment: Variables,
  { folder, definitions }: Pick<Project, "folder" | "definitions">,
): LocatedContainer[] {
  const mounts = mountsOfService(fields, fieldsOf(definitions["volumes"]));
  const common = {
    name,
    ...(fields["build"] !== undefined && { build: buildOf(fields["build"], folder) }),
    volumes: mounts.map((mount) => ({ ...mount, place: filePlaceOf(placeOf(mount.key)) })),
    environment,
    // The last part of each source and target path, in the short or the long form.
    mounts: [...listOf(fields["volumes"]), ...listOf(fields["configs"])]
      .flatMap((entry) => textOf(entry)?.split(":") ?? [fieldsOf(entry)["source"], fieldsOf(entry)["target"]])
      .flatMap((path) => textOf(path)?.split(/[/\\]/).at(-1) ?? []),
    ...commonFields(fields["image"], [fields["entrypoint"], fields["command"]], placeOf()),
  };

  // With `network_mode: service:db`, a container is on the machine of `db`.
  const host = /^service:(.+)/.exec(textOf(fields["network_mode"]) ?? "")?.[1] ?? name;
  const replicas = fieldsOf(fields["deploy"])["replicas"] ?? fields["scale"];
  return replicated(replicas, (nth) => [{ ...common, machine: `${host} ${nth}` }]);
}

/** Skips services with `profiles`, which Compose does not start by default. */
function composeContainers({ data, places }: ComposeDocument): LocatedContainer[] {
  return Object.entries(fieldsOf(data["services"])).flatMap(([name, given]) => {
    const fields = fieldsOf(given);
    // The line of a key, or else of the nearest section that has it.
    const placeOf = (key?: string) =>
      places.get(`services.${name}.${key}`) ?? places.get(`services.${name}`) ?? places.get("services")!;
    const service = { name, fields, variables: {}, placeOf };
    const project = { folder: ".", definitions: data };
    if ("profiles" in fields) return [];
    return containersOfService(service, resolved(fields["environment"], service), project);
  });
}

/** The kinds of workload whose replicas decide a cluster's size. */
const COUNTED = ["StatefulSet", "Deployment", "ReplicationController"];
/** These do not decide a cluster's size, but they show its volumes. */
export const UNCOUNTED = ["Pod", "DaemonSet", "ReplicaSet", "DeploymentConfig"];

/** The containers of a Kubernetes workload of one of these kinds. Each replica is one pod, and so one machine. */
function workloadContainers({ data, places }: ComposeDocument, kinds: readonly string[]): LocatedContainer[] {
  if (!kinds.includes(textOf(data["kind"]) ?? "")) return [];

  // A Pod has its containers in its own `spec`, and any other workload in the `spec` of its `template`.
  const { replicas, template } = fieldsOf(data["spec"]);
  const prefix = template === undefined ? "spec" : "spec.template.spec";
  const spec = fieldsOf(fieldsOf(template ?? data)["spec"]);
  const place = places.get("spec.replicas") ?? places.get("kind")!;

  const pod = listOf(spec["containers"]).map((container) => {
    const { name, image, command, args, env } = fieldsOf(container);
    const mounts = mountsOfContainer(fieldsOf(container), spec);
    const placeOf = (key: string) => places.get(`${prefix}.${key}`) ?? places.get(`spec.${key}`) ?? place;
    const variables = listOf(env)
      .map(fieldsOf)
      .map((variable) => [textOf(variable["name"]), textOf(variable["value"]) ?? ""]);
    return {
      name: textOf(name) ?? "",
      environment: Object.fromEntries(variables),
      volumes: mounts.map((mount) => ({ ...mount, place: filePlaceOf(placeOf(mount.key)) })),
      isInPod: true as const,
      ...commonFields(image, [command, args], place),
    };
  });

  return replicated(replicas, (nth) =>
    pod.map((container) => ({ ...container, machine: `${place.source.file} ${place.from} ${nth}` })),
  );
}

/** Reads a file's text alone, so without `.env`, `extends` or `include`. Empty if it is not YAML. */
export function containersIn(file: string, text: string, kinds = COUNTED): LocatedContainer[] {
  // A quick test for a Compose or Kubernetes key, before parsing.
  if (!/\b(services|kind)"? *:/.test(text)) return [];
  try {
    return documentsOf(new Source(file, text), {}, () => {}).flatMap((document) => [
      ...composeContainers(document),
      ...workloadContainers(document, kinds),
    ]);
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}
