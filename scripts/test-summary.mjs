/** The last lines of `npm test`. */

/** What test/support/needs.ts appends to the title of a test that it skips. */
const NEEDS = / \[needs (.+)\]$/;

/** What the conformance suite appends to a check of a feature that the class lacks. No machine could run such a check. */
const DOES_NOT_APPLY = / \[does not apply: .+\]$/;

/** On a busy machine most files are slow, and the slowest say enough. */
const SLOW_FILES_SHOWN = 10;

/** A slow file fails nothing, since its time depends on the machine. */
const slowLines = (slowFiles) =>
  slowFiles.length === 0
    ? []
    : [
        `Files that took more than five seconds: ${slowFiles.length}. If the machine was idle, make them quicker, or name them *.long.test.ts.`,
        ...slowFiles
          .toSorted((a, b) => b.ms - a.ms)
          .slice(0, SLOW_FILES_SHOWN)
          .map(({ path, ms }) => `  ${(ms / 1000).toFixed(1)} s  ${path}`),
      ];

/**
 * `skipped` holds the titles of the skipped tests. They are listed by what they need; those that a filter left out are
 * only counted. Returns the lines, and the number of failures that the last one states.
 */
export const closingLines = ({ passed, failed, skipped: titles, slowFiles = [] }, { skipsFail }) => {
  const skipped = titles.filter((title) => !DOES_NOT_APPLY.test(title));
  const titlesByNeed = new Map();
  for (const title of skipped) {
    const need = NEEDS.exec(title)?.[1];
    if (need !== undefined) titlesByNeed.set(need, [...(titlesByNeed.get(need) ?? []), title]);
  }
  const lines = [...titlesByNeed].flatMap(([need, ofNeed]) => [
    `Skipped without ${need}`,
    ...ofNeed.map((title) => `  ${title.replace(NEEDS, '')}`),
  ]);
  if (skipped.length > 0)
    lines.push(`${skipped.length} skipped${skipsFail ? ', which fails with CI=true' : ''}`);
  const failures = failed + (skipsFail ? skipped.length : 0);
  return {
    lines: [...slowLines(slowFiles), ...lines, `${passed} passed, ${failures} failed`],
    failed: failures,
  };
};
