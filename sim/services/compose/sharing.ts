/**
 * Reports the named volumes that several instances mount. In a simulation each instance has its own disk, so none sees
 * what another writes there.
 *
 * Two long-running writers are refused. With one, or with a job that writes, the other services get a warning.
 * A job is a service that others wait for to exit, such as a migration.
 */
import { addTo } from "../../data/maps.ts";
import type { Project, Service } from "./project.ts";
import { volumesOf } from "./storage.ts";
import { refusal, warning, type Finding } from "./support.ts";

export interface Running {
  readonly service: Service;
  readonly count: number;
  readonly isJob: boolean;
}

type VolumeUser = Running & { readonly writes: boolean };

/** Volumes in `unshared` are skipped: the scenario accepts that each instance has its own copy. */
export function findingsOfSharing(
  running: readonly Running[],
  project: Project,
  unshared: readonly string[],
): Finding[] {
  const users = new Map<string, VolumeUser[]>();
  for (const user of running) {
    const volumes = volumesOf(user.service, project).filter(({ type }) => type === "volume");
    for (const name of new Set(volumes.flatMap(({ source }) => source ?? []))) {
      const writes = volumes.some(({ source, read_only }) => source === name && !read_only);
      addTo(users, name, { ...user, writes });
    }
  }
  return [...users].flatMap(([name, volumeUsers]) =>
    unshared.includes(name) ? [] : findingsOf(name, volumeUsers).map((finding) => ({ ...finding, volume: name })),
  );
}

/** The findings for the volume `name`. `users` are the services that mount it. */
function findingsOf(name: string, users: readonly VolumeUser[]): Finding[] {
  const [first, second] = users.filter(({ writes, isJob }) => writes && !isJob);
  // The text follows the service's name: "worker and api both write to the volume …".
  const refuse = ({ service }: VolumeUser, subject: string): Finding[] => {
    const hint = `if they need not see each other's files, write \`compose.unshared: [${name}]\``;
    return [refusal(service, "volumes", `${subject} write to the volume \`${name}\`, which cannot be simulated`, hint)];
  };
  if (first !== undefined && second !== undefined) return refuse(second, `and ${first.service.name} both`);
  if (first !== undefined && first.count > 1) return refuse(first, `has ${first.count} instances that`);

  const writer = users.find(({ writes, isJob }) => writes && isJob) ?? first;
  const text = `does not see what ${writer?.service.name} writes to the volume \`${name}\``;
  return users.flatMap((user) =>
    writer === undefined || user === writer ? [] : warning(user.service, "volumes", text),
  );
}
