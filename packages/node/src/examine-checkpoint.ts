/** Gives the examination of checkpoints its knowledge of SQLite machines and recipes, which operations do not import. */

import { examinerWith, type Examine } from '@gaios/operations/internal';
import { packedValues } from '@gaios/recipes/internal';
import {
  CHECKPOINT_FILE,
  examineDatabase,
  findUndecodable,
  isMachineDatabase,
} from '@gaios/sm-sqlite/internal';

export const examineCheckpoint: Examine = examinerWith({
  isDatabase: (name, head) => name === CHECKPOINT_FILE && isMachineDatabase(head),
  examineDatabase,
  findUndecodable,
  packedValues,
});
