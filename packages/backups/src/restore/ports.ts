/** What a restore needs of SQLite, which this package does not import. */

import type { LogRecord, LogStorage, Random } from '@gaios/sm-base';
import type { Examine } from '../api/examination.ts';

export interface RestorePorts {
  readonly openStorage: (options: {
    readonly dataDir: string;
    readonly nodeId: number;
    readonly random?: Random;
    readonly ifMoved?: 'refuse';
  }) => Promise<LogStorage>;
  /** Creates a temporary file for the logs of several groups. */
  readonly openSpool: (path: string) => Spool;
  readonly examine: Examine;
  readonly rebuildIndexes: (path: string) => Promise<unknown>;
}

export interface Spool {
  add(log: string, entries: readonly Pick<LogRecord, 'instanceId' | 'value'>[]): void;
  /** Reads a page of records that begins at `from`. It may end before `to`. */
  read(log: string, from: number, to: number): LogRecord[];
  close(): void;
}
