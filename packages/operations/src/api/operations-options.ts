/** The options of operations, one row each. */

import { booleanRow, must, type OptionsOf, type Row } from '@gaios/engine/internal';
import { type BackupSchedule, backupScheduleRows } from '@gaios/backups/internal';
import { purgeScheduleRows } from './purge-options.ts';
import type { PurgeSchedule } from './purge-types.ts';

class OperationsRows {
  /**
   * `host:port` of the admin port, which serves GET /status, /ready and more (docs/operating.md). Commands that change
   * something also need `secret` or `tls`. Off loopback, it needs `secret` or `adminToken`. With port 0, the
   * system chooses a port; see `node.adminAddress`. Default: no admin port.
   */
  adminAddress: Row<string> = { flag: ['text', 'host:port of the admin port'] };
  /**
   * Token for reading from the admin port, at least 16 bytes. Requests send it as `authorization: Bearer <adminToken>`.
   * Off loopback, it needs `tls` or `encryptedNetwork`.
   */
  adminToken: Row<string> = {
    shape: must.beString,
    flag: ['token', 'file with the token for reading from the admin port'],
  };
  /** Makes backups on a schedule (docs/backups.md), which is a `BackupSchedule`. Default: none. */
  backups: Row<BackupSchedule> = { shape: must.beObject("{ to: '/backup' }"), fields: backupScheduleRows };
  /** Purges deleted data on a schedule (docs/erasure.md): `olderThanMs`, and `everyMs`. Default: never. */
  purges: Row<PurgeSchedule> = {
    shape: must.beObject('{ olderThanMs: 86_400_000 }'),
    fields: purgeScheduleRows,
  };
  /**
   * Whether the admin port shows the states of machines, values in the log, dead letters and stacks to everybody who may
   * read. Default false: only to those who prove that they may change the cluster.
   */
  adminShowsValues = booleanRow(
    false,
    'show states, values, dead letters and stack traces to all readers of the admin port',
  );
  /**
   * Whether everybody who reaches the admin port may read `/metrics`, also in plain HTTP. They then learn the names of
   * your commands, and how often each is called. It has no effect with `adminToken`. Default false: only on loopback.
   */
  adminPublicMetrics = booleanRow(false, 'let everybody who reaches the admin port read the metrics');
}

export const operationsRows = new OperationsRows();

export interface OperationsOptions extends OptionsOf<OperationsRows> {}
