/** Every metric that Gaios reports: those of the engine, of the services, and of backups. */

import {
  certificateMetricRows,
  engineMetricRows,
  eventLoopMetricRows,
  type MetricRow,
} from '@gaios/engine/internal';
import { clientMetricRows, machineMetricRows } from '@gaios/services/internal';

export const metricRows = {
  ...engineMetricRows,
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
  gaios_heap_live_bytes: { type: 'gauge', help: 'Heap in use after the last full garbage collection' },
  gaios_heap_limit_bytes: { type: 'gauge', help: 'Size at which the heap is full, and the process ends' },
  gaios_state_bytes: {
    type: 'gauge',
    help: "Size of all groups' states: of their databases in the data folder, or of their newest checkpoints if those are larger",
  },
  ...certificateMetricRows,
  ...clientMetricRows,
  ...eventLoopMetricRows,
  ...machineMetricRows,
} as const satisfies Record<string, MetricRow>;

export type MetricName = keyof typeof metricRows;
