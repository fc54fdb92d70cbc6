/**
 * Notices when the function of `db.prepare` reads the clock or `Math.random`. Each node builds its fields when it starts, so a
 * query that kept such a value would make the replicas differ. Building the query twice would not show a date or a coin toss.
 */

/** Runs `body`, and calls `onUse` before each such read. The globals are as before when it ends. */
export const withClockGuarded = <T>(onUse: (what: 'clock' | 'random') => void, body: () => T): T => {
  // With the bare names `Intl` and `Temporal`, the bundler would rename a user's polyfills.
  const formats = globalThis.Intl.DateTimeFormat.prototype;
  const onClock = (): void => onUse('clock');
  const restorers = [
    guardProperty(globalThis, 'Date', onClock),
    guardProperty(Reflect.get(globalThis, 'Temporal') ?? null, 'Now', onClock),
    guardProperty(formats, 'format', onClock),
    guardProperty(formats, 'formatToParts', onClock),
    guardProperty(Math, 'random', () => onUse('random')),
  ];
  try {
    return body();
  } finally {
    for (const restore of restorers) restore?.();
  }
};

/** Returns the function that restores the property. A missing or frozen property stays as it is. */
const guardProperty = (owner: object | null, key: string, onUse: () => void): (() => void) | undefined => {
  if (owner === null) return undefined;
  const property = Object.getOwnPropertyDescriptor(owner, key);
  // Fake timers put a prototype of their own in front of that of `DateTimeFormat`.
  if (property === undefined) return guardProperty(Reflect.getPrototypeOf(owner), key, onUse);
  // A value stays a value, since that can be exchanged even if the property is not configurable.
  const guard: PropertyDescriptor = property.get
    ? {
        get(this: unknown): unknown {
          return guardedGlobal(property.get!.call(this), onUse);
        },
      }
    : { value: guardedGlobal(property.value, onUse) };
  // Every attribute is given, since a context of `node:vm`, as in Jest, takes a missing `configurable` for false.
  if (!Reflect.defineProperty(owner, key, { ...property, ...guard })) return undefined;
  return () => void Reflect.defineProperty(owner, key, property);
};

/** A use is any call, `new Date()` without arguments, `Date.now`, or any member of `Temporal.Now`. */
const guardedGlobal = (real: unknown, onUse: () => void): unknown =>
  new Proxy(Object(real), {
    apply(target, receiver, given): unknown {
      onUse();
      return Reflect.apply(target, receiver, given);
    },
    construct(target, given): object {
      if (given.length === 0) onUse();
      return Reflect.construct(target, given);
    },
    get(target, key): unknown {
      if (key === 'now' || typeof target !== 'function') onUse();
      return Reflect.get(target, key);
    },
  });
