/**
 * Lets a worker parse each module once. Jest loads all modules anew for every test file, and a node has several hundred.
 * Only V8's bytecode is shared, so each test file still evaluates its own modules.
 */
import v8 from 'node:v8';
import vm from 'node:vm';

// V8's own cache never has a hit for these modules, and keeps the realm of every test file alive.
v8.setFlagsFromString('--no-compilation-cache');

const { SourceTextModule, compileFunction } = vm;

/** The source and the bytecode of each module, by path. */
const entries = new Map();

/** Bytecode fits only the flags under which it was made, and a test may change those. */
const bytecodeOf = (path, source) => {
  const entry = entries.get(path);
  return entry?.source === source && entry.tag === v8.cachedDataVersionTag() ? entry.bytecode : undefined;
};

const remember = (path, source, bytecode) => {
  // On Node 20, code that comes from bytecode has lost the means to call `import()`.
  if (!/\bimport\s*\(/.test(source)) entries.set(path, { source, bytecode, tag: v8.cachedDataVersionTag() });
};

/** Caches what Jest compiles in the context of one test file. Returns a function that ends this. */
export const cacheCodeOf = (context) => {
  vm.SourceTextModule = class extends SourceTextModule {
    constructor(source, options) {
      const isJests = options?.context === context;
      const cachedData = isJests ? bytecodeOf(options.identifier, source) : undefined;
      super(source, cachedData === undefined ? options : { ...options, cachedData });
      if (isJests && cachedData === undefined) remember(options.identifier, source, this.createCachedData());
    }
  };
  vm.compileFunction = (source, parameters, options) => {
    if (options?.parsingContext !== context) return compileFunction(source, parameters, options);
    const cachedData = bytecodeOf(options.filename, source);
    const produceCachedData = cachedData === undefined;
    const compiled = compileFunction(source, parameters, { ...options, cachedData, produceCachedData });
    if (produceCachedData) remember(options.filename, source, compiled.cachedData);
    return compiled;
  };
  return () => Object.assign(vm, { SourceTextModule, compileFunction });
};
