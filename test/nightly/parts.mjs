/** The parts of the nightly and of the release check. */

/** A file belongs to the first part that matches its path below `test`. */
export const PATHS = {
  arm64: /^guests\/programs\/arm64/,
  servers: /^guests\/servers\//,
  programs: /^(guests|libraries)\//,
  outside: /^(outside|real)\//,
  viewer: /^viz\//,
  manual: /^readme\//,
  releases: /^releases\//,
  commands: /^(cli|nightly)\//,
  hunts: /^(campaign|explore)\//,
  protocols: /^protocols\//,
  checkers: /^check\//,
  simulator: /./,
};

export const TEST_PARTS = Object.keys(PATHS);

/** Parts start in this order, so that the last ones to run beside each other are short. */
const LONGEST = ["servers", "programs", "releases", "references", "commands", "hunts", "viewer", "manual", "protocols"];
export const PARTS = [...new Set([...LONGEST, ...TEST_PARTS, "digests", "growth"])];

/** These ignore the day's seed, so they run once before a release, and not every night. */
export const RELEASE_PARTS = ["releases", "references", "arm64", "growth"];
export const NIGHTLY_PARTS = PARTS.filter((part) => !RELEASE_PARTS.includes(part));
