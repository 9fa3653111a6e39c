/** The profiles without which an imported project cannot run. */
import type { Project, Service } from "../project.ts";
import { dependenciesOf } from "../relations.ts";
import { listOf } from "../values.ts";

const USUAL = ["default", "local", "dev", "development", "test"];

const profilesOf = ({ fields }: Service): string[] => listOf(fields["profiles"]).map(String);

/** If every service has a profile: a usual one, or else the one with the most services. */
export function firstProfiles({ services, inactive }: Project): string[] | undefined {
  if (services.size > 0) return undefined;
  const all = [...inactive.values()].flatMap(profilesOf);
  const sizeOf = (profile: string): number => all.filter((one) => one === profile).length;
  return [...USUAL.filter((one) => all.includes(one)), ...all.toSorted((a, b) => sizeOf(b) - sizeOf(a))].slice(0, 1);
}

/** Those of the inactive services that this one depends on, also indirectly. */
export function profilesNeededBy(service: Service, { inactive }: Project): string[] {
  const needed = new Set([service]);
  for (const one of needed)
    for (const { name, isRequired } of dependenciesOf(one))
      if (isRequired && inactive.has(name)) needed.add(inactive.get(name) as Service);
  return [...needed].slice(1).flatMap((one) => profilesOf(one).slice(0, 1));
}
