/** Collects generated TypeScript interfaces, and prints what they have in common only once. */
import { groupBy } from "../data/group-by.ts";

interface Declared {
  readonly name: string;
  /** Interfaces of one family are alike, as the faults of two protocols are. */
  readonly family: string;
  readonly members: readonly string[];
  readonly parent: string | undefined;
}

/** The one type parameter, which stands for the names of nodes. */
export const NAMES = "<Names>";

const withParameter = (name: string, members: readonly string[]): string =>
  members.some((member) => member.includes(NAMES)) ? name + NAMES : name;

function interfaceText(name: string, members: readonly string[], ...parents: (string | false | undefined)[]): string {
  const inherited = parents.filter(Boolean).join(", ");
  return `export interface ${name}${inherited && ` extends ${inherited}`} {\n${members.join("\n")}\n}`;
}

export class Interfaces {
  readonly #byBody = new Map<string, Declared>();

  /** Declares an interface, and returns its name. An earlier interface with the same members is reused. */
  declare(prefix: string, family: string, members: readonly string[], parent?: string): string {
    const body = [parent, ...members].join("\n");
    if (!this.#byBody.has(body)) {
      this.#byBody.set(body, { name: withParameter(prefix + family, members), family, members, parent });
    }
    return this.#byBody.get(body)!.name;
  }

  /** The source text of all interfaces. Members that a whole family shares move to a base, such as `CommonFault`. */
  texts(): string[] {
    return [...groupBy([...this.#byBody.values()], ({ family }) => family)].flatMap(([family, declared]) => {
      const common = declared[0]!.members.filter(
        (member) => declared.length > 1 && declared.every((other) => other.members.includes(member)),
      );
      const base = common.length > 0 && withParameter(`Common${family}`, common);
      const texts = declared.map(({ name, members, parent }) =>
        interfaceText(
          name,
          members.filter((member) => !common.includes(member)),
          parent,
          base,
        ),
      );
      return base ? [interfaceText(base, common), ...texts] : texts;
    });
  }
}
