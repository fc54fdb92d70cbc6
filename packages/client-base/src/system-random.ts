import type { Random } from '@gaios/sm-base';

const nextInteger = (): number => {
  const [high = 0, low = 0] = crypto.getRandomValues(new Uint32Array(2));
  return (high & 0x1f_ffff) * 2 ** 32 + low;
};

/** Uses the Web Crypto API, which Node.js and browsers share. */
export const systemRandom: Random = { nextInteger, next: () => nextInteger() / 2 ** 53 };
