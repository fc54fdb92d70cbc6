/** A module for `gaios serve`. */

export const machines = new URL('counter.js', import.meta.url);
