/** A module for `gaios serve`. */

export const machines = new URL('drizzle-bank.js', import.meta.url);
