/** Gives the examination of checkpoints its knowledge of SQLite machines, which operations do not import. */

import { examinerWith, type Examine } from '@gaios/operations/internal';
import { CHECKPOINT_FILE, examineDatabase, isMachineDatabase } from '@gaios/sm-sqlite/internal';

export const examineCheckpoint: Examine = examinerWith({
  isDatabase: (name, head) => name === CHECKPOINT_FILE && isMachineDatabase(head),
  examineDatabase,
});
