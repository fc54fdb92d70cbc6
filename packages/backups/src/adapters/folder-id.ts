/** Tells whether two processes see the same folder. Replicas on other hosts have equal files at the same path. */

import { stat } from 'node:fs/promises';

/** Undefined if this process does not find the folder. */
export const folderIdOf = (folder: string): Promise<string | undefined> =>
  stat(folder, { bigint: true }).then(
    ({ dev, ino, ctimeNs }) => `${dev}-${ino}-${ctimeNs}`,
    () => undefined,
  );
