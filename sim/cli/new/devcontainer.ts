/** What `splitbrain new devcontainer` writes: the Linux that real programs need, for macOS and Windows. */

const settings = {
  name: "Splitbrain",
  image: "node:22",
  // The host's packages are built for another platform, so the container has its own.
  mounts: ["source=${devcontainerId}-node-modules,target=${containerWorkspaceFolder}/node_modules,type=volume"],
  runArgs: ["--publish", "127.0.0.1:4173:4173"],
  onCreateCommand: "apt-get update && apt-get install --yes --no-install-recommends postgresql redis-server skopeo",
  postCreateCommand: "npm install",
};

export const devcontainerFile = {
  name: ".devcontainer/devcontainer.json",
  text: `${JSON.stringify(settings, null, 2)}\n`,
};

export const devcontainerSteps = (path: string): string => `Wrote ${path}.

Add Splitbrain to your package.json, open the folder in the container with your
editor or \`devcontainer up\`, and run it there. To see a replay in the host's
browser, at http://localhost:4173:

  npx splitbrain view --listen 0.0.0.0 --port 4173`;
