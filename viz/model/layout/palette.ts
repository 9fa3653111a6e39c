/** Which colour stands for what, by the names of the tokens in style/tokens.css. */
import { controlTypes } from "../../../sim/wire/segments.ts";
import type { Run } from "../run.ts";

const TERM_HUES = 8;
const FAMILY_HUES = 7;
/** The families that are left when the hues run out share one entry of the legend. */
const OTHER = { family: "other", color: "--message-other", hasReply: false };

/** A family of messages: a call and its reply have one hue, and the reply is drawn hollow. */
export interface MessageStyle {
  readonly family: string;
  /** The token's name. */
  readonly color: string;
  readonly isReply: boolean;
}

const REPLY = /(?:Reply|Response|Resp|Result|Ack|Acknowledgement|Ok)$/;

/** Term 0, before the first election, has no hue of its own. */
export function termToken(term: number): string {
  return term <= 0 ? "--ink-3" : `--term-${term % TERM_HUES}`;
}

/** The class that gives an element the token of a term. */
export function termClass(term: number): string {
  return term <= 0 ? "term-none" : `term-${term % TERM_HUES}`;
}

/** The name of a message type without what makes it a reply. All instances of a part share their families. */
export function familyOf(type: string): string {
  return (type.replace(REPLY, "") || type).replace(/-\d+\//, "/");
}

const isReply = (type: string): boolean => REPLY.test(type.slice(1));

/** Styles of all message types of a run between nodes; what goes to and from clients is one family. */
export class Palette {
  readonly families: readonly { readonly family: string; readonly color: string; readonly hasReply: boolean }[];
  readonly #styles = new Map<string, MessageStyle>();
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
    const types = run.typesBetweenNodes();
    // The segments that open and close a service's connections are one family.
    const nameOf = (type: string): string =>
      types.includes("SYN-ACK") && controlTypes.includes(type) ? "TCP" : familyOf(type);
    const byCount = [
      ...new Set(
        [...run.story.messageTypes.map(({ name }) => name).filter((name) => types.includes(name)), ...types].map(
          nameOf,
        ),
      ),
    ];
    const families = byCount.slice(0, byCount.length > FAMILY_HUES ? FAMILY_HUES - 1 : FAMILY_HUES).sort();
    // The commonest goes first, where the quietest colour is; the rest by name, so that they keep theirs in every run.
    const [commonest] = byCount;
    families.sort((a, b) => Number(b === commonest) - Number(a === commonest));
    const named = families.map((family, at) => ({
      family,
      color: `--message-${at}`,
      hasReply: types.some((type) => isReply(type) && nameOf(type) === family),
    }));
    this.families = byCount.length > families.length ? [...named, OTHER] : named;
    for (const type of types) {
      const { family, color } = named.find((each) => each.family === nameOf(type)) ?? OTHER;
      this.#styles.set(type, { family, color, isReply: isReply(type) });
    }
  }

  styleOf(type: string, from: number, to: number): MessageStyle {
    if (this.#run.isClient(from)) return { family: "client", color: "--message-client", isReply: false };
    if (this.#run.isClient(to)) return { family: "client", color: "--message-client", isReply: true };
    return this.#styles.get(type) ?? { family: type, color: "--message-client", isReply: false };
  }
}
