import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { median } from "../../sim/kernel/distribution.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { readRoundTrips } from "../../sim/scenario/regions/read.ts";
import { fromLink, toLink } from "../../sim/scenario/versions/release.ts";
import { linkConfig } from "../../sim/world/network/link.ts";
import { cases } from "../cases.ts";

const PAIRS = "from,to,rtt_ms\nvirginia,ireland,68.5\nvirginia,tokyo,146\nireland,tokyo,204\n";
const THREE = { virginia: 1, ireland: 1, tokyo: 1 };
const US = { "us-east-1": 2, "us-west-2": 1 };

const context = { file: "s.yaml", protocols: (name: string) => protocols[name], protocolNames: [] };
const scenario = (keys: object, table = PAIRS) =>
  parseScenario(JSON.stringify({ version: 1, protocol: "lww-register", duration: "200ms", ...keys }), {
    ...context,
    files: (name) => (name === "rtt.csv" ? table : undefined),
  });

function oneWayMs(keys: object, a: string, b: string): number {
  const { network } = scenario(keys).world;
  const inZone = (zone: string) => ({ name: "", zone, isClient: false });
  return median(linkConfig(network, network, inZone(a), inZone(b)).latency) / 1e6;
}

describe("a table", () => {
  test.each([
    ["pairs", PAIRS],
    ["pairs without a header", "virginia,ireland,68.5ms\nvirginia,tokyo,0.146 s\nireland,tokyo,204ms"],
    ["both directions", `${PAIRS.replace("68.5", "68")}ireland,virginia,69`],
    ["one-way times", "a,b,one_way_us\nvirginia,ireland,34250\nvirginia,tokyo,73000\nireland,tokyo,102000"],
    [
      "more columns",
      "n,to,from,min_ms,avg_ms\n1,virginia,ireland,1,68.5\n2,virginia,tokyo,1,146\n3,ireland,tokyo,1,204",
    ],
    ["a matrix with notes", "note,ireland,ms,tokyo\nok,68.5,virginia,146\nok,,ireland,204"],
    ["half a matrix", "rtt_ms,virginia,ireland,tokyo\nvirginia,-,68.5,146\nireland,,0,204"],
    [
      "a spreadsheet",
      "\uFEFFUS pings (ms);;\r\n;;\r\n;Ireland;Tōkyō\r\nVirginia;68,5;146\r\nIreland;;204\r\nTotal;68,5;350",
    ],
  ])("is read from %s", (_, text) => {
    expect(readRoundTrips("t", text).toCsv()).toBe(
      "rtt_ms,ireland,tokyo,virginia\nireland,\ntokyo,204,\nvirginia,68.5,146,\n",
    );
  });

  test.each([
    [PAIRS.replace("rtt_ms", "rtt"), "`68.5` has no unit"],
    [PAIRS.replace("68.5", "68,5"), "column has no heading"],
    [PAIRS.replace("146", "-146"), "found `-146`"],
    [PAIRS.replace("146", "#N/A"), "found `#N/A`"],
    [PAIRS.replace("rtt_ms", "rtt_s"), "over a minute"],
    [`${PAIRS}ireland,tokyo,9`, "from ireland to tokyo is already given as 204ms"],
    [PAIRS.replace("204", "0"), "no round trip between ireland and tokyo"],
    ["a,b,min_ms,max_ms\nvirginia,ireland,1,2", "several columns"],
    [PAIRS.replace("68.5", "about 68"), "found `about 68`"],
    ["", "no round trips"],
  ])("is refused with the cause: %#", (table, message) => {
    expect(() => scenario({ nodes: THREE, network: { regions: "rtt.csv" } }, table)).toThrow(message);
  });

  test("is either refused or survives being copied into a scenario", () => {
    const cell = fc.constantFrom(
      "a",
      "b",
      "C d",
      "x",
      "na",
      "total",
      "rtt_ms",
      "us",
      "",
      "0",
      "1.234",
      "7ms",
      "1e-9s",
      '"',
    );
    const rows = fc.array(fc.array(cell, { minLength: 2, maxLength: 4 }), { maxLength: 4 });
    const property = fc.property(fc.constantFrom("", PAIRS, "ms,a,b\n"), rows, (head, body) => {
      let copy: string;
      try {
        copy = readRoundTrips("t", head + body.join("\n")).toCsv();
      } catch (error) {
        return void expect(error).toBeInstanceOf(InputError);
      }
      expect(readRoundTrips("t", copy).toCsv()).toBe(copy);
    });
    fc.assert(property, { numRuns: cases(1000) });
  });

  test("is copied into the scenario and into an experiment's cells", () => {
    const first = scenario({ nodes: THREE, experiment: { vary: { "network.regions": { mine: "rtt.csv" } } } });
    expect(parseScenario(first.source, context).world).toEqual(first.world);
    expect(first.experiment!.axes[0]!.values[0]!.text).toContain("virginia,68.5,146");
  });
});

