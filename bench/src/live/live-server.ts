/** A module for `gaios serve`. */

export const machines = new URL('live-machines.js', import.meta.url);
