/** Jest's environment for Node, without the costs and quirks that only code under test would meet. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { cacheCodeOf } from './jest-code-cache.js';
import { measureCpuTime } from './jest-cpu-time.js';

/** The storages that the present test file has enabled. Jest itself makes one for each file, and never disables it. */
const storages = new Set();
const run = Reflect.get(AsyncLocalStorage.prototype, 'run');
AsyncLocalStorage.prototype.run = function (...args) {
  storages.add(this);
  return run.apply(this, args);
};

/**
 * A process loads SQLite's addon once, and the addon makes its errors and rows in the realm of the test file that has
 * initialized it. This lets the next file initialize it again, so that no result depends on the order of the files.
 */
const resetSqlite = () => {
  for (const [path, { exports }] of Object.entries(createRequire(import.meta.url).cache))
    if (/better-sqlite3.*\.node$/.test(path)) exports.isInitialized = false;
};

export default class Environment extends TestEnvironment {
  #endCaching;
  #endMeasuring;

  /**
   * Jest's global object is a proxy behind interceptors, so each use of `Math` or `Map` takes a hundred times as long as
   * in plain Node. This makes it an ordinary object.
   */
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    this.#endMeasuring = measureCpuTime(context.testPath);
    // Cached bytecode has no counters for coverage.
    if (!config.globalConfig.collectCoverage) this.#endCaching = cacheCodeOf(this.getVmContext());
  }

  /** Node 20 visits every enabled storage for every promise, so a worker would get slower with each file. */
  async teardown() {
    await super.teardown();
    this.#endCaching?.();
    for (const storage of storages) storage.disable();
    storages.clear();
    resetSqlite();
    this.#endMeasuring();
  }
}
