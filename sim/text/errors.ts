/** The message of an error. Any other value that was thrown stands for itself. */
export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));
