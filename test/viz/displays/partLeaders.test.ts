import { expect, test } from "vitest";
import { run as runScenario } from "../../runs.ts";
import { readTrace, type Trace } from "../../../sim/trace/decode.ts";
import { Indexer } from "../../../viz/model/indexing/indexer.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { piecesOf, readPiece } from "../../../viz/model/indexing/survey.ts";
import { parse } from "../../determinism/scenarios.ts";
import { openTrace } from "../open.ts";
import { slow } from "../../cases.ts";

function traceOf(text: string): Trace {
  const chunks: Uint8Array[] = [];
  runScenario(
    parse(`version: 1\nprotocol: chain\nroles: { controller: 3, server: 2 }\nexpect: { invariants: true }\n${text}`),
    { write: (bytes) => void chunks.push(bytes) },
  );
  return readTrace(Buffer.concat(chunks));
}

test("the leaders of a part lead from their election until they crash, and the jump goes to each", () => {
  const { events, run } = openTrace(traceOf("duration: 3s\nfaults: [{ at: 1s, for: 1s, crash: leader(config) }]"));
  const won = events.filter(({ name }) => name === "config/election.won");
  const session = new Session(run);
  session.goTo(0);
  const jumps = won.map(() => (session.jump("leader", 1), run.timeOf(session.event)));
  expect([won.length, jumps]).toEqual([2, won.map(({ time }) => time)]);
  const crash = events.find(({ kind }) => kind === "crash")?.id;
  expect(run.story.partLeaders).toMatchObject([
    { part: "config", node: won[0]!.node, term: 1, until: crash },
    { part: "config", node: won[1]!.node, term: 2, until: run.count },
  ]);
  expect(run.story.elections).toEqual([]);
});

test("outlines give the same leaders of a part, however quickly they change", slow, () => {
  const load = "network: { latency: 1ms }\nworkload: { clients: 10, rate: 1500/s, until: 7s }";
  const trace = traceOf(
    `duration: 10s\n${load}\nfaults: [{ every: 30ms, between: [8s, 9s], config/transfer: follower(config) }]`,
  );
  expect(trace.blocks[trace.outlines[0]!.block]!.timeNs).toBeLessThan(8e9);
  const [outlined, whole] = [new Indexer(trace), new Indexer(trace)];
  for (const piece of piecesOf(trace)) readPiece(trace, piece, outlined);
  trace.blocks.forEach((_, block) => whole.read(block));
  const { partLeaders } = whole.finish(trace.footer).story;
  expect(partLeaders.length).toBeGreaterThan(20);
  expect(outlined.finish(trace.footer).story.partLeaders).toEqual(partLeaders);
});
