/** In pieces, because Vite would take the whole comment in our built code for that file's own source map. */
export const sourceMapComment = (url: string): string => `\n${["//#", "sourceMappingURL="].join(" ")}${url}`;
