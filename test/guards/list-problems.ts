/** Compares the list from which a long test works with what the sources declare. */

interface Lists {
  /** The file that has the list. */
  readonly list: string;
  readonly listed: readonly string[];
  readonly declared: readonly string[];
  /** What to do about a name that the list lacks. */
  readonly advice: string;
}

/** A sentence for each difference, which says what to do. */
export const listProblems = ({ list, listed, declared, advice }: Lists): string[] => [
  ...declared.filter((name) => !listed.includes(name)).map((name) => `${list} lacks ${name}. ${advice}`),
  ...listed
    .filter((name, at) => !declared.includes(name) || listed.indexOf(name) !== at)
    .map((name) => `${list} has ${name} twice, or the sources no longer declare it. Remove it there.`),
];
