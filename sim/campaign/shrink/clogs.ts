/** Simplifies the clogs that hold some of a link's messages, and the `heal`s that end them. */
import { faultsOf, timeOf, timeText, without, withFaults, type Fields, type ScenarioData } from "./data.ts";
import type { Observation } from "./observe.ts";
import type { Pass } from "./pass.ts";

/** A fault and the `heal` that waits for an event to end it become one fault, which can then be removed by itself. */
export const foldedHeals: Pass = async ({ search, observe }) => {
  if (!faultsOf(search.data).some(({ heal, when }) => heal !== undefined && when !== undefined)) return;
  const seen = observe(search.data);
  if (seen !== undefined) await search.acceptsOne([1, 0].map((delayNs) => folded(search.data, seen, delayNs)));
};

/** `delayNs`: a fault that ends by itself does so before the other events of that instant. */
function folded(data: ScenarioData, seen: Observation, delayNs: number): ScenarioData {
  const faults: (Fields | undefined)[] = [...faultsOf(data)];
  for (const [position, { heal, when }] of faultsOf(data).entries()) {
    const healed = faultsOf(data).filter(({ name }) => name !== undefined && name === heal);
    const [fault] = healed;
    const atNs = timeOf(fault?.["at"]);
    const isOnlyHeal = faultsOf(data).filter((other) => other["heal"] === heal).length === 1;
    if (when === undefined || fault === undefined || atNs === undefined || healed.length > 1 || !isOnlyHeal) continue;
    const lastsNs = (seen.faults[position]?.[0]?.fromNs ?? Infinity) + delayNs - atNs;
    const isEarly = lastsNs > 0 && lastsNs < (timeOf(fault["for"]) ?? Infinity);
    faults[faults.indexOf(fault)] = { ...without(fault, "name"), ...(isEarly && { for: timeText(lastsNs) }) };
    faults[position] = undefined;
  }
  return withFaults(
    data,
    faults.filter((fault) => fault !== undefined),
  );
}

/** Narrows each clog of a message type to one sender and one receiver, and then to a single message. */
export const narrowerClogs: Pass = async ({ search, observe }) => {
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    for (const key of ["from", "to", "count"]) {
      const fault = faultsOf(search.data)[position] as Fields;
      const clog = fault["clog"] as Fields | undefined;
      if (clog?.["from"] === undefined) break;
      const values = key === "count" ? counts(clog) : namesIn(clog[key], () => observe(search.data)?.nodes ?? []);
      const candidates = values.map((value) =>
        faultsOf(search.data).with(position, { ...fault, clog: { ...clog, [key]: value } }),
      );
      await search.acceptsOne(candidates.map((faults) => withFaults(search.data, faults)));
    }
  }
};

const counts = ({ message, count }: Fields): number[] => (message !== undefined && count !== 1 ? [1] : []);

function namesIn(selector: unknown, nodes: () => readonly string[]): readonly unknown[] {
  if (Array.isArray(selector)) return selector;
  return selector === "all" || selector === "rest" ? nodes() : [];
}
