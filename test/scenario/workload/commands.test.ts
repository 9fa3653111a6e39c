// @module-tag core
import { describe, expect, it } from "vitest";
import { ms, seconds } from "../../../sim/kernel/time.ts";
import { defineProtocol } from "../../../sim/protocol.ts";
import { checkParts } from "../../../sim/scenario/protocol/protocol-parts.ts";
import { kv, mistakes, scenarioOf } from "../support.ts";

const ruled = defineProtocol<{ heard: number }, never, never, any>({
  ...kv,
  name: "ruled",
  commands: {
    transfer: { type: "node" },
    reconfigure: { add: { type: "selector" }, remove: { type: "selector" } },
    wait: { type: "duration", max: seconds(1) },
  },
  onCommand: { transfer() {}, reconfigure() {}, wait() {} },
});
const more = { protocols: () => ruled, protocolNames: ["ruled"] };

describe("a protocol's commands stand among the faults", () => {
  it("with their times, what they take, and whom to ask", () => {
    const { faults } = scenarioOf(
      "faults:\n  - { at: 1s, transfer: follower }\n  - { when: election.won, nth: 2, for: 1s, reconfigure: { add: [n1, n2] }, to: n3 }\n  - { every: 2s, wait: 20ms }\n",
      more,
      "ruled",
    ).world;
    expect(faults.map(({ kind, isCommand, params }) => [kind, isCommand, params])).toEqual([
      ["transfer", true, { value: { type: "follower" } }],
      [
        "reconfigure",
        true,
        {
          value: {
            add: {
              type: "list",
              of: [
                { type: "node", node: "n1" },
                { type: "node", node: "n2" },
              ],
            },
          },
          to: { type: "node", node: "n3" },
        },
      ],
      ["wait", true, { value: ms(20) }],
    ]);
  });

  it.each([
    ["{ at: 1s, transfer: all }", "3:30 expected one node, found `all`"],
    ["{ at: 1s, transfer: n9 }", "3:30 there is no node `n9`"],
    ["{ at: 1s, transfer: c1 }", "3:30 the fault `transfer` cannot target a client"],
    ["{ at: 1s, transfer: n1, to: c1 }", "3:38 a command must be sent to a node, but `c1` is a client"],
    ["{ at: 1s, wait: 2s }", "3:26 `2s` is too long: the maximum is 1s"],
    ["{ at: 1s, reconfigure: { ad: n1 } }", "3:35 unknown key `ad`, did you mean `add`?"],
    ["{ transfer: n1 }", "3:10 one of the keys `at`, `every` or `when` is missing"],
    ["{ at: 1s, tranfser: n1 }", "3:20 unknown fault `tranfser`, did you mean `transfer`?"],
    ["{ random: { kinds: [crash, transfr] } }", "3:37 expected partition"],
  ])("%s is a mistake", (item, expected) => {
    const [found] = mistakes(`faults: [${item}]`, more, "ruled");
    expect(found?.slice(0, expected.length)).toBe(expected);
  });

  it("are drawn only where `kinds` names them", () => {
    const drawn = (random: string): Set<string> =>
      new Set(
        [1, 2, 3, 4].flatMap((seed) =>
          scenarioOf(`duration: 30s\nfaults: [{ random: ${random} }]`, { ...more, seed }, "ruled").world.faults.map(
            ({ kind }) => kind,
          ),
        ),
      );
    expect([...drawn("{}")].filter((kind) => ["transfer", "reconfigure", "wait"].includes(kind))).toEqual([]);
    expect([...drawn("{ kinds: [transfer, reconfigure, wait], gambits: false }")].sort()).toEqual([
      "reconfigure",
      "transfer",
      "wait",
    ]);
  });

  it("need a handler, and a name of their own", () => {
    const wrong = {
      ...ruled,
      commands: { ...ruled.commands, crash: { type: "node" } },
      onCommand: { transfer() {}, reconfigur() {}, wait() {}, crash() {} },
    };
    expect(checkParts(wrong).mistakes.map(({ message }) => message)).toEqual([
      "the command name `crash` is reserved: it is already a key in a scenario's `faults`",
      "the command `reconfigure` has no handler, did you mean `reconfigur`?",
      "`onCommand.reconfigur` handles a command that is not declared, did you mean `reconfigure`?",
    ]);
  });
});
