import { Loader } from "../../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../../sim/services/host/protocol.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { InputError } from "../../../sim/scenario/reading/diagnostics.ts";
import type { Annotation } from "../../../sim/trace/event.ts";

/** The scenarios of one folder, which share its bundles. */
export function project(folder: string) {
  const protocol = servicesProtocol(new Loader(folder));
  const parse = (scenario: object) =>
    parseScenario(JSON.stringify({ version: 2, duration: "6s", ...scenario }), {
      file: "s.yaml",
      protocols: () => protocol,
      protocolNames: [],
    });

  /** `lines` are what the programs printed, and `verdicts` are by expectation. */
  function simulate(scenario: object) {
    const lines: string[] = [];
    const annotation = (one: Annotation): void => void (one.type === "log" && lines.push(one.text));
    const { result } = run(parse(scenario), { sinks: [{ event() {}, annotation }] });
    const verdicts = Object.fromEntries(result.expectations.map(({ name, verdict }) => [name, verdict]));
    return { ...result, lines, verdicts };
  }

  function mistakes(scenario: object): string[] {
    try {
      return (parse(scenario), []);
    } catch (error) {
      if (error instanceof InputError) return error.diagnostics.map(({ message }) => message);
      throw error;
    }
  }

  return { protocol, parse, simulate, mistakes };
}
