/** The file `gaios.outcomes` of a node that runs on a real folder (packages/engine/README.md, "Unconfirmed outcomes"). */

import { closeSync, constants, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { OutcomeFilePort } from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';
import { NO_BYTES, type Logger } from '@gaios/sm-base';

const FILE = 'gaios.outcomes';
const MODE = 0o660;

export interface OpenOutcomes extends OutcomeFilePort {
  close(): void;
}

/** The file is created for the first record, since only a class outside a release needs it. An error of it stops no command. */
export const openOutcomes = ({ dataDir, ports }: NodeOptions, logger: Logger): OpenOutcomes | undefined => {
  if (dataDir === undefined || ports?.storage !== undefined || ports?.files !== undefined) return undefined;
  const path = join(dataDir, FILE);
  let fd: number | undefined;
  let [isClosed, hasWarned] = [false, false];
  const failed = (error: unknown): void => {
    if (hasWarned || (error as NodeJS.ErrnoException).code === 'ENOENT') return;
    hasWarned = true;
    logger.log('warn', `${path} cannot be used, so an edit of a class may go unnoticed after a crash`, {
      error,
    });
  };
  return {
    read: () => {
      try {
        return readFileSync(path);
      } catch (error) {
        failed(error);
        return NO_BYTES;
      }
    },
    write: (bytes, position) => {
      if (isClosed) return;
      try {
        fd ??= openSync(path, constants.O_WRONLY | constants.O_CREAT, MODE);
        if (writeSync(fd, bytes, 0, bytes.length, position) < bytes.length)
          failed(new Error('a write was cut short'));
      } catch (error) {
        failed(error);
      }
    },
    close: () => {
      if (!isClosed && fd !== undefined) closeSync(fd);
      isClosed = true;
    },
  };
};
