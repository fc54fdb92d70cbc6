/** The ways to the clock that do not lead through `Date`. */

type Method = (this: unknown, ...given: unknown[]) => unknown;
type Methods = Record<string, Method>;

interface Temporal {
  readonly Now: Methods & { timeZoneId(): string };
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Methods } };
}

/** Undefined while no handler runs. */
type AgreedMs = () => number | undefined;

/**
 * Lets `Intl.DateTimeFormat` and `Temporal.Now` tell the agreed time whenever there is one. The replacements stay, since
 * `format` is an accessor, which cannot be exchanged by a cheap assignment.
 */
export const redirectCalendars = (agreedMs: AgreedMs): void => {
  const { Intl: intl, Temporal: temporal } = globalThis as { Intl?: typeof Intl; Temporal?: Temporal };
  if (intl !== undefined) redirectIntl(intl.DateTimeFormat.prototype as unknown as Methods, agreedMs);
  if (temporal !== undefined) redirectTemporal(temporal, agreedMs);
};

const redirectIntl = (prototype: Methods | null, agreedMs: AgreedMs): void => {
  if (prototype === null) return;
  // Fake timers exchange the class for one that only inherits from it.
  if (!Object.hasOwn(prototype, 'format'))
    return redirectIntl(Object.getPrototypeOf(prototype) as Methods | null, agreedMs);
  const withDefault = (real: Method): Method =>
    function (date) {
      return real.call(this, date === undefined ? agreedMs() : date);
    };
  prototype['formatToParts'] = withDefault(prototype['formatToParts'] as Method);
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'format') as { get?: () => Method };
  if (get === undefined) return;
  // A formatter gives the same bound function each time.
  const bound = new WeakMap<Method, Method>();
  Object.defineProperty(prototype, 'format', {
    get(this: unknown): Method | undefined {
      const real = get.call(this);
      if (!bound.has(real)) bound.set(real, withDefault(real));
      return bound.get(real);
    },
  });
};

const redirectTemporal = ({ Now, Instant }: Temporal, agreedMs: AgreedMs): void => {
  const zoned = (ms: number, zone: unknown = Now.timeZoneId()): Methods =>
    Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone);
  const readings: Record<string, (ms: number, zone: unknown) => unknown> = {
    instant: (ms) => Instant.fromEpochMilliseconds(ms),
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (ms, zone) => zoned(ms, zone)['toPlainDateTime']?.(),
    plainDateISO: (ms, zone) => zoned(ms, zone)['toPlainDate']?.(),
    plainTimeISO: (ms, zone) => zoned(ms, zone)['toPlainTime']?.(),
  };
  for (const [name, read] of Object.entries(readings)) {
    const real = Now[name] as Method;
    Now[name] = (zone) => {
      const ms = agreedMs();
      return ms === undefined ? real.call(Now, zone) : read(ms, zone);
    };
  }
};

/** A year, a month, a day, an hour, a minute and a second, so that a reading differs however it is rounded. */
export const LATER_S = (365 + 31 + 1) * 86_400 + 3_661;

/**
 * For checks: runs `body` as if the process were much older. Its stopwatches count from its own start, so they have no
 * value on which replicas could agree.
 */
export const withLaterStopwatches = <T>(body: () => T): T => {
  const { hrtime } = process;
  const laterNs = (): bigint => hrtime.bigint() + BigInt(LATER_S) * 1_000_000_000n;
  const laterPair = (since?: [number, number]): [number, number] => {
    const [seconds, nanoseconds] = hrtime(since);
    return [seconds + LATER_S, nanoseconds];
  };
  const [nowMs, uptimeS] = [performance.now.bind(performance), process.uptime.bind(process)];
  const restores = [
    replace(performance, 'now', () => nowMs() + 1_000 * LATER_S),
    replace(process, 'uptime', () => uptimeS() + LATER_S),
    replace(process, 'hrtime', Object.assign(laterPair, { bigint: laterNs })),
  ];
  try {
    return body();
  } finally {
    for (const restore of restores) restore();
  }
};

const replace = (owner: object, name: string, value: unknown): (() => void) => {
  const own = Object.getOwnPropertyDescriptor(owner, name);
  Reflect.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () =>
    void (own === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, own));
};
