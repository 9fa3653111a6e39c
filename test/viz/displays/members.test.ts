import { expect, test } from "vitest";
import { run as runScenario } from "../../runs.ts";
import { readTrace, type Trace } from "../../../sim/trace/decode.ts";
import { Indexer } from "../../../viz/model/indexing/indexer.ts";
import { statusWords, type Story } from "../../../viz/model/narrative/story.ts";
import { piecesOf, readPiece } from "../../../viz/model/indexing/survey.ts";
import { parse } from "../../determinism/scenarios.ts";
import { slow } from "../../cases.ts";

function traceOf(text: string): Trace {
  const chunks: Uint8Array[] = [];
  runScenario(parse(`version: 1\nprotocol: counter\nnodes: 4\nexpect: { invariants: true }\n${text}`), {
    write: (bytes) => void chunks.push(bytes),
  });
  return readTrace(Buffer.concat(chunks));
}

/** As the page opens it: by outlines, where there are any. */
function storyOf(trace: Trace): Story {
  const index = new Indexer(trace);
  for (const piece of piecesOf(trace)) readPiece(trace, piece, index);
  return index.finish(trace.footer).story;
}

/** What each node is called in turn, after the moment before the cluster starts. */
function wordsOf({ header, spans }: Story): { [node: string]: string[] } {
  const words = spans.map((of) => of.filter(({ until }) => until > 50).map(statusWords));
  return Object.fromEntries(
    words.map((all, node) => [header.nodes[node], all.filter((word, at) => word !== all[at - 1])]),
  );
}

/** All that happens to the nodes does so after the blocks that have no outlines. */
function longTrace(faults: string): Trace {
  const trace = traceOf(
    `duration: 8s\nnetwork: { latency: 1ms }\nworkload: { clients: 10, rate: 2500/s }\nfaults: ${faults}`,
  );
  expect(trace.blocks[trace.outlines[0]!.block]!.timeNs).toBeLessThan(6e9);
  return trace;
}

test("who has not joined, or has left, is not called down", () => {
  const story = storyOf(
    traceOf(`duration: 3s
faults:
  - { at: 0s, for: 1s, crash: n4 }
  - { at: 1s, join: n5 }
  - { at: 1s, leave: n2 }
  - { at: 1s, crash: n3 }
  - { at: 2s, leave: n3 }
  - { at: 2s, crash: n5 }
  - { every: 10s, join: n6 }`),
  );
  expect(wordsOf(story)).toEqual({
    n1: ["up"],
    n2: ["up", "left"],
    n3: ["up", "down", "left"],
    n4: ["down", "up"],
    n5: ["not joined", "up", "down"],
    n6: ["not joined"],
  });
});

test("outlines tell who joins and who leaves", slow, () => {
  expect(wordsOf(storyOf(longTrace("[{ at: 6s, join: n5 }, { at: 7s, leave: n2 }]")))).toMatchObject({
    n2: ["up", "left"],
    n5: ["not joined", "up"],
  });
});

test("outlines tell the version with which a node starts after an upgrade, and after a way back", slow, () => {
  const { spans } = storyOf(
    longTrace(
      "[{ at: 6s, for: 100ms, upgrade: n3, to: 2 }, { at: 6500ms, for: 100ms, crash: n3 }, { at: 7s, upgrade: n3, to: 1 }]",
    ),
  );
  const versions = spans.map((of) => of.filter(({ status }) => status === "up").map(({ version }) => version));
  expect(versions).toEqual([[undefined], [undefined], [undefined, 2, 2, 1], [undefined]]);
});
