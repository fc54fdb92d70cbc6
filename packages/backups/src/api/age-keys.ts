/**
 * The keys of age (https://age-encryption.org/v1) as text. Options are checked synchronously, before `age-encryption` is
 * loaded. No message shows a key, since a private one may be in the place of a public one.
 */

import { bech32 } from '@scure/base';

/** The two kinds that `age-keygen` makes: X25519, and the post-quantum hybrid. */
const PUBLIC = /^age(1[a-z\d]{58}|1pq1[a-z\d]{1952})$/;
const PRIVATE = /^AGE-SECRET-KEY-(PQ-)?1[A-Z\d]{58}$/;

/** The checksum finds a typing mistake. Unlike BIP 173, age sets no limit on the length. */
const hasChecksum = (key: string): boolean => bech32.decodeUnsafe(key.toLowerCase(), false) !== undefined;

export const isPrivateKey = (text: string): boolean => PRIVATE.test(text) && hasChecksum(text);

export const looksPrivate = (text: string): boolean => /AGE-SECRET-KEY-/i.test(text);

/** The keys in a value of `encryptTo`, sorted. One text may have several, separated by commas or white space. */
export const publicKeysIn = (given: string | readonly string[]): string[] =>
  [...new Set([given].flat().flatMap((text) => text.match(/[^\s,]+/g) ?? []))].toSorted();

/** The specification of age advises against such a mix. Such backups can still be restored, so it is only a warning. */
export const warningsAboutKeys = (publicKeys: readonly string[]): string[] =>
  new Set(publicKeys.map((key) => key.startsWith('age1pq1'))).size > 1
    ? [
        'backups are encrypted to both post-quantum and classic keys, so a quantum computer could read them. Use keys of only one kind',
      ]
    : [];

/** Explains why a value of `encryptTo` is wrong. Undefined if it is right. */
export const whyNoPublicKeys = (given: unknown): string | undefined => {
  const texts: unknown[] = [given].flat();
  const keys = texts.every((each) => typeof each === 'string') ? publicKeysIn(texts) : [];
  const advice = '`age-keygen -y FILE` prints the public key of a key file';
  if (keys.some(looksPrivate)) return `has a private key, which must stay secret; ${advice}`;
  if (keys.length === 0 || !keys.every((key) => key.startsWith('age1')))
    return `must be one or more public keys of age, which begin with age1; ${advice}`;
  if (!keys.every(hasChecksum)) return 'has a key that is incomplete or mistyped: copy it again';
  return keys.every((key) => PUBLIC.test(key))
    ? undefined
    : 'has the key of a plugin: use one from age-keygen';
};
