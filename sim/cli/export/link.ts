/** Encodes a run in a URL's fragment, which the server that hosts the viewer never sees. */
import { deflateRawSync } from "node:zlib";
import type { CarriedRun } from "../../../viz/model/navigation/carried.ts";
import { addressOf } from "../../../viz/model/navigation/origin.ts";
import { explicitTransport } from "../../scenario/cluster/transport.ts";
import { withSettings } from "../../scenario/versions/explicit.ts";
import { UsageError } from "../exit.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { withNameLine } from "../../text/name-line.ts";

/** The viewer's URL, or "" if none was given. Throws a UsageError unless it is the URL of a page. */
export function baseOf(text: string | undefined): string {
  if (text === undefined) return "";
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.search === "" && url.hash === "") {
    return /(\/|\.html)$/.test(url.pathname) ? url.href : `${url.href}/`;
  }
  throw new UsageError(
    `--base takes the http or https URL of a viewer, not '${text}'`,
    "For example: --base https://example.org/replay/",
  );
}

/** Throws a UsageError if the run needs a module, because a link must not run custom code. */
export function linkTo({ scenario }: LoadedScenario, { scenario: name, modules, seed, moment }: CarriedRun): string {
  const [module] = modules;
  if (module !== undefined) {
    throw new UsageError(
      `a link cannot include ${module.name}, because opening a link must not run custom code`,
      "Use --to html or --to site, which include the module.",
    );
  }
  // The scenario as the user wrote it: `undrawn` is its text before the random faults were generated.
  const text = withSettings(
    scenario.random?.undrawn ?? scenario.written ?? scenario.source,
    explicitTransport(scenario),
  );
  const packed = deflateRawSync(withNameLine(name, text), { level: 9 }).toString("base64url");
  return `${addressOf({ type: "scenario", packed, seed })}${moment === "" ? "" : `&${moment}`}`;
}
