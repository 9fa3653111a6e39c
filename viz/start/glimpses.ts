/** The thumbnail data of each bundled scenario, by name. test/viz/site/start.test.ts generates glimpses.json. */
import type { Glimpse } from "./glimpse.ts";
import text from "./glimpses.json?raw";

export const glimpses = JSON.parse(text) as { readonly [scenario: string]: Glimpse };
