// @module-tag extended
import { join } from "node:path";
import { expect, test } from "vitest";
import { listPapers } from "../bench/papers/index.ts";
import { emptyFolder, root, splitbrain } from "../cli/cli.ts";

/** What each published bug violates. */
const VIOLATED: Record<string, string> = {
  "cassandra-lwt": "a read settles timed-out writes",
  craq: "the named version is stored",
  "diskless-register": "linearizable",
  "mongo-reconfig": "one leader per term",
  "paxos-made-simple": "agreement",
  "raft-prevote": "progress",
  "zab-epoch": "total order",
  zyzzyva: "agreement",
  "fresh/bookkeeper-fencing": "no acknowledged entry is truncated",
  "fresh/elasticsearch-translog": "replicas match the primary",
  "fresh/epaxos-dependencies": "execution order",
  "fresh/neo-dbft": "agreement",
  "fresh/ressel-transform": "same edits, same text",
  "fresh/zookeeper-sync": "committed transactions stay",
};

test.each(listPapers(root))("the witness of %s fails with the bug, and passes with the fix", async (paper) => {
  const args = ["run", join(root, "test/bench/papers", paper, "witness.yaml"), "--quiet"];
  const cwd = emptyFolder();
  expect(await splitbrain(args, { cwd })).toMatchObject({ code: 1, stdout: expect.stringContaining(VIOLATED[paper]!) });
  expect(await splitbrain([...args, "--set", "options.fixed=true"], { cwd })).toMatchObject({ code: 0 });
});
