/** Roles, membership, times and the search: what the replay derives for display. */
import { expect, test } from "vitest";
import { withReadableTimes } from "../../../sim/explain/time-fields.ts";
import { run as runScenario } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { discNames } from "../../../viz/cluster/names.ts";
import { sectionsOf } from "../../../viz/drawing/sections.ts";
import { isMembership, membershipSummary } from "../../../viz/model/layout/membership.ts";
import { Run } from "../../../viz/model/run.ts";
import { matches } from "../../../viz/start/search.ts";
import { parse } from "../../determinism/scenarios.ts";
import { openTrace } from "../open.ts";

test("without `drawn`, controllers have their role in the part and other nodes their own or their declared one", () => {
  const chunks: Uint8Array[] = [];
  const text = "version: 1\nprotocol: primary-backup\nroles: { controller: 3, database: 2 }\nduration: 1s\n";
  runScenario(parse(`${text}expect: { invariants: true }`), { write: (bytes) => void chunks.push(bytes) });
  const { data, events } = openTrace(readTrace(Buffer.concat(chunks)));
  const { drawn: _, ...header } = data.story.header;
  const rolesWith = (own: (role: string) => string): (string | undefined)[] => {
    const spans = data.story.spans.map((ofNode) => ofNode.map((span) => ({ ...span, role: own(span.role) })));
    const run = new Run({ ...data, story: { ...data.story, header, spans } });
    return run.nodes.map((_, node) => run.roleAt(node, run.count - 1)?.role);
  };
  const leader = events.findLast(({ name }) => name === "config/election.won")!.node;
  const controllers = [0, 1, 2].map((node) => (node === leader ? "leader" : "follower"));
  // In traces from older versions, a controller shows the role "backup".
  expect(rolesWith((role) => (role === "primary" ? role : "backup"))).toEqual([...controllers, "primary", "backup"]);
  expect(rolesWith(() => "")).toEqual([...controllers, "database", "database"]);
});

test.each([
  ["patroni", "etcd", "e1", ["follower", "leader", "primary", "standby"]],
  ["redis-sentinel", "sentinel", "s1", ["primary", "replica", "sentinel"]],
])("%s is drawn with its own words for its roles", (protocol, controller, disc, roles) => {
  const chunks: Uint8Array[] = [];
  const text = `version: 1\nprotocol: ${protocol}\nduration: 4s\nexpect: { invariants: true }`;
  runScenario(parse(text), { write: (bytes) => void chunks.push(bytes) });
  const run = new Run(openTrace(readTrace(Buffer.concat(chunks))).data);
  const { header } = run.story;
  const all = [...header.nodes.keys()];
  expect(sectionsOf(header, [all], []).sections.map(({ name }) => name)).toEqual([controller, "database"]);
  expect(discNames(header.nodes, header.clients, header.drawn)[0]).toBe(disc);
  const spans = all.map((node) => run.roleAt(node, run.count - 1)!);
  expect(new Set(spans.map(({ role, roleName }) => roleName ?? role))).toEqual(new Set(roles));
});

const nodes = ["n1", "n2", "n3"];

test("a record is membership only if it maps nodes to a status", () => {
  expect(isMembership([{ n2: { status: "suspect", incarnation: 1 } }, {}, undefined], nodes)).toBe(true);
  expect(isMembership([{ n2: "dead" }], nodes)).toBe(true);
  for (const view of [{}, { n2: 7 }, { k1: "dead" }, { n2: "granted" }])
    expect(isMembership([view], nodes)).toBe(false);
});

test("the summary counts running observers that consider a running node dead", () => {
  const views = [{ n2: "dead", n3: "dead" }, { n3: "dead" }, { n2: "dead", n1: "suspect" }];
  expect(membershipSummary(views, nodes, [true, true, false])).toBe("n2 is up, but 1 node considers it dead.");
  expect(membershipSummary(views, nodes, [true, true, true])).toBe(
    "n2 is up, but 2 nodes consider it dead (and 1 more false positive).",
  );
  expect(membershipSummary(views, nodes, [true, false, false])).toBe("No running node is considered dead.");
});

test("nanoseconds become readable, and counts, hashes and logical clocks stay numbers", () => {
  const job = { leaseUntil: 2_596_254_427, retry_delay: 50_000_000, checksum: 3_782_919_972, time: 17, format: 1e9 };
  expect(withReadableTimes({ k1: job })).toEqual({ k1: { ...job, leaseUntil: "2.596s", retry_delay: "50ms" } });
  expect(withReadableTimes({ by: { type: "uniform", min: 1e8, max: 1.5e9 } })).toEqual({
    by: { type: "uniform", min: "100ms", max: "1.5s" },
  });
  expect([true, false].map((isFault) => withReadableTimes({ by: -2e8 }, "", isFault))).toEqual([
    { by: "-200ms" },
    { by: -2e8 },
  ]);
});

test("a search needs every word, in any case, and a plural finds the singular", () => {
  const text = "a duplicate job is redirected, as in amazon sqs";
  const queries = ["", " SQS  duplicates ", "sqs kafka", "redis"];
  expect(queries.map((query) => matches(text, query))).toEqual([true, true, false, false]);
});
