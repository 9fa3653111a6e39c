/** What `splitbrain new devcontainer` writes: the Linux that real programs need, for macOS and Windows. */
import { installation } from "./ci/installation.node.ts";
import { needsOf } from "./ci/needs.node.ts";

/** So that the bundled examples run. The image has a C compiler. */
const SERVERS = ["postgresql", "redis-server"];
/** Lets the container use the host's Docker, which pulls, builds and exports images. */
const DOCKER = { "ghcr.io/devcontainers/features/docker-outside-of-docker:1": {} };

function settingsFor(root: string): object {
  const { debianPackages, python, hasImages } = needsOf(root);
  const hasPip = python !== undefined && python.packages !== "";
  const packages = new Set([...SERVERS, "skopeo", ...debianPackages, ...(hasPip ? ["python3-pip"] : [])]);
  const pip = hasPip ? [`python3 -m pip install --break-system-packages ${python.packages}`] : [];
  return {
    name: "Splitbrain",
    image: "node:22-bookworm",
    ...(hasImages && { features: DOCKER }),
    // The host's packages are built for another platform, so the container has its own.
    mounts: ["source=${devcontainerId}-node-modules,target=${containerWorkspaceFolder}/node_modules,type=volume"],
    runArgs: ["--publish", "127.0.0.1:4173:4173"],
    onCreateCommand: `apt-get update && apt-get install --yes --no-install-recommends ${[...packages].join(" ")}`,
    postCreateCommand: [installation(root).command, ...pip].join(" && "),
  };
}

export const devcontainerFile = (root: string): { name: string; text: string } => ({
  name: ".devcontainer/devcontainer.json",
  text: `${JSON.stringify(settingsFor(root), null, 2)}\n`,
});

export function devcontainerSteps(path: string, root: string): string[] {
  const docker = "The container can use the host's Docker, for the images of your scenarios.";
  return [
    [`Wrote ${path}.`, ...(needsOf(root).hasImages ? [docker] : []), ...installation(root).notes].join(" "),
    "Open the folder in the container with your editor or `devcontainer up`, and run Splitbrain there. To see a " +
      "replay in the host's browser, at http://localhost:4173:",
    "  npx splitbrain view --listen 0.0.0.0 --port 4173",
  ];
}
