/** The passes that find the smallest clock error and the shortest long wait with which a scenario still fails. */
import { ms, seconds } from "../../kernel/time.ts";
import { isFields } from "../swarm/data.ts";
import { faultsOf, timeOf, timeText, withFaultAt } from "./data.ts";
import type { Pass } from "./pass.ts";
import { MAX_EDITED, momentsOf, withoutPeriod } from "./times.ts";

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Lengths that people would write, in ascending order. Each is at most twice the one before it. */
const ROUND_LENGTHS_NS = [
  ...[1, 2, 3, 5, 10, 20, 30, 50, 100, 150, 200, 300, 400, 500, 600, 800].map(ms),
  ...[1, 1.5, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 25, 30, 35, 40, 45, 50].map(seconds),
  ...[1, 1.5, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 30, 40].map((count) => seconds(count * MINUTE)),
  ...[1, 1.5, 2, 3, 4, 6, 8, 12, 18, 24, 25, 36].map((count) => seconds(count * HOUR)),
  ...[2, 3, 4, 5, 7, 8, 10, 12, 15, 20, 30, 31].map((count) => seconds(count * DAY)),
];

/** Bisects the round lengths below `lengthNs`. A longer wait or a larger error mostly fails too, so that is enough. */
async function bisect(lengthNs: number, failsWith: (shorterNs: number) => Promise<boolean>): Promise<void> {
  let untried = ROUND_LENGTHS_NS.filter((shorterNs) => shorterNs < lengthNs);
  while (untried.length > 0) {
    const middle = Math.floor(untried.length / 2);
    untried = (await failsWith(untried[middle]!)) ? untried.slice(0, middle) : untried.slice(middle + 1);
  }
}

export const smallerClockErrors: Pass = async ({ search }) => {
  const { data } = search;
  for (const [position, fault] of faultsOf(data).entries()) {
    const { skew } = fault;
    if (!isFields(skew) || typeof skew["by"] !== "string") continue;

    const sign = skew["by"].startsWith("-") ? "-" : "";
    const errorNs = timeOf(skew["by"].slice(sign.length)) ?? 0;
    await bisect(errorNs, (smallerNs) => {
      const smaller = { ...fault, skew: { ...skew, by: `${sign}${timeText(smallerNs)}` } };
      return search.accepts(withFaultAt(search.data, position, smaller));
    });
  }
};

/** `shorterPauses` tries the lengths below this. */
const LONG_WAIT_NS = seconds(2);

/** Shortens each long period in which nothing starts or ends. Everything after it comes earlier. */
export const shorterLongWaits: Pass = async ({ search }) => {
  const moments = [0, ...momentsOf(search.data)];
  if (moments.length > MAX_EDITED) return;

  // The latest first, so that the earlier ones stay where they are.
  for (let position = moments.length - 1; position > 0; position -= 1) {
    const { data } = search;
    const fromNs = moments[position - 1]!;
    const waitNs = moments[position]! - fromNs;
    if (waitNs < LONG_WAIT_NS) continue;
    await bisect(waitNs, (shorterNs) => search.accepts(withoutPeriod(data, fromNs, waitNs - shorterNs)));
  }
};
