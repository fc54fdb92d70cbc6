/** The pages of metrics and of events. */
import { code, linked, page, table } from './markdown.mjs';

const IN_A_QUERY = {
  gaios_groups_without_leader:
    'If it is above 0 on every node, the cluster has no quorum. If it is above 0 on only one node, that node is cut off.',
  gaios_propose_seconds:
    "Like `gaios_read_seconds`, it measures only calls that succeed, including the node's own. The `_total` counters count failed calls, too.",
  gaios_follower_lag_instances: 'Only the leader knows it, so take the maximum over all nodes.',
  gaios_event_loop_delay_seconds:
    'To find a rare but long block, look at the rate of `_sum`, and not at a quantile.',
  gaios_checkpoint_age_seconds:
    'An old checkpoint is normal for a quiet group, so also look at `gaios_checkpoint_lag_instances`.',
  'gaios_machine_*':
    'Take the sum of `commands_total` over all nodes. Every replica reports `handler_seconds`, `timers_overdue` and `effects_waiting`, so take their maximum.',
};

export const metricsPage = (rows) =>
  page(
    'Metrics',
    'A node serves these metrics at `/metrics`, and reports them to the option `metrics`. Those named `gaios_machine_…` are only for typed machines. See [Monitoring](../operating.md#metrics).',
    table(
      ['name', 'type', 'labels', 'meaning'],
      Object.entries(rows).map(([name, { type, labels = [], help }]) => [
        code(name),
        type,
        labels.map(code).join(', '),
        help,
      ]),
    ),
    `The transport adds counters named \`gaios_transport_…_total\`: \`closed\`, \`dropped\`, \`refused\`, \`turned_away\`,
\`failed_handshakes\`, \`bad_frames\`, \`unknown_frames\` and \`handler_errors\`.`,
    '## In a query',
    `No label names a group or a client. Counts are sums over the node's groups, while lags, backlogs and ages come from the worst group.
\`gaios status\` shows which group that is. Some metrics need care:`,
    table(
      ['metric', 'note'],
      Object.entries(IN_A_QUERY).map(([name, note]) => [code(name), note]),
    ),
  );

export const eventsPage = (declarations) => {
  const { checker } = declarations;
  const fieldsOf = (event) => {
    const [argument] = checker.getTypeArguments(checker.getTypeOfSymbol(event));
    return argument.getProperties().map(({ name }) => name);
  };
  return page(
    'Events of a node',
    `\`node.on(event, listener)\` calls the listener with one object. These events are about the node itself. Typed machines also have
[events of their own](../typed/events.md).`,
    table(
      ['event', 'fields', 'meaning'],
      declarations
        .propertiesOf('NodeEvents')
        .map((each) => [code(each.name), fieldsOf(each).join(', '), linked(declarations.commentOf(each))]),
    ),
  );
};
