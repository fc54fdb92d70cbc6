/** Dates as text. They are here because the rest of the runtime may not use `Date`, which is also a clock. */

/** Returns ms since 1970. */
export const parseDate = (text: string): number => Date.parse(text);

export const formatDate = (atMs: number): string => new Date(atMs).toISOString();
