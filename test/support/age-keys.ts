/** Key pairs of age for tests. They protect nothing. An archive in test/compatibility needs the first one. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface AgeKey {
  readonly publicKey: string;
  readonly privateKey: string;
}

export const AGE_KEYS: readonly AgeKey[] = [
  {
    publicKey: 'age1ag2ev6f0g8urj83r45qaknm4fvy0a9shju4efvdhfyhtd68d438q8fu9ru',
    privateKey: 'AGE-SECRET-KEY-1M8LNV5AZ0QS4NUFVLG9RDULX09UJJ8JT23FY27XP2PK0SS3RWN6Q9X33RQ',
  },
  {
    publicKey: 'age17p87hu99fgkatv84n0yltlqjeqnxg09gwzc2s63sujgf7jsmde4s5q2jc4',
    privateKey: 'AGE-SECRET-KEY-1FX6CJD5E4UK3PJATCJLY82L0JFDTY8J8R6M5A72JQFP20XPTMVGQFMZPAN',
  },
];

/** Writes the file that `age-keygen` would, and returns its path. */
export const writeKeyFile = (folder: string, { publicKey, privateKey }: AgeKey): string => {
  const path = join(folder, `${publicKey.slice(0, 12)}.txt`);
  writeFileSync(path, `# public key: ${publicKey}\n${privateKey}\n`);
  return path;
};
