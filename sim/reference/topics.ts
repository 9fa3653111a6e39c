/** Ordinary words that name no entry of the reference, each with where to start. */
import { normalized } from "../text/normalized.ts";

export interface Topic {
  readonly words: readonly string[];
  readonly summary: string;
  /** Relative to the package. */
  readonly page: string;
}

export const topics: readonly Topic[] = [
  {
    words: ["docker compose", "docker", "container", "microservices", "integration test"],
    summary:
      "A scenario's `services` are like those of a Compose file, and `compose` runs yours without an engine. " +
      "`splitbrain new services --from compose.yaml --images` writes that scenario.",
    page: "scenarios/manual/programs/compose.md",
  },
  {
    words: [
      "architecture",
      "defineArchitecture",
      "follows",
      ...["inputs", "failures", "crashes", "open", "repeated"].map((name) => `handlers.${name}`),
      ...["retries", "timeouts", "refused"].map((name) => `calls.${name}`),
    ],
    summary:
      "`defineArchitecture` joins databases, topics, queues and caches with your handlers. " +
      "`splitbrain describe ./MODULE.ts --long` lists the options and metrics of one.",
    page: "scenarios/manual/experiments/architectures.md",
  },
  {
    words: ["race condition", "race", "lost update", "concurrency bug", "flaky test"],
    summary:
      "`splitbrain hunt` tries many timings of concurrent requests, and shrinks the first that fails. " +
      "`splitbrain new example lost-update` creates a service with such a bug.",
    page: "scenarios/manual/programs/own-service.md",
  },
  {
    words: ["Jepsen", "Knossos", "Elle", "Porcupine", "history checker"],
    summary: "`splitbrain check` reads a history that Jepsen or another tool recorded, and checks its consistency.",
    page: "scenarios/manual/checks/histories.md",
  },
  {
    words: ["model checking", "model checker", "TLA+", "exhaustive search"],
    summary: "`splitbrain explore` checks every order of messages, timers and faults in a small cluster.",
    page: "scenarios/manual/protocols/explore.md",
  },
  {
    words: ["fuzzing", "fault injection", "chaos testing", "simulation testing"],
    summary: "`splitbrain hunt` runs many seeds with random faults, and shrinks the first failure.",
    page: "scenarios/manual/start/hunts.md",
  },
  {
    words: ["property test", "property-based testing", "fast-check", "vitest"],
    summary: "`splitbrain new protocol` creates a protocol with a property test for vitest and fast-check.",
    page: "scenarios/manual/reference/library.md",
  },
  {
    words: ["CI", "continuous integration", "GitHub Actions"],
    summary: "`splitbrain new ci` creates a GitHub Actions workflow for a nightly hunt.",
    page: "scenarios/manual/start/ci.md",
  },
];

export const findTopic = (name: string): Topic | undefined =>
  topics.find(({ words }) => words.some((word) => normalized(word) === normalized(name)));
