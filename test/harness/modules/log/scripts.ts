/** A user's module whose operations are SQL, so that its log begins before its tables exist. */

import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';

export class Scripts extends SqliteStateMachine<void> {
  readonly smId = 1;
  readonly migrations = [];

  protected override apply(database: MachineDatabase, value: Uint8Array): void {
    database.exec(Buffer.from(value).toString());
  }
}

export const stateMachines = (): Scripts[] => [new Scripts({ directory: 'unused' })];
