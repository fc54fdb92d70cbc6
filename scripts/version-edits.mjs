/** Where the version of Gaios is written. set-version.mjs applies these edits, and test/architecture/version.test.ts checks them. */

/**
 * Each edit has a pattern for the paths of its files, the text to find, and its replacement. `released` is the present
 * version, `commit` is its commit, and `next` is the version that begins.
 */
export const versionEdits = ({ released, commit, next }) => {
  const old = released.replaceAll('.', '\\.');
  const after = (prefix) => new RegExp(`(?<=${prefix})${old}(?!\\d)`, 'gm');
  return [
    { paths: /(^|\/)package\.json$/, find: after('^  "version": "'), replace: next },
    { paths: /^packages\/sm-base\/src\/internal\.ts$/, find: after("version: string = '"), replace: next },
    { paths: /^deploy\/helm\/gaios\/Chart\.yaml$/, find: after('^(?:version|appVersion): '), replace: next },
    { paths: /^(README\.md|docs\/.*\.md|deploy\/Dockerfile)$/, find: after('\\bgaios[:-]'), replace: next },
    { paths: /^CHANGELOG\.md$/, find: /^(?=## )/m, replace: `## ${next}\n\n` },
    {
      paths: /^packages\/cli-base\/src\/admin\/versions\.ts$/,
      find: /(?<=LAST_RELEASE = ')[^']+/,
      replace: released,
    },
    {
      paths: /^bench\/src\/harness\/release\.ts$/,
      find: /Gaios \S+ \*\/\nexport const LAST_RELEASE = '\w+'/,
      replace: `Gaios ${released}. */\nexport const LAST_RELEASE = '${commit}'`,
    },
    {
      paths: /^test\/compatibility\/release\.ts$/,
      find: /(?<=const COMMITS = \{[^}]*)\}/,
      replace: `  '${released}': '${commit}',\n}`,
    },
  ];
};

export const applyEdits = (edits, path, text) =>
  edits
    .filter(({ paths }) => paths.test(path))
    .reduce((edited, { find, replace }) => edited.replace(find, replace), text);
