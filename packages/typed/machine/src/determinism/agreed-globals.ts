/**
 * Makes the global clock and chance give the same values on every replica, while a handler runs.
 *
 * V8 discards optimised code when a property that it took for constant is first assigned. So each replacement is made
 * once and then only assigned: that happens at the first handler, and never again. Defining or deleting a property
 * for each handler would make it happen every time.
 */

import { redirectCalendars } from './other-clocks.ts';
import type { HandlerStreams } from './handler-streams.ts';
import type { SeededRandom } from './seeded-random.ts';

interface Agreed {
  readonly nowMs: number;
  /** The sources of agreed random numbers. Without them, only the clock is replaced. */
  readonly streams?: Pick<HandlerStreams, 'globals' | 'ofProcess'> &
    Partial<Pick<HandlerStreams, 'ofNextStatement'>>;
}

type Uuid = Crypto['randomUUID'];
type Crypto = typeof globalThis.crypto;

// The agreed values of the innermost body. Globals belong to the process, so they cannot be kept in an instance.
let agreed: Agreed | undefined;
let clone: typeof structuredClone | undefined;
let areCalendarsRedirected = false;

/** The random stream for the `Math` and `crypto` of a release. Undefined while no body runs. */
export const agreedRandom = (): SeededRandom | undefined => agreed?.streams?.globals;

/** The agreed time and random stream, for SQL. Undefined while no body runs. */
export const agreedValues = (): Agreed | undefined => agreed;

/**
 * Returns a function that gives the replacement of a global. Fake timers and spies exchange globals, too, so the
 * replacement is made for whatever is there. It falls back to that once no body runs.
 */
const replacer = <T>(replace: (real: T) => T): ((current: T) => T) => {
  let real: T | undefined;
  let replacement: T | undefined;
  return (current) => {
    if (current !== real && current !== replacement) {
      replacement = replace(current);
      real = current;
    }
    return replacement!;
  };
};

/** A proxy shares the prototype and the static members of the class, so `instanceof` and `extends` work as usual. */
const dateFor = replacer<DateConstructor>((real) => {
  const proxy: DateConstructor = new Proxy(real, {
    apply: () => (agreed === undefined ? real() : new real(agreed.nowMs).toString()),
    construct: (_, given: unknown[], subclass) =>
      Reflect.construct(
        real,
        agreed === undefined || given.length > 0 ? given : [agreed.nowMs],
        subclass === proxy ? real : subclass,
      ) as Date,
  });
  return proxy;
});

const nowFor = replacer<() => number>((real) => () => (agreed === undefined ? real() : agreed.nowMs));

const randomFor = replacer<() => number>(
  (real) => () => (agreed?.streams === undefined ? real() : agreed.streams.ofProcess.next()),
);

const uuidFor = replacer<Uuid>(
  (real) =>
    (...given) =>
      agreed?.streams === undefined
        ? real.apply(crypto, given)
        : (agreed.streams.ofProcess.uuid() as ReturnType<Uuid>),
);

const cloneFor = replacer<typeof structuredClone>(
  (real) =>
    (...given) =>
      (clone ?? real)(...given),
);

/** The object that has `randomUUID`. Node.js has no global `crypto` under `--no-experimental-global-webcrypto`. */
const uuidOwner = (): Crypto | undefined => {
  const found = globalThis.crypto as Crypto | undefined;
  return found === undefined || Object.hasOwn(found, 'randomUUID')
    ? found
    : (Object.getPrototypeOf(found) as Crypto);
};

/**
 * Runs `body`, and restores the globals before it returns or throws. Meanwhile `Date.now()`, `new Date()`, `Date()`,
 * `Intl.DateTimeFormat` and `Temporal.Now` tell `values.nowMs`; `Math.random()` and the global `crypto.randomUUID()` draw
 * from `values.streams`; and `structuredClone` calls `cloneValue`. Calls may nest.
 *
 * A reference that was taken before, such as `const { random } = Math` or a subclass of `Date` at the top of a module,
 * still gives real values.
 */
export const withAgreedGlobals = <T>(
  values: Agreed,
  cloneValue: typeof structuredClone | undefined,
  body: () => T,
): T => {
  if (!areCalendarsRedirected) redirectCalendars(() => agreed?.nowMs);
  areCalendarsRedirected = true;
  const outerAgreed = agreed;
  const outerClone = clone;
  const { Date: date, structuredClone: copy } = globalThis;
  const { now, prototype } = date;
  const { constructor } = prototype;
  const { random } = Math;
  const owner = uuidOwner();
  // oxlint-disable-next-line typescript/unbound-method
  const uuid = owner?.randomUUID;
  try {
    agreed = values;
    clone = cloneValue;
    // The constructor of a date follows, so that `value.constructor === Date` holds.
    prototype.constructor = globalThis.Date = dateFor(date);
    date.now = nowFor(now);
    Math.random = randomFor(random);
    globalThis.structuredClone = cloneFor(copy);
    if (uuid !== undefined) owner!.randomUUID = uuidFor(uuid);
    return body();
  } finally {
    agreed = outerAgreed;
    clone = outerClone;
    globalThis.Date = date;
    prototype.constructor = constructor;
    date.now = now;
    Math.random = random;
    globalThis.structuredClone = copy;
    if (uuid !== undefined) owner!.randomUUID = uuid;
  }
};
