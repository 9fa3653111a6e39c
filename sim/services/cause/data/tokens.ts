/** The words and numbers by which statements, requests and an assertion's message are matched. */
export const tokensIn = (texts: readonly string[]): string[] =>
  texts.join(" ").match(/[\p{L}\d]+(?:[-_.@][\p{L}\d]+)*/gu) ?? [];

/** Such as `order-7`. A small number may be a count that only happens to equal an id. */
export const isIdentifier = (token: string): boolean => /\d/.test(token) && !/^\d{1,3}$/.test(token);
