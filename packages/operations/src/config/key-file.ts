/** Reads the private keys in a file of `age-keygen`. No message quotes the file or its path, which may be a key. */

import { isPrivateKey, looksPrivate } from '@gaios/backups/internal';
import { readText } from './text-file.ts';
import { Unreadable } from './unreadable.ts';

/** @throws Unreadable */
export const readPrivateKeys = (path: string): string[] => {
  if (looksPrivate(path)) throw new Unreadable('give the path of the key file, not the key itself');
  const text = readText(path);
  const keys = text.split('\n').flatMap((line, at) => {
    // Nothing depends on the other words, since an error names the key that a backup needs.
    const found = /^\s*#/.test(line) ? [] : (line.toUpperCase().match(/AGE-SECRET-KEY-[\w-]*/g) ?? []);
    if (found.every(isPrivateKey)) return found;
    throw new Unreadable(`the key in line ${at + 1} is incomplete or mistyped`);
  });
  if (keys.length > 0) return keys;
  if (/^\s*(age-encryption\.org\/|-+BEGIN AGE ENCRYPTED FILE)/.test(text))
    throw new Unreadable('the file is itself encrypted: pass it as <(age --decrypt FILE)');
  const has = /^\s*age1/m.test(text) ? 'only public keys' : 'no private key of age';
  throw new Unreadable(`the file has ${has}: give the file from age-keygen, with a line AGE-SECRET-KEY-1…`);
};
