/** Reads the outer variables of a function, which only the inspector of Node.js can see. It opens no port. */

const newSession = () => new (process.getBuiltinModule("inspector").Session)();
type Session = ReturnType<typeof newSession>;

const EXCHANGE = "splitbrain.scopes";

/** The function's scopes, from the innermost outwards. Empty in a browser, and wherever the inspector is unavailable. */
export function scopesOf(code: object): Record<string, unknown>[] {
  const exchange = { code, scopes: [] };
  let session: Session | undefined;
  // The inspector refers to values by ids, and gets the first one by evaluating an expression.
  Reflect.set(globalThis, EXCHANGE, exchange);
  try {
    session = newSession();
    session.connect();
    const { objectId } = ask(session, "Runtime.evaluate", { expression: `globalThis["${EXCHANGE}"].code` }).result;
    const { internalProperties } = ask(session, "Runtime.getProperties", { objectId, ownProperties: true });
    ask(session, "Runtime.callFunctionOn", {
      objectId: internalProperties.find(({ name }: { name: string }) => name === "[[Scopes]]").value.objectId,
      functionDeclaration: `function () { globalThis["${EXCHANGE}"].scopes = Array.from(this, ({ object }) => object); }`,
    });
  } catch {
    // The caller treats the function's helpers as unknown.
  } finally {
    session?.disconnect();
    Reflect.deleteProperty(globalThis, EXCHANGE);
  }
  return exchange.scopes;
}

/** A session on its own thread answers at once. */
function ask(session: Session, method: string, parameters: object): any {
  let answer: unknown;
  session.post(method, parameters, (_error, result) => (answer = result));
  return answer;
}
