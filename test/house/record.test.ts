/** `sim/record` decides when a fault ends and who leads. These lists of other readers may only shrink. */
import { expect, test } from "vitest";
import { read, sourceFiles } from "./source.ts";

const sources = sourceFiles("sim", "viz").map((file) => ({ file, text: read(file) }));
const filesWith = (pattern: RegExp): string[] =>
  sources.flatMap(({ file, text }) => (pattern.test(text) ? file : [])).sort();
const listed = (names: string): string[] =>
  names
    .trim()
    .split(/\s+/)
    .map((name) => `${name}.ts`)
    .sort();

test("only the listed files read the event faultEnd", () => {
  expect(filesWith(/"faultEnd"/)).toEqual(
    listed(`
      sim/campaign/coverage/coverage sim/campaign/shrink/observe sim/check/progress
      sim/cli/export/print-logs sim/explain/cluster/account sim/explain/cluster/recorder sim/explain/cluster/words
      sim/explain/difference sim/explain/event sim/explain/matter
      sim/explain/list/nodes sim/export/jepsen sim/export/logs/lines sim/export/perfetto
      sim/record/faults sim/observe/architecture/change-journal sim/observe/checks/rules/interim sim/observe/cluster/leader-gaps/watch
      sim/observe/replicas/lost-writes/missed-write sim/observe/clients/impact sim/services/cause/data/recorder sim/services/debug/rerun
      sim/trace/event sim/trace/gist sim/world/event sim/world/faults/schedule sim/world/world
      viz/live/worker/explainer viz/overviews/requests viz/panels/eventContents
      viz/worker/sequence/of-trace
  `),
  );
});

test("only the listed files name the event election.won", () => {
  expect(filesWith(/"\/?election\.won"/)).toEqual(
    listed(`
      sim/campaign/swarm/profile sim/explain/steps/survey
      sim/export/logs/messages sim/metrics/series/consensus sim/record/leaders sim/observe/cluster/leader-gaps/watch
      sim/observe/warnings/unfired sim/scenario/protocol/suggested-metrics sim/scenario/random/turns sim/scenario/versions/times
      sim/trace/service-names
  `),
  );
});
