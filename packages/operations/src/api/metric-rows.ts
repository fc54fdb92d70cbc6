/** Every metric that Gaios reports: those of the engine, of the services, and of backups. */

import { backupMetricRows } from '@gaios/backups/internal';
import {
  certificateMetricRows,
  engineMetricRows,
  eventLoopMetricRows,
  type MetricRow,
} from '@gaios/engine/internal';
import { clientMetricRows, machineMetricRows } from '@gaios/services/internal';

export const metricRows = {
  ...engineMetricRows,
  ...backupMetricRows,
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
