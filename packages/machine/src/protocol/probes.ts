/**
 * The names that other code reads from any object that it is given, to learn what the object is. A handle answers every
 * other name with a function. If it answered these, a framework would call a member that the machine does not have.
 */

const PROBES: ReadonlySet<string> = new Set([
  // `await`, `JSON.stringify`, and the interop of CommonJS
  'then',
  'toJSON',
  '__esModule',
  // The lifecycle hooks of NestJS and Angular
  'onModuleInit',
  'onApplicationBootstrap',
  'onModuleDestroy',
  'beforeApplicationShutdown',
  'onApplicationShutdown',
  'ngOnDestroy',
  // `decorate` of Fastify
  'getter',
  'setter',
  // Jest and Vitest, when they compare or print a value, and React
  '$$typeof',
  'asymmetricMatch',
  '_isMockFunction',
  'hasAttribute',
]);

/** Immutable.js and RxJS begin their marks with `@@`, and Vue begins its marks with `__v_`. */
export const isProbe = (name: string): boolean =>
  PROBES.has(name) || name.startsWith('@@') || name.startsWith('__v_');
