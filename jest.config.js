import inspector from 'node:inspector';
import { availableParallelism } from 'node:os';

const tier = process.env.TEST_TIER ?? 'all';

/** `npm test` runs the quick tests and `test:long` and `test:full` the others. Jest by itself finds both. */
const testMatch = {
  all: ['<rootDir>/**/*.test.ts'],
  quick: ['<rootDir>/**/*.test.ts', '!**/*.long.test.ts'],
  long: ['<rootDir>/**/*.long.test.ts'],
  full: ['<rootDir>/**/*.long.test.ts'],
}[tier];

export default {
  // One project, because each would compile the sources that it imports anew. What concerns the workspace as a whole is
  // tested in test/.
  roots: ['packages', 'examples', 'proto', 'bench', 'verify', 'test'],
  testMatch,
  testEnvironment: '<rootDir>/scripts/jest-environment.js',
  setupFiles: ['<rootDir>/scripts/jest-realm.js'],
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
        // Only a debugger needs them in the code, which they make three times as long.
        sourceMaps: inspector.url() === undefined ? true : 'inline',
      },
    ],
  },
  // Jest would leave one core of two idle. Many long tests wait for real timers, so it takes three of them to keep both busy.
  maxWorkers: Math.max(tier === 'quick' ? 2 : 3, Math.floor(availableParallelism() / 2)),
  // On Node 20, a worker keeps the modules of every test file that it has run, some 10 MB each, and would run out of
  // memory near the end. So it is replaced when it has grown this much. Nodes that run in a worker share its heap, and at
  // a fifth of the limit they add a warning to their status.
  workerIdleMemoryLimit: '400MB',
  // A bound for what hangs, not a promise: shared machines pause for seconds.
  testTimeout: tier === 'quick' ? 30_000 : 120_000,
  coverageProvider: 'v8',
  reporters: ['default', '<rootDir>/scripts/jest-summary.js'],
};
