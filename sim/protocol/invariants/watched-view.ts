/** A view that reports which fields of which nodes an invariant reads. */
import type { NodeId } from "../../protocol.ts";
import type { View } from "./invariant.ts";

export interface FieldRead {
  readonly node: NodeId;
  readonly field: string;
  /** False for a state that the node no longer has: its previous one, or one that the invariant kept. */
  readonly isCurrent: boolean;
  /** It only asked whether the field exists, with `in`. */
  readonly isTest: boolean;
}

type OnFieldRead = (read: FieldRead) => void;

interface Watching {
  readonly source: View<any>;
  readonly onRead: OnFieldRead;
}

const WATCHING = Symbol("watching");

export const watchingOf = (view: View<unknown>): Watching | undefined => Reflect.get(view, WATCHING);

/** Reports the names that are read or tested with `in`, except those that every object has. */
export function watchedRecord<Fields extends object>(
  record: Fields,
  onRead: (field: string, isTest: boolean) => void,
): Fields {
  const note = (field: string | symbol, isTest: boolean): void => {
    if (typeof field === "string" && field !== "toJSON" && !(field in Object.prototype)) onRead(field, isTest);
  };
  return new Proxy(record, {
    get(target, field) {
      note(field, false);
      return Reflect.get(target, field);
    },
    has(target, field) {
      note(field, true);
      return Reflect.has(target, field);
    },
  });
}

/** Each state has one proxy, so `===` works as it does on `source`. */
export function watchedView(source: View<any>, onRead: OnFieldRead): View<any> {
  const proxies = new WeakMap<object, object>();
  const watched = (node: NodeId, state: object | undefined): object | undefined => {
    if (state === undefined) return undefined;
    const note = (field: string, isTest: boolean): void =>
      onRead({ node, field, isCurrent: state === source.shown(node), isTest });
    if (!proxies.has(state)) proxies.set(state, watchedRecord(state, note));
    return proxies.get(state);
  };
  return {
    ...source,
    [WATCHING as symbol]: { source, onRead },
    shown: (node) => watched(node, source.shown(node)),
    before: (node) => watched(node, source.before(node)),
  };
}
