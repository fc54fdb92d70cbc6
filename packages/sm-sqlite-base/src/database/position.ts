/** How far a database has executed the log, as its table `gaios_machine` records it. */

import type Database from 'better-sqlite3';

/**
 * The position of a database in the log. The operations of an instance may arrive in several batches, each with its own
 * transaction, so after a crash an instance may be executed in part. Therefore the position includes the last
 * operation. An instance is known to be complete when an operation of a later instance arrives, or when the framework
 * says so.
 */
export interface Position {
  /** The instance of the last operation in the tables; 0 if there is none. */
  readonly instanceId: number;
  readonly batchIndex: number;
  /** The tables contain all operations up to this instance. */
  readonly completeUpTo: number;
}

/** Whether the tables have this operation when they are at `at`. */
export const contains = (
  at: Position,
  { instanceId, batchIndex }: Pick<Position, 'instanceId' | 'batchIndex'>,
): boolean => instanceId < at.instanceId || (instanceId === at.instanceId && batchIndex <= at.batchIndex);

/** Describes a position that no execution leads to. With it, operations could be passed over or executed again. */
export const damageOfPosition = (raw: Database.Database): string | undefined => {
  const row = raw
    .prepare<[], Record<string, unknown>>('SELECT * FROM gaios_machine')
    .safeIntegers(false)
    .get();
  const numbers = ['instance_id', 'batch_index', 'complete_up_to'].map((column) => Number(row?.[column]));
  const [instanceId = 0, , completeUpTo = 0] = numbers;
  if (numbers.every((each) => each >= 0) && instanceId <= completeUpTo + 1) return undefined;
  return `gaios_machine has the impossible position ${numbers.join(', ')}`;
};

/** Reads and writes the position, within the current transaction. */
export class PositionRow {
  readonly #read: Database.Statement;
  readonly #write: Database.Statement;

  constructor(database: Database.Database) {
    this.#read = database
      .prepare('SELECT instance_id, batch_index, complete_up_to FROM gaios_machine')
      .raw()
      .safeIntegers(false);
    this.#write = database.prepare(
      'UPDATE gaios_machine SET instance_id = ?, batch_index = ?, complete_up_to = ?',
    );
  }

  read(): Position {
    const [instanceId = 0, batchIndex = 0, completeUpTo = 0] = this.#read.get() as number[];
    return { instanceId, batchIndex, completeUpTo };
  }

  write({ instanceId, batchIndex, completeUpTo }: Position): void {
    this.#write.run(instanceId, batchIndex, completeUpTo);
  }
}
