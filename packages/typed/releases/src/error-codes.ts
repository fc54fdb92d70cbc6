/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Handles, typed machines and recipes
  /**
   * The module of your machines cannot become a release, for example because it reads `process.env`.
   *
   * What to do: Correct the file and line that the message names (docs/typed/changing-machines.md).
   */
  INVALID_RELEASE: 'the module cannot become a release',
  /**
   * A built release was cut short or altered, or the file is not a release. None of its code was run.
   *
   * What to do: Run `gaios build` again, and copy the file unchanged. If the release came from the log or a checkpoint,
   * see docs/recovery.md.
   */
  RELEASE_DAMAGED: 'the release is damaged',
} as const;
