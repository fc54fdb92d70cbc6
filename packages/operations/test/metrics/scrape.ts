/** Reads a page of metrics. */

/** `series` is written as on the page: `gaios_peer_up{peer="2"}`. Undefined: the page does not have it. */
export const sampleOf = (page: string, series: string): number | undefined => {
  const line = page.split('\n').find((each) => each.startsWith(`${series} `));
  return line === undefined ? undefined : Number(line.slice(series.length + 1));
};
