/** The metrics of scheduled backups and of the log archive. */

import type { MetricRow } from '@gaios/engine/internal';

export const backupMetricRows = {
  gaios_backup_age_seconds: {
    type: 'gauge',
    help: 'With the option backups: age of the newest complete backup at its destination; +Inf if none is known',
  },
  gaios_backup_interval_seconds: {
    type: 'gauge',
    help: 'With the option backups: the interval between backups',
  },
  gaios_backup_log_age_seconds: {
    type: 'gauge',
    help: 'With backups.logEveryMs: age of the newest time that can be restored; +Inf if none is known',
  },
  gaios_backup_log_interval_seconds: {
    type: 'gauge',
    help: 'With backups.logEveryMs: the interval at which the log is copied',
  },
} as const satisfies Record<string, MetricRow>;

export type BackupMetricName = keyof typeof backupMetricRows;
