/** The metrics of the services. */

import type { MetricRow } from '@gaios/engine/internal';

export const clientMetricRows = {
  gaios_client_connections: { type: 'gauge', help: 'Open client connections, WebSocket and HTTP' },
  gaios_client_connections_max: {
    type: 'gauge',
    help: 'The limit on client connections: clientConnectionsMax, or half of the file descriptors',
  },
  gaios_client_connections_refused_total: {
    type: 'counter',
    help: 'Client connections that were refused because the limit was reached',
  },
} as const satisfies Record<string, MetricRow>;

export const machineMetricRows = {
  gaios_machine_commands_total: {
    type: 'counter',
    help: 'Commands of a typed machine that this node has proposed, including repeats',
    labels: ['sm_id', 'command'],
  },
  gaios_machine_handler_seconds: {
    type: 'histogram',
    help: 'Time that a command, view, timer or continuation of a typed machine has run on this node',
    labels: ['sm_id', 'name'],
    buckets: [0.0001, 0.00025, 0.001, 0.0025, 0.01, 0.025, 0.1, 0.25, 1, 2.5, 10],
  },
  gaios_slot_move_seconds: {
    type: 'histogram',
    help: 'Time that a move has taken, from its first step until a group that this node leads has owned the slot',
    labels: ['sm_id'],
    buckets: [0.05, 0.1, 0.25, 1, 2.5, 10, 60, 600],
  },
  gaios_machine_failures_total: {
    type: 'counter',
    help: 'Handlers of a typed machine that have failed on this node, and were undone',
    labels: ['sm_id', 'name'],
  },
  gaios_machine_dead_letters: {
    type: 'gauge',
    help: 'Timers and continuations of a typed machine that have failed and wait for an operator, over all groups',
    labels: ['sm_id'],
  },
  gaios_machine_messages_waiting: {
    type: 'gauge',
    help: 'Messages of a typed machine that have no outcome yet, in the group with the most',
    labels: ['sm_id'],
  },
  gaios_machine_messages_blocked_seconds: {
    type: 'gauge',
    help: 'Longest time that a receiver has not accepted any waiting message, in the groups that this node leads',
    labels: ['sm_id'],
  },
  gaios_machine_channels_stopped: {
    type: 'gauge',
    help: 'Receivers to which a typed machine sends nothing until an operator has decided, over all groups',
    labels: ['sm_id'],
  },
  gaios_machine_timers_overdue: {
    type: 'gauge',
    help: 'Timers of a typed machine that should have fired more than a second ago, over all groups',
    labels: ['sm_id'],
  },
  gaios_machine_effects_waiting: {
    type: 'gauge',
    help: 'Effects of a typed machine that are not performed yet, in the group with the most',
    labels: ['sm_id'],
  },
} as const satisfies Record<string, MetricRow>;

export type ServiceMetricName = keyof (typeof clientMetricRows & typeof machineMetricRows);
