/** The containers of Compose files and of Kubernetes workloads. */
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

/** More than any scenario can have, so that its reader refuses the count. */
const MOST_REPLICAS = 10_001;

function replicated(count: unknown, create: (nth: number) => LocatedContainer[]): LocatedContainer[] {
  const length = /^\d+$/.test(textOf(count) ?? "") ? Math.min(Number(count), MOST_REPLICAS) : 1;
  return Array.from({ length }, (_, nth) => create(nth)).flat();
}

function described(reference: unknown, words: readonly unknown[], place: Place) {
  const [image = "", tag = ""] = (textOf(reference) ?? "").split("@")[0]!.split(/:(?!.*\/)/);
  return {
    image,
    tag,
    command: words.flatMap(listOf).join(" "),
    place: filePlaceOf(place),
  };
}

/** The path of its Dockerfile within the project, and its stage. */
function buildOf(given: unknown, folder: string): string {
  const { context = given, dockerfile = "Dockerfile", target } = fieldsOf(given);
  const path = textOf(context) ?? "";
  const inside = `${path}/`.replaceAll("\\", "/").replace(`${folder.replaceAll("\\", "/")}/`, "");
  const parts = `${inside}${textOf(dockerfile)}`.split("/").filter((part) => part !== "" && part !== ".");
  return [parts.join("/"), ...(textOf(target) ? [textOf(target)] : [])].join(".");
}

export function containersOfService(
  { name, fields, placeOf }: Service,
  environment: Variables,
  { folder, definitions }: Pick<Project, "folder" | "definitions">,
): LocatedContainer[] {
  const mounts = mountsOfService(fields, fieldsOf(definitions["volumes"]));
  const common = {
    name,
    ...(fields["build"] !== undefined && { build: buildOf(fields["build"], folder) }),
    volumes: mounts.map((one) => ({ ...one, place: filePlaceOf(placeOf(one.key)) })),
    environment,
    mounts: [...listOf(fields["volumes"]), ...listOf(fields["configs"])]
      .flatMap((one) => textOf(one)?.split(":") ?? [fieldsOf(one)["source"], fieldsOf(one)["target"]])
      .flatMap((path) => textOf(path)?.split(/[/\\]/).at(-1) ?? []),
    ...described(fields["image"], [fields["entrypoint"], fields["command"]], placeOf()),
  };
  const host = /^service:(.+)/.exec(textOf(fields["network_mode"]) ?? "")?.[1] ?? name;
  return replicated(fieldsOf(fields["deploy"])["replicas"] ?? fields["scale"], (nth) => [
    { ...common, machine: `${host} ${nth}` },
  ]);
}

function ofCompose({ data, places }: ComposeDocument): LocatedContainer[] {
  return Object.entries(fieldsOf(data["services"])).flatMap(([name, given]) => {
    const fields = fieldsOf(given);
    const placeOf = (key?: string) =>
      places.get(`services.${name}.${key}`) ?? places.get(`services.${name}`) ?? places.get("services")!;
    const service = { name, fields, variables: {}, placeOf };
    const project = { folder: ".", definitions: data };
    return "profiles" in fields ? [] : containersOfService(service, resolved(fields["environment"], service), project);
  });
}

const COUNTED = ["StatefulSet", "Deployment", "ReplicationController"];
/** These do not decide a cluster's size, but they show its volumes. */
export const UNCOUNTED = ["Pod", "DaemonSet", "ReplicaSet", "DeploymentConfig"];

function ofWorkload({ data, places }: ComposeDocument, kinds: readonly string[]): LocatedContainer[] {
  if (!kinds.includes(textOf(data["kind"]) ?? "")) return [];
  const { replicas, template } = fieldsOf(data["spec"]);
  const prefix = template === undefined ? "spec" : "spec.template.spec";
  const place = places.get("spec.replicas") ?? places.get("kind")!;
  const spec = fieldsOf(fieldsOf(template ?? data)["spec"]);
  const pod = listOf(spec["containers"]).map((container) => {
    const { name, image, command, args, env } = fieldsOf(container);
    const mounts = mountsOfContainer(fieldsOf(container), spec);
    const placeOf = (key: string) => places.get(`${prefix}.${key}`) ?? places.get(`spec.${key}`) ?? place;
    const variables = listOf(env)
      .map(fieldsOf)
      .map((one) => [textOf(one["name"]), textOf(one["value"]) ?? ""]);
    return {
      name: textOf(name) ?? "",
      environment: Object.fromEntries(variables),
      volumes: mounts.map((one) => ({ ...one, place: filePlaceOf(placeOf(one.key)) })),
      isInPod: true as const,
      ...described(image, [command, args], place),
    };
  });
  return replicated(replicas, (nth) =>
    pod.map((one) => ({ ...one, machine: `${place.source.file} ${place.from} ${nth}` })),
  );
}

/** From a file's text alone, so without `.env`, `extends` or `include`. None if it is no YAML. */
export function containersIn(file: string, text: string, kinds = COUNTED): LocatedContainer[] {
  if (!/\b(services|kind)"? *:/.test(text)) return [];
  try {
    return documentsOf(new Source(file, text), {}, () => {}).flatMap((one) => [
      ...ofCompose(one),
      ...ofWorkload(one, kinds),
    ]);
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}
