/** The pages of options and of tuning. */
import { amountOf } from '../../packages/cli-base/dist/server/tuning-help.js';
import { code, linked, page, table } from './markdown.mjs';

export const optionsPage = (declarations) =>
  page(
    'Options',
    `These are the options of \`Node.run\`. [\`gaios serve\`](../server.md#options) takes most of them as flags, as variables, or
from a file. To change an option in a running cluster, see [Changing options](../operating.md#changing-options).`,
    table(
      ['option', 'meaning'],
      declarations
        .propertiesOf('NodeOptions')
        .map((each) => [code(each.name), linked(declarations.commentOf(each)).replaceAll('\n\n', '\n')]),
    ),
  );

/** A limit from here on only keeps the number exact. */
const NO_LIMIT = 2 ** 40;

const numbersOf = (name, { unit, large, min, max, default: usual }) => [
  code(name),
  amountOf(usual, unit) + (large === undefined ? '' : ` (${amountOf(large, unit)})`),
  `${amountOf(min, unit)} ${max >= NO_LIMIT ? 'or more' : `to ${amountOf(max, unit)}`}`,
];

export const tuningPage = (rows) =>
  page(
    'Tuning',
    `The defaults suit a cluster in one region. Change a number only when you see the problem that its row describes.

\`\`\`ts
await Node.run({ ...options, tuning: { electionTimeoutMs: 3000, heartbeatIntervalMs: 300 } });
\`\`\`

\`\`\`sh
gaios serve machines.js --config gaios.yaml --tuning-election-timeout-ms 3s --tuning-heartbeat-interval-ms 300ms
\`\`\`

In code, write plain numbers: milliseconds, bytes or counts. Flags and files also take units. A default in parentheses
applies with \`largeValueMode\`. A change takes effect when you restart the node; for heartbeats,
[mind the order](../operating.md#heartbeats).`,
    table(
      ['name', 'default', 'range', 'meaning', 'when to change it'],
      Object.entries(rows)
        .filter(([, row]) => row.whenToChange !== undefined)
        .map(([name, row]) => [...numbersOf(name, row), row.reason, row.whenToChange]),
    ),
    'The other numbers exist for tests, benchmarks and unusual workloads. `gaios serve --help-tuning` lists them, with their defaults and meanings.',
  );
