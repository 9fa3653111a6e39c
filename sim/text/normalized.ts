/** `visibility_timeout`, `VisibilityTimeout` and `visibility-timeout` are the same name. */
export const normalized = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
