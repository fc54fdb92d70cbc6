/** A user's module that chooses its machines by kind, and names the folder of a real node for its database. */

import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';
import { StateMachine } from 'gaios';

class Notes extends SqliteStateMachine<void> {
  readonly smId = 2;
  readonly migrations = ['CREATE TABLE notes (text TEXT NOT NULL) STRICT'];

  protected override apply(database: MachineDatabase, value: Uint8Array): void {
    database.run('INSERT INTO notes VALUES (?)', Buffer.from(value).toString());
  }
}

class Sum extends StateMachine<void> {
  readonly smId = 3;
  readonly codec = {
    decode: (value: Uint8Array) => ({ add: BigInt(value[0]) }),
  };
  sum = 0n;

  async execute(value: Uint8Array): Promise<void> {
    this.sum += await Promise.resolve(this.codec.decode(value).add);
  }
}

export const stateMachines = (_groupIdx: number, kind: string): StateMachine[] => {
  const notes = new Notes({ directory: process.env['NOTES_FOLDER'] ?? '' });
  return kind === 'sums' ? [notes, new Sum()] : [notes];
};
