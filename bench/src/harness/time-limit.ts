/** Ends a run that takes too long or fails, so that what it has measured until then can still be reported. */

/** Resolves with why the work is incomplete; undefined if it is complete. Work that is late goes on until the exit. */
export const withinLimit = async (
  work: Promise<void>,
  limitMs: number | undefined,
): Promise<string | undefined> => {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((resolve) => {
    if (limitMs === undefined) return;
    timer = setTimeout(resolve, limitMs, 'its time is up; name suites or rows to measure without a limit');
  });
  const ended = work.then(
    () => undefined,
    (error: unknown) => (error as Error).stack ?? String(error),
  );
  const problem = await Promise.race([ended, late]);
  clearTimeout(timer);
  return problem;
};
