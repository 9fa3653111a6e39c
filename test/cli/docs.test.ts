import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { commands } from "../../sim/cli/commands/index.ts";
import { collectEntries } from "../../sim/reference/collect.node.ts";
import { ofKind } from "../../sim/reference/entry.ts";
import { table } from "../../sim/reference/markdown.ts";
import { commandBlocks, staleManualPages } from "../../sim/cli/docs/command-blocks.ts";
import { filled } from "../../sim/reference/pages.node.ts";
import { metrics } from "../../sim/metrics/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { slow } from "../cases.ts";
import { root } from "./cli.ts";

const entries = collectEntries();
const block = (marker: string, content = ""): string =>
  `<!-- generated: ${marker} -->\n${content}<!-- end generated -->`;
const fill = (text: string): string => filled(text, "protocols/README.md", entries, commandBlocks);
const invariantsOf = (protocol: string) =>
  ofKind(entries, "protocol").find(({ name }) => name === protocol)!.invariants;

it("the generated parts of the manual are up to date: run `npm run docs`", slow, () => {
  expect(staleManualPages().map(({ page }) => page)).toEqual([]);
});

describe("a generated block", () => {
  it("replaces what was between its markers, and nothing else", () => {
    const text = fill(`Before.\n${block("options raft", "outdated\n")}\nAfter.\n`);
    expect(text).toMatch(
      /^Before\.\n<!-- generated: options raft -->\n\n\| Option \|[^]*\n<!-- end generated -->\nAfter\.\n$/,
    );
    expect(text).toContain("| `preVote` | boolean |");
    expect(text).not.toContain("outdated");
    expect(fill(text)).toBe(text);
  });

  it("is left alone inside a code fence", () => {
    const text = `\`\`\`md\n${block("options raft")}\n\`\`\`\n`;
    expect(fill(text)).toBe(text);
  });

  it("links each protocol to its family's page", () => {
    const text = fill(block("protocols"));
    expect(text).toContain("[`gossip-swim`](gossip/README.md)");
    expect(text).toMatch(/^\| \[`crdt-\*`\]\(crdt\/README.md\) .*`crdt-or-set`/m);
    expect(Object.keys(protocols).filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
  });

  it("links to Raft's invariants from a system that runs Raft, and counts only the system's own", () => {
    const text = fill(block("invariants sharded-transactions"));
    expect(text).toContain("[Raft's invariants](raft/README.md#guarantees)");
    const namesIn = (protocol: string) => invariantsOf(protocol).map(({ name }) => name.replace("shard-N/", ""));
    const own = namesIn("sharded-transactions").filter((name) => !namesIn("raft").includes(name));
    expect(own).toContain("write locks are exclusive");
    expect(text).toContain(`defines ${own.length} invariants.`);
  });

  it("names keys that repeat another map's, and keeps those that differ", () => {
    const text = fill(block("options workflow"));
    expect(text).toMatch(/^\| `steps.NAME.compensation` .* the same as under `steps.NAME`: `service`, .*`retry`/m);
    expect(text).not.toContain("compensation.retry");
    expect(text).toContain("| `steps.NAME.compensation.evenIfFailed` |");
  });

  it("names every built-in metric, with one row for the statistics of one measurement", () => {
    const text = fill(block("metrics"));
    const builtIn = Object.keys(metrics).filter((name) => !/^latency\.\w+\./.test(name));
    expect(builtIn.filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
    expect(text).toContain("| `inbox.mean`, `inbox.p99`, `inbox.max` |");
  });

  it("names every option in its command's section, although shared ones are described once", () => {
    const sections = fill(block("commands")).split(/^### /m);
    for (const { name, options } of commands) {
      const section = sections.find((text) => text.startsWith(`${name}\n`));
      for (const [option, { hidden, deprecated }] of Object.entries(options))
        if (hidden !== true && deprecated !== true)
          expect(section, name).toMatch(new RegExp(`\`--${option}( VALUE)?\``));
    }
  });

  it.each([
    [block("options rafft"), "protocols/README.md:1: unknown protocol rafft, did you mean `raft`?"],
    [block("option raft"), "protocols/README.md:1: unknown block option, did you mean `options`?"],
    [
      `<!-- generated: levels -->\n${block("models")}`,
      "protocols/README.md:1: this block has no <!-- end generated -->",
    ],
  ])("with a wrong marker is an error: %j", (text, message) => expect(() => fill(text)).toThrow(message));

  it("escapes what would break a table", () => {
    expect(table(["A"], [["`a|b` <name> `<c>`"]])).toBe("| A |\n| --- |\n| `a\\|b` \\<name> `<c>` |");
  });
});

describe("the scenario reference", () => {
  const page = readFileSync(join(root, "scenarios/manual/reference/scenario.md"), "utf8");

  it("has examples that are accepted", () => {
    const context = { file: "-", protocols: (name: string) => protocols[name], protocolNames: [] };
    const examples = [...page.matchAll(/^```(ya?ml)\n([^]*?)^```$/gm)].map(([, language, text = ""]) => {
      const protocol = text.includes("options.lease") ? "work-queue" : "raft";
      return language === "yaml" ? text : `version: 1\nprotocol: ${protocol}\nduration: 20s\n${text}`;
    });
    expect(examples.length).toBeGreaterThanOrEqual(5);
    for (const text of examples) expect(() => parseScenario(text, context), text).not.toThrow();
  });

  it("links only to headings that it has", () => {
    const anchors = [...page.matchAll(/^#+ (.*)$/gm)].map(([, title = ""]) =>
      title
        .toLowerCase()
        .replace(/[^\w -]/g, "")
        .replaceAll(" ", "-"),
    );
    expect(
      [...page.matchAll(/\]\(#([^)]+)\)/g)]
        .map(([, anchor = ""]) => anchor)
        .filter((anchor) => !anchors.includes(anchor)),
    ).toEqual([]);
  });
});
