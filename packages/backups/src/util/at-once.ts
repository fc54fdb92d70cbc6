/**
 * Calls `act` for each item, with at most `countMax` calls under way. After a failure it begins no more. It rejects with
 * the first error once the other calls have ended.
 */
export const eachAtOnce = async <T>(
  items: readonly T[],
  countMax: number,
  act: (item: T) => Promise<void>,
): Promise<void> => {
  const errors: unknown[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < items.length && errors.length === 0)
      await act(items[next++] as T).catch((error: unknown) => errors.push(error));
  };
  await Promise.all(Array.from({ length: countMax }, work));
  if (errors.length > 0) throw errors[0];
};
