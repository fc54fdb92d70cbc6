/** Dates travel as milliseconds since 1970, as the recipes store them. */

/** A day in 1973. A lower number is seconds or a duration by mistake, and its key would vanish at once. */
export const DATE_MIN_MS = 1e11;

/** An early `Date` is no such mistake. Whatever is invalid stays invalid, for the machine's schema to refuse. */
export const millisecondsOf = (date: Date | number | undefined): number | undefined => {
  if (typeof date === 'number') return Math.floor(date);
  return typeof date?.getTime === 'function' ? Math.max(date.getTime(), DATE_MIN_MS) : (date as undefined);
};
