/**
 * Makes the `tools` of the root's package.json its development dependencies, for pnpm only. To install Gaios from a git
 * URL, npm fetches all `devDependencies`, whatever .npmrc says. pnpm would then fetch them a second time.
 */
const readPackage = (manifest) =>
  manifest.name === 'gaios'
    ? { ...manifest, devDependencies: { ...manifest.devDependencies, ...manifest.tools } }
    : manifest;

module.exports = { hooks: { readPackage } };
