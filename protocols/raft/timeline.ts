/** The events that a report's timeline shows besides elections. */
import type { TimelineEntry } from "../../sim/protocol.ts";

export const timeline: { readonly [event: string]: TimelineEntry } = {
  "configuration.committed": {
    text(fields, { source }) {
      const [voters, oldVoters, learners] = [fields.voters, fields.oldVoters, fields.learners].map((nodes) =>
        (nodes ?? []).join(", "),
      );
      if (oldVoters !== "") return `${source} commits a joint configuration: from ${oldVoters} to ${voters}`;
      return `${source} commits a configuration: voters ${voters}${learners === "" ? "" : `; learners ${learners}`}`;
    },
  },
  "snapshot.installed": { text: (_, { source }) => `${source} installs a snapshot from its leader` },
};
