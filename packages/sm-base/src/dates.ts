/** Dates as text. They are here because most of Gaios may not use `Date`, which is also a clock. */

/* oxlint-disable no-restricted-globals -- nothing here reads the clock */

/** Returns ms since 1970. */
export const parseDate = (text: string): number => Date.parse(text);

export const formatDate = (atMs: number): string => new Date(atMs).toISOString();
