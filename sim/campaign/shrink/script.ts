/** The passes that list a workload's operations in a script, and make that plainer. `operations.ts` shortens it. */
import { TXN } from "../../world/clients/steps.ts";
import { faultsOf, pinsOf, renamed, renamedItems, scriptOf, sectionOf, timeText, without } from "./data.ts";
import { withFaults, withPins, withScript, type Fields, type ScenarioData } from "./data.ts";
import { GENERATORS } from "./gate/generated.ts";
import type { Observation } from "./observe.ts";
import type { Pass } from "./pass.ts";
import type { Search } from "./search.ts";
import { MAX_EDITED } from "./times.ts";

type Edit = (operation: Fields) => Fields;

/** Lists the operations, so that single ones can be removed. */
export const asScript: Pass = async ({ search, observe }) => {
  if (scriptOf(search.data) !== undefined || search.data.workload?.["clients"] === 0) return;

  const seen = observe(search.data);
  if (seen !== undefined) await search.accepts(scripted(search.data, seen));
};

/** The scenario with the operations of its run as a script, each `delayNs` later. */
export function scripted(data: ScenarioData, seen: Observation, delayNs = 0): ScenarioData {
  const hasLevels = data.workload?.["levels"] !== undefined;
  const script = seen.operations.map(({ atNs, client, f, key, steps, to, level }) => ({
    at: timeText(atNs + delayNs),
    client,
    [f]: steps ?? key,
    ...(to !== "" && { to }),
    ...(hasLevels && level && { level }),
  }));
  const workload = { ...without(sectionOf(data, "workload"), ...GENERATORS), script };

  // The script has the operations that a `load` added. For a protocol, `load` is a command like any other.
  const faults = faultsOf(data).filter((fault) => !("services" in data && "load" in fault));
  const rest = faults.length < faultsOf(data).length ? withFaults(data, faults) : data;
  return { ...rest, workload };
}

/**
 * Tries the last few operations alone, which most often are those that matter. Each operation shifts the random samples
 * of all later ones, so this may succeed with another seed where no single operation can be removed.
 */
export const lastOperations: Pass = async ({ search, seeds }) => {
  const script = scriptOf(search.data) ?? [];
  const counts = [1, 2, 3, 4, 6, 8].filter((count) => 2 * count <= script.length);
  const candidates = counts.map((count) => withScript(search.data, script.slice(-count)));
  await search.acceptsOne(candidates, 4 * seeds);
};

export const faultsNameClients = (data: ScenarioData): boolean => /"c\d+"/.test(JSON.stringify(faultsOf(data)));

/** Removes the idle clients, and gives the operations to as few of the others as possible. */
export const fewerClients: Pass = async ({ search }) => {
  const { data } = search;
  if (typeof data.workload?.["clients"] === "object") return fewerOfEachKind(search);

  const script = scriptOf(data);
  const areClientsNamed = data.workload?.["at"] !== undefined || faultsNameClients(data);
  if (script === undefined || areClientsNamed) return;
  if (script.length === 0) return void (await search.accepts({ ...data, workload: { clients: 0 } }));

  const numberOf = (client: string): number => Number(client.slice(1));
  const active = [...new Set(script.map(({ client }) => String(client)))].sort((a, b) => numberOf(a) - numberOf(b));
  for (let count = 1; count <= active.length; count += 1) {
    if (await search.accepts(withClientCount(data, active, count))) return;
  }
};

/** Deals the active clients out to `c1`, `c2` and so on. */
function withClientCount(data: ScenarioData, active: readonly string[], count: number): ScenarioData {
  const successorOf = (client: string): string | undefined =>
    active.includes(client) ? `c${(active.indexOf(client) % count) + 1}` : undefined;

  const script = (scriptOf(data) ?? []).map((step) => ({ ...step, client: successorOf(String(step["client"])) }));
  const pins = renamedItems(pinsOf(data), (name) => (/^c\d+$/.test(name) ? successorOf(name) : name));
  const workload = { ...without(sectionOf(data, "workload"), "clients", "script"), clients: count, script };
  return withPins({ ...data, workload }, pins);
}

/** For clients that have kinds, as in `{ producer: 2, consumer: 3 }`. */
async function fewerOfEachKind(search: Search): Promise<void> {
  for (const kind of Object.keys(search.data.workload?.["clients"] as Fields)) {
    const { data } = search;
    const counts = data.workload?.["clients"] as Fields;
    const candidates = Array.from({ length: Number(counts[kind]) }, (_, count) => ({
      ...data,
      workload: { ...data.workload, clients: { ...counts, [kind]: count } },
    }));
    await search.acceptsOne(candidates);
  }
}

const withoutTarget: Edit = (operation) => without(operation, "to");

const onFirstKey: Edit = (operation) =>
  renamed(operation, (name) => name.replace(/^((?:r|w|append) )?k\d+$/, "$1k1")) as Fields;

/** The new name takes the place of the old one, so that the line reads the same. */
const replacing =
  (name: string, plainerName: string): Edit =>
  (operation) =>
    Object.fromEntries(Object.entries(operation).map(([key, value]) => [key === name ? plainerName : key, value]));

/** Lets the workload choose the nodes, uses one key, and replaces operations with ones that do less. */
export const plainerOperations: Pass = async ({ search, seeds }) => {
  const script = (): readonly Fields[] => scriptOf(search.data) ?? [];
  const count = script().length;
  if (count === 0) return;

  for (const edit of [withoutTarget, onFirstKey, replacing("cas", "write"), replacing("write", "read")]) {
    // The seed decides which node the workload chooses.
    const otherSeeds = edit === withoutTarget ? seeds : 0;
    if (await search.accepts(withScript(search.data, script().map(edit)), otherSeeds)) continue;
    if (count > MAX_EDITED) continue;

    for (let position = 0; position < count; position += 1) await search.accepts(edited(search.data, position, edit));
  }
};

function edited(data: ScenarioData, position: number, edit: Edit): ScenarioData {
  const script = scriptOf(data) ?? [];
  return withScript(data, script.with(position, edit(script[position] as Fields)));
}

/** Removes steps from transactions, and turns their writes into reads. */
export const fewerSteps: Pass = async ({ search }) => {
  const count = scriptOf(search.data)?.length ?? 0;
  if (count > MAX_EDITED) return;

  for (let position = 0; position < count; position += 1) {
    const accepts = (steps: readonly string[]): Promise<boolean> =>
      search.accepts(edited(search.data, position, (operation) => ({ ...operation, [TXN]: steps })));

    for (let index = stepsAt(search.data, position).length - 1; index >= 0; index -= 1) {
      const steps = stepsAt(search.data, position);
      if (steps.length > 1 && (await accepts(steps.toSpliced(index, 1)))) continue;

      const read = (steps[index] as string).replace(/^(w|append) /, "r ");
      if (read !== steps[index]) await accepts(steps.with(index, read));
    }
  }
};

function stepsAt(data: ScenarioData, position: number): readonly string[] {
  const steps = scriptOf(data)?.[position]?.[TXN];
  return Array.isArray(steps) ? (steps as readonly string[]) : [];
}
