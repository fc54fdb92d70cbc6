/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Options and arguments
  /**
   * A value contains something that Gaios cannot store, such as a function or an instance of a class.
   *
   * What to do: Replace the part that `facts.path` names with plain data (docs/typed/machines.md, "Values").
   */
  NOT_ENCODABLE: 'the value cannot be encoded',
  /**
   * Gaios cannot decode the bytes. They are damaged, or something other than Gaios wrote them.
   *
   * What to do: Check where the bytes come from. If they are a snapshot, check that the `smId` did not belong to another
   * kind of state machine before.
   */
  NOT_DECODABLE: 'the bytes cannot be decoded',
} as const;
