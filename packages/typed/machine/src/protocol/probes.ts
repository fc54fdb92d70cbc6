/**
 * The names that other code reads from any object that it is given, to learn what the object is. A handle answers every
 * other name with a function. If it answered these, a framework would call a member that the machine does not have. So it
 * answers one of these only if it knows that the machine has it.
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

/** A field that is set to a command or view, as it is written, or as a compiler passes it to a helper. */
const MEMBER = /(?<![\w$])([\w$]+)["']?\s*[=,]\s*this\.(?:command|view)\(/g;

/** Each class is searched once, since `await` probes every handle that an async function returns. */
const declared = new WeakMap<object, ReadonlySet<string | undefined>>();

/** Whether the source of a class or its base classes shows this member. Only instances have members, and a caller has none. */
export const declares = (machine: unknown, name: string): boolean => {
  if (typeof machine !== 'function') return false;
  let names = declared.get(machine);
  if (names === undefined) {
    const matches = Function.prototype.toString.call(machine).matchAll(MEMBER);
    declared.set(machine, (names = new Set(Array.from(matches, ([, member]) => member))));
  }
  return names.has(name) || declares(Object.getPrototypeOf(machine), name);
};
