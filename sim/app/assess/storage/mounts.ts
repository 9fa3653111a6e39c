/** The volumes that a Compose service or a pod's container can write to. */
import type { DataVolume } from "../../../world/config.ts";
import { fieldsOf, listOf, textOf, type Fields } from "../../../services/compose/values.ts";

export interface Mount {
  readonly target: string;
  readonly volume: DataVolume;
  /** The key that decides its kind, below the service, or the `spec` of the pod or its workload. */
  readonly key: string;
}

/** `definitions` are the project's named volumes. A volume may be in its short or its long form. */
export function mountsOfService(fields: Fields, definitions: Fields): Mount[] {
  const volumes = listOf(fields["volumes"]).flatMap((given): Mount | [] => {
    // The short form is `source:target:modes`, or only the target. A Windows drive such as `C:\` is dropped first,
    // because of its colon.
    const [first, second = first, modes = ""] =
      textOf(given)
        ?.replace(/^\w:\\/, "/")
        .split(":") ?? [];
    const { type, source = first, target = second, read_only: isReadOnly } = fieldsOf(given);
    if (isReadOnly === true || modes.split(",").includes("ro")) return [];
    const device = fieldsOf(fieldsOf(definitions[textOf(source) ?? ""])["driver_opts"])["type"];
    const volume = type === "tmpfs" || device === "tmpfs" ? "tmpfs" : "persistent";
    return { target: textOf(target) ?? "", volume, key: "volumes" };
  });
  const targets = listOf(fields["tmpfs"]).flatMap((entry) => textOf(entry)?.split(":")[0] ?? []);
  return [...volumes, ...targets.map((target): Mount => ({ target, volume: "tmpfs", key: "tmpfs" }))];
}

/** The kinds of Kubernetes volume that only supply configuration. */
const READ_ONLY = ["configMap", "secret", "projected", "downwardAPI"];

/**
 * The writable mounts of a pod's container. A volume that the pod does not define comes from a StatefulSet's
 * `volumeClaimTemplates`. A volume with nothing but a name is an `emptyDir`.
 */
export function mountsOfContainer(container: Fields, pod: Fields): Mount[] {
  const volumes = listOf(pod["volumes"]).map(fieldsOf);
  return listOf(container["volumeMounts"]).flatMap((mount): Mount | [] => {
    const { name, mountPath, readOnly } = fieldsOf(mount);
    const target = textOf(mountPath) ?? "";
    const at = volumes.findIndex((volume) => volume["name"] === name);
    const source = volumes[at];
    if (source === undefined) return { target, volume: "persistent", key: "volumeClaimTemplates" };
    if (readOnly === true || READ_ONLY.some((kind) => kind in source)) return [];
    const key = `volumes.${at}.name`;
    if (fieldsOf(source["emptyDir"])["medium"] === "Memory") return { target, volume: "memory", key };
    // A generic ephemeral volume is deleted with its pod too.
    const endsWithPod = "emptyDir" in source || "ephemeral" in source || Object.keys(source).length === 1;
    return { target, volume: endsWithPod ? "emptyDir" : "persistent", key };
  });
}
