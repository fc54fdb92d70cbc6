/**
 * The numbers of INCRBYFLOAT. Redis adds in C's `long double` and prints 17 decimal places. Here the sum is exact to
 * these places, so 0.1 + 0.2 is 0.3 as in Redis, where JavaScript's numbers would give 0.30000000000000004.
 */

const PLACES = 17;
/** The limits of Redis: the length of the text, and the range of a `long double` on x86. */
const LENGTH_MAX = 5 * 1024;
const EXPONENT_MAX = 4932;
const UNITS_MAX = 10n ** BigInt(EXPONENT_MAX + PLACES);

/** In units of the last decimal place. */
export type Decimal = bigint | 'infinite';

const inRange = (units: bigint): boolean => -UNITS_MAX <= units && units <= UNITS_MAX;

export const parseDecimal = (text: string): Decimal | undefined => {
  if (text.length >= LENGTH_MAX) return undefined;
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return 'infinite';
  const [, sign, whole = '', fraction = '', exponent = '0'] =
    /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole + fraction === '' || Math.abs(Number(exponent)) > EXPONENT_MAX) return undefined;
  const shift = Number(exponent) - fraction.length + PLACES;
  const digits = BigInt(whole + fraction);
  const scale = 10n ** BigInt(Math.abs(shift));
  const units = shift >= 0 ? digits * scale : (digits + scale / 2n) / scale;
  if (!inRange(units)) return undefined;
  return sign === '-' ? -units : units;
};

/** The sum as text, without exponent and trailing zeros. Undefined if it is not finite. */
export const addDecimals = (a: Decimal, b: Decimal): string | undefined => {
  if (a === 'infinite' || b === 'infinite' || !inRange(a + b)) return undefined;
  const sum = a + b;
  const digits = String(sum < 0n ? -sum : sum).padStart(PLACES + 1, '0');
  const fraction = `.${digits.slice(-PLACES)}`.replace(/\.?0*$/, '');
  return `${sum < 0n ? '-' : ''}${digits.slice(0, -PLACES)}${fraction}`;
};