describe("network.regions", () => {
  test("halves the round trip, unless the scenario sets that latency", () => {
    const nodes = { ...THREE, virginia: { a: 1, b: 1 } };
    const keys = { nodes, network: { regions: "rtt.csv", latency: "2ms", zones: { "tokyo-virginia": "9ms" } } };
    expect(["ireland", "tokyo", "virginia-b"].map((zone) => oneWayMs(keys, "virginia-a", zone))).toEqual([34.25, 9, 2]);
    const asia = { nodes: { "asia-east1": 1, "asia-east2": 1 }, network: { regions: "gcp" } };
    expect(oneWayMs(asia, "asia-east2", "asia-east1")).toBe(18.9 / 2);
  });

  test.each([
    [{ "us-east-9": 1 }, "aws", "AWS table of June 2020 has no region `us-east-9`"],
    [US, "azure", "no bundled table"],
    [US, "other.csv", "was not found"],
  ])("names what is missing: %j in %s", (nodes, regions, message) => {
    expect(() => scenario({ nodes, network: { regions } })).toThrow(message);
  });

  test("a Raft write takes the round trips to the leader and to its nearest majority", () => {
    const workload = { clients: 1, at: { tokyo: 1 }, rate: "5/s", operations: { write: 1 }, retry: { after: "1s" } };
    const options = { preferredLeader: "virginia", electionTimeout: "1s..2s" };
    const keys = {
      version: 1,
      protocol: "raft",
      duration: "4s",
      nodes: THREE,
      disk: { sync: "0s" },
      options,
      workload,
    };
    const { metrics } = run(scenario({ ...keys, network: { regions: "rtt.csv" } })).result;
    expect(Math.abs(metrics["latency.p50Ns"]! / 1e6 - (146 + 68.5))).toBeLessThan(1);
  });

  test("makes hyphenated names separate regions, slices and data centres", () => {
    const keys = {
      version: 1,
      protocol: "quorum-store",
      nodes: { "us-east-1": 2, "us-west-2": 2 },
      options: { N: 4, R: "LOCAL_QUORUM", W: "LOCAL_QUORUM" },
      workload: { clients: 1, at: { "us-west-2": 1 }, target: "nearest" },
    };
    const { metrics, violations } = run(scenario({ ...keys, network: { regions: "aws" } })).result;
    expect(violations).toEqual([]);
    expect(metrics["latency.max@us-west-2Ns"]).toBeLessThan(10e6);
    expect(metrics["bytes.crossRegion"]).toBe(metrics["bytes.crossZone"]);
    const without = run(scenario({ ...keys, network: { zones: { "us-east-1-us-west-2": "30ms" } } })).result.metrics;
    expect(without["latency.p50@usNs"]).toBeGreaterThan(60e6);
    expect(without["bytes.crossRegion"]).toBe(0);
  });
});

describe("traps", () => {
  const two = { "virginia-ireland": "34ms", "virginia-tokyo": "73ms" };
  const all = { ...two, "ireland-tokyo": "102ms" };
  test.each([
    [{ nodes: THREE, network: { latency: "1ms", zones: two } }, "no latency between ireland and tokyo"],
    [
      { nodes: THREE, network: { zones: two, links: [{ from: "ireland-1", to: "tokyo-1", latency: "9ms" }] } },
      undefined,
    ],
    [{ nodes: { eu: { a: 1, b: 1 }, us: 1 }, network: { zones: { "eu-us": "40ms" } } }, undefined],
    [{ nodes: THREE, network: { zones: all } }, undefined],
    [{ nodes: THREE, network: { latency: "40ms", zones: two } }, undefined],
    [{ nodes: US }, "us-east-1 and us-west-2 count as one region"],
    [{ nodes: { "us-east-1a": 1, "us-east-1b": 1 } }, undefined],
    [{ nodes: US, network: { regions: "aws" }, workload: { clients: 2 } }, "2 clients without a region"],
    [{ network: { latency: "empirical(rtt.csv)" } }, "a latency is one-way"],
    [{ disk: { sync: "empirical(rtt.csv)" } }, undefined],
  ])("%j warns of %s", (keys, warning) => {
    const { warnings = [] } = run(scenario(keys, "rtt_ms\n1\n")).result;
    expect(warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
  });

  test.each([
    [{ nodes: THREE, network: { zones: two } }, "`network.zones` has no latency between ireland and tokyo"],
    [
      { nodes: { virginia: 1, ireland: 1 }, network: { zones: two }, workload: { at: { tokyo: 1 } } },
      "`network.zones` has no latency between ireland and tokyo",
    ],
    [{ nodes: 3, network: { regions: "aws" } }, "`network.regions` cannot place n1 and 2 other nodes"],
  ])("%j is an input error", (keys, message) => {
    expect(() => scenario(keys)).toThrow(message);
  });

  test("a link of an earlier release keeps its missing pair, and a new one does not", () => {
    const text = JSON.stringify({ protocol: "lww-register", nodes: THREE, network: { zones: two } });
    expect(parseScenario(fromLink(`${text}\n#defaults=0.18`), context).world.network.zones).toHaveLength(2);
    expect(() => parseScenario(fromLink(toLink(text)), context)).toThrow("has no latency");
  });

  test("a placement may leave a zone empty, but a misspelt zone is refused", () => {
    expect(oneWayMs({ nodes: { virginia: 2, tokyo: 1 }, network: { zones: all } }, "tokyo", "virginia")).toBe(73);
    expect(() => scenario({ nodes: { virginia: 1, ireland: 1, tokio: 1 }, network: { zones: all } })).toThrow("tokyo");
  });
});
