/** The profiles without which an imported project cannot run. */
import type { Project, Service } from "../project.ts";
import { dependenciesOf } from "../relations.ts";
import { listOf } from "../values.ts";

const USUAL = ["default", "local", "dev", "development", "test"];

const profilesOf = ({ fields }: Service): string[] => listOf(fields["profiles"]).map(String);

/** If every service has a profile: a usual one, or else the one with the most services. */
export function firstProfiles({ services, inactive }: Project): string[] | undefined {
  if (services.size > 0) return undefined;
  const profiles = [...inactive.values()].flatMap(profilesOf);
  const sizeOf = (profile: string): number => profiles.filter((name) => name === profile).length;
  return [
    ...USUAL.filter((name) => profiles.includes(name)),
    ...profiles.toSorted((a, b) => sizeOf(b) - sizeOf(a)),
  ].slice(0, 1);
}

/** The first profile of each inactive service that this one requires, directly or indirectly. */
export function profilesNeededBy(service: Service, { inactive }: Project): string[] {
  const needed = new Set([service]);
  for (const member of needed) {
    for (const { name, isRequired } of dependenciesOf(member)) {
      if (isRequired && inactive.has(name)) needed.add(inactive.get(name) as Service);
    }
  }
  return [...needed].slice(1).flatMap((member) => profilesOf(member).slice(0, 1));
}
