/**
 * Parses and formats dates. These helpers exist because most of Gaios may not use `Date`, which can also read the
 * clock.
 */

/* oxlint-disable no-restricted-globals -- nothing here reads the clock */

/** Parses a date, and returns it in ms since 1970. */
export const parseDate = (text: string): number => Date.parse(text);

export const formatDate = (atMs: number): string => new Date(atMs).toISOString();
