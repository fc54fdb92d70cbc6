/** Parses the id of a checkpoint on the command line. */

import { InvalidArgumentError } from 'commander';
import { isCheckpointId } from '@gaios/checkpoint';

export const checkpointId = (text: string): string => {
  if (isCheckpointId(text)) return text;
  throw new InvalidArgumentError('It must be an id from `gaios checkpoint list`.');
};
