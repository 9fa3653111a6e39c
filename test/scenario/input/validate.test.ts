import { Ajv } from "ajv";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { run } from "../../../sim/library.ts";
import { defineProtocol, defineSystem, seconds, type AnyProtocol, type Cluster } from "../../../sim/protocol.ts";
import { scenarioJsonSchema } from "../../../sim/scenario/reading/json-schema.ts";
import { parseDuration } from "../../../sim/scenario/values/quantities.ts";
import type { FileShape } from "../../../sim/scenario/reading/shape.ts";
import { writtenText } from "../../../sim/scenario/reading/written.ts";
import { slow } from "../../cases.ts";
import { mistakes, scenarioOf } from "../support.ts";

interface Options {
  N: number | { [region: string]: number };
  W: number;
  lease: number;
}

const clusters: Cluster[] = [];
const idle = { boot: () => ({}), onMessage: { Ping() {} }, onRequest: {} };

const store: AnyProtocol = defineProtocol<object, never, never, Options>({
  ...idle,
  name: "store",
  options: {
    N: {
      type: "either",
      scalar: { type: "integer", min: 1, default: 3 },
      map: { type: "map", values: { type: "integer", min: 1 } },
    },
    W: { type: "integer", default: 2 },
    lease: { type: "duration", default: seconds(30) },
  },
  aliases: { RF: "N", VisibilityTimeout: "lease" },
  validate({ N, W }, cluster) {
    clusters.push(cluster);
    if (typeof N !== "number")
      return Object.keys(N)
        .filter((region) => !cluster.nodes.some((node) => node.region === region))
        .map((region) => ({ option: `N.${region}`, severity: "error", message: `no nodes in ${region}` }));
    if (W > N) return [{ option: "W", severity: "error", message: "W exceeds N" }];
    return N > cluster.nodes.length
      ? [{ option: "N", severity: "warning", message: "few nodes", hint: "add some" }]
      : [];
  },
});

const system: AnyProtocol = defineSystem({
  ...idle,
  name: "system",
  parts: { data: store },
  roles: { proxy: {}, replica: { parts: ["data"] } },
});

const using = (protocol: AnyProtocol) => ({ protocols: () => protocol, protocolNames: ["kv"] });
const errors = (text: string, protocol = store): string[] => mistakes(text, using(protocol));
const optionsOf = (text: string, overrides: { path: string; value: string }[] = []) =>
  scenarioOf(text, { ...using(store), overrides }).world.options;

describe("validate", () => {
  test("an error points at the option, or at the nearest key that the file has", () => {
    expect(errors("options: { W: 4 }")).toEqual(["3:15 W exceeds N"]);
    expect(errors("options: { N: 1 }")).toEqual(["3:10 W exceeds N"]);
    expect(errors("nodes: { eu: 3 }\noptions: { N: { eu: 2, us: 1 } }")).toEqual(["4:28 no nodes in us"]);
  });

  test("a warning reaches the result of the library's run", () => {
    expect(run({ version: 1, protocol: store, nodes: 2, duration: "1ms" }).warnings).toEqual(["few nodes; add some"]);
  });

  test("the hook sees zones, regions and the nodes that join later", () => {
    errors("nodes: { eu: { a: 1 } }\nfaults: [{ at: 1s, join: eu-a-2 }]");
    expect(clusters.at(-1)).toEqual({
      nodes: [{ name: "eu-a-1", zone: "eu-a", region: "eu" }],
      joining: [{ name: "eu-a-2", zone: "eu-a", region: "eu" }],
    });
  });

  test("a part is validated with its own options and the nodes that run it", () => {
    const text = "roles: { proxy: 2, replica: 1 }\noptions: { data: { W: 4 } }";
    expect(errors(text, system)).toEqual(["4:23 in the part `data`: W exceeds N"]);
    expect(clusters.at(-1)?.nodes).toEqual([{ name: "replica-1", role: "replica" }]);
  });

  test("the hook is not called with an option that failed to parse", () => {
    const calls = clusters.length;
    expect(errors("options: { N: { eu: many } }")).toHaveLength(1);
    expect(clusters).toHaveLength(calls);
  });

  test("a hook that throws or returns nothing is an input error", () => {
    const throwing = { ...store, validate: () => JSON.parse("") as never };
    expect(errors("", throwing)).toEqual([expect.stringContaining("`validate` of the protocol store threw")]);
    const silent = { ...store, validate: () => undefined as never };
    expect(errors("", silent)).toEqual([expect.stringContaining("returned an invalid value")]);
  });
});

describe("the map shape", () => {
  const zones = "nodes: { us: 2, eu: 3 }\n";

  test("it is read from the file and from --set, and defaults to the scalar", () => {
    expect(optionsOf("")).toMatchObject({ N: 3 });
    expect(optionsOf(`${zones}options: { N: { us: 2, eu: 3 } }`)).toMatchObject({ N: { us: 2, eu: 3 } });
    expect(optionsOf(zones, [{ path: "options.N.us", value: "1" }])).toMatchObject({ N: { us: 1 } });
    expect(optionsOf(zones, [{ path: "options.N", value: "{us: 1, eu: 2}" }])).toMatchObject({ N: { us: 1, eu: 2 } });
    expect(errors("options: { N: {} }")).toEqual(["3:15 expected at least one key, found an empty map"]);
  });

  test("it is written back as it was read", () => {
    expect(writtenText(store.options?.["N"] as FileShape, { us: 2, eu: 3 })).toBe("{ us: 2, eu: 3 }");
    expect(writtenText({ type: "map", values: { type: "duration" } }, { eu: 2e7 })).toBe("{ eu: 20ms }");
  });

  test("the JSON Schema checks its values, and accepts days", slow, () => {
    const accepts = new Ajv({ strict: false }).compile(scenarioJsonSchema([store]));
    const options = ["{ N: 2, lease: 10d }", "{ N: { us: 2 } }", "{ N: { us: 0 } }", "{ N: {} }"];
    const results = options.map((text) => accepts({ version: 1, protocol: "store", options: parse(text) }));
    expect(results).toEqual([true, true, false, false]);
  });
});

test("a real system's setting suggests our option, whatever its case and separators", () => {
  for (const name of ["visibilityTimeout", "visibility_timeout", "VISIBILITY-TIMEOUT", "visibiltyTimeout"])
    expect(errors(`options: { ${name}: 1s }`)).toEqual([`3:12 unknown option \`${name}\`, did you mean \`lease\`?`]);
  expect(errors("RF: 3\nlease: 1s")).toEqual([
    "3:1 unknown key `RF`, did you mean `options.N`?",
    "4:1 unknown key `lease`, did you mean `options.lease`?",
  ]);
  expect(errors("options: { rf: 3 }")).toEqual(["3:12 unknown option `rf`, did you mean `N`?"]);
  expect(errors("options: { RF: 3 }", system)).toEqual(["3:12 unknown option `RF`, did you mean `data.N`?"]);
  expect(errors("options: { data: { RF: 3 } }", system)).toEqual(["3:20 unknown option `RF`, did you mean `N`?"]);
});

test("a day is 86,400 seconds", () => {
  expect([parseDuration("10d"), parseDuration("0.5d")]).toEqual([seconds(864_000), seconds(43_200)]);
  expect(() => parseDuration("10days")).toThrow("`10d`");
});
