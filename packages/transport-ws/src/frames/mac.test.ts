import { createHmac, createSecretKey, randomBytes } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { mac } from './mac.ts';

test('frames of any size get the HMAC of Node.js, while keys of any length take turns', () => {
  const keys = [1, 32, 32, 64, 65].map((length) => createSecretKey(randomBytes(length)));
  for (const bodyBytes of [100_000, 8_181, 8_180, 8_173, 8_172, 200, 52, 1, 0])
    for (const prefixBytes of [8, 0])
      for (const key of keys) {
        const parts = [12, prefixBytes, bodyBytes].map((length) => randomBytes(length));
        const expected = createHmac('sha256', key).update(Buffer.concat(parts)).digest('hex');
        expect(mac(key, ...parts).toString('hex')).toBe(expected);
      }
});
