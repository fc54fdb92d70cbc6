import { existsSync, readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';

const roots = ['packages', 'examples'].flatMap((parent) =>
  readdirSync(new URL(parent, import.meta.url)).map((name) => `${parent}/${name}`),
);

/** `npm test` runs the quick tests and `npm run test:long` the others. Jest by itself finds both. */
const testMatch = {
  all: ['<rootDir>/**/*.test.ts'],
  quick: ['<rootDir>/**/*.test.ts', '!**/*.long.test.ts'],
  long: ['<rootDir>/**/*.long.test.ts'],
}[process.env.GAIOS_TESTS ?? 'all'];

const project = (directory) => ({
  displayName: directory,
  rootDir: directory,
  testMatch,
  testEnvironment: 'node',
  setupFiles: [new URL('scripts/jest-realm.js', import.meta.url).pathname],
  // Workspace packages resolve to their TypeScript sources: no build before the tests.
  testEnvironmentOptions: { customExportConditions: ['@gaios/source', 'node', 'node-addons'] },
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '\\.ts$': [
      '@swc/jest',
      {
        swcrc: false,
        jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
        module: { type: 'es6' },
        sourceMaps: 'inline',
      },
    ],
  },
});

export default {
  // What concerns the workspace as a whole is tested in test/.
  projects: [...roots, 'proto', 'bench', 'verify', 'test']
    .filter(
      (directory) =>
        directory === 'test' || existsSync(new URL(`${directory}/package.json`, import.meta.url)),
    )
    .map(project),
  // Jest would leave one core of two idle; tests that run real processes leave enough of both.
  maxWorkers: Math.max(2, Math.floor(availableParallelism() / 2)),
  // A worker keeps the modules of every test file that it has run, some 10 MB each, and would run out of memory near the
  // end. So it is replaced when it has grown this much.
  workerIdleMemoryLimit: '400MB',
  // A bound for what hangs, not a promise: shared machines pause for seconds.
  testTimeout: 30_000,
  coverageProvider: 'v8',
  reporters: ['default', '<rootDir>/scripts/jest-summary.js'],
};
