/**
 * Makes, parses and formats dates. These helpers exist because most of Gaios may not use `Date`, which can also read the
 * clock.
 */

/* oxlint-disable no-restricted-globals -- nothing here reads the clock */

/** Parses a date, and returns it in ms since 1970. */
export const parseDate = (text: string): number => Date.parse(text);

export const formatDate = (atMs: number): string => new Date(atMs).toISOString();

export const dateAt = (atMs: number): Date => new Date(atMs);

/** Whether a `Date` of any realm has nothing but its time: no properties, and no subclass other than that of fake timers. */
export const isPlainDate = (date: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(date);
  const isOfSubclass = Object.getPrototypeOf(Object.getPrototypeOf(prototype)) !== null;
  return (prototype === Date.prototype || !isOfSubclass) && Object.keys(date).length === 0;
};
