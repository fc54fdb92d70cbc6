/** The pages of metrics and of events. */
import { code, linked, page, table } from './markdown.mjs';

export const metricsPage = (rows) =>
  page(
    'Metrics',
    'A node serves these metrics at `/metrics`, and reports them to the option `metrics`. Those named `gaios_machine_…` are only for typed machines. See [Monitoring](../monitoring.md).',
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
[events of their own](../events.md).`,
    table(
      ['event', 'fields', 'meaning'],
      declarations
        .propertiesOf('NodeEvents')
        .map((each) => [code(each.name), fieldsOf(each).join(', '), linked(declarations.commentOf(each))]),
    ),
  );
};
