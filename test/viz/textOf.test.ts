import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { textOfRun } from "../../viz/edit/textOf.ts";
import { startRun } from "../runs.ts";

const text = `version: 1
protocol: lww-register   # who writes last
nodes: 3
duration: 2s
workload: { clients: 2, rate: 20/s, until: 1s }
faults: [{ random: {} }]
expect: { invariants: true }
`;

function traceOf(source: string, seed?: number) {
  const chunks: Uint8Array[] = [];
  const run = startRun(
    parseScenario(source, {
      file: "drawn.yaml",
      protocols: (name) => protocols[name],
      protocolNames: Object.keys(protocols),
      seed,
    }),
    { write: (bytes) => void chunks.push(bytes) },
  );
  while (run.advance(Infinity));
  run.finish();
  return readTrace(Buffer.concat(chunks));
}

test("the text that one edits gives the run on the screen, its random schedule still to be drawn", () => {
  const { header, footer } = traceOf(text, 3);
  const edited = textOfRun(header).source;
  expect(edited).toContain("random: {}");
  expect(edited).toMatch(/^seed: 3$/m);
  expect(traceOf(edited).footer.digest).toBe(footer.digest);
  expect(textOfRun(traceOf(text).header).source).toBe(text);
});
