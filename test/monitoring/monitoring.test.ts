/** The alert rules and the Grafana board in deploy/monitoring. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { metricRows } from '../../packages/operations/src/api/metric-rows.ts';
import type { MetricRow } from '../../packages/engine/src/api/metrics.ts';
import { root } from '../../scripts/workspace.mjs';
import { needs } from '../support/needs.ts';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: { readonly summary: string; readonly description?: string };
}

interface Board {
  readonly panels: readonly { readonly targets?: readonly { expr: string; legendFormat?: string }[] }[];
  readonly templating: { readonly list: readonly { type: string; query: string }[] };
}

const folder = join(root, 'deploy/monitoring');
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
const rules: Rule[] = parse(read('alerts.yml')).groups[0].rules;
const board: Board = JSON.parse(read('grafana.json'));

/** Each query, with the text that shows its labels. */
const queries = [
  ...rules.map(({ expr, annotations }) => ({ expr, shown: annotations.summary })),
  ...board.panels.flatMap(({ targets = [] }) =>
    targets.map(({ expr, legendFormat = '' }) => ({
      expr: expr.replaceAll('$__rate_interval', '1m'),
      shown: legendFormat,
    })),
  ),
  ...board.templating.list
    .filter(({ type }) => type === 'query')
    .map(({ query }) => ({ expr: query.replace(/^label_values\((.*), \w+\)$/, '$1'), shown: '' })),
];

/** The series that a node has, with their labels. Prometheus adds `up`. */
const labelsOf = new Map<string, readonly string[]>([['up', []]]);
for (const [name, { type, labels = [] }] of Object.entries<MetricRow>(metricRows)) {
  if (type !== 'histogram') labelsOf.set(name, labels);
  else
    labelsOf
      .set(`${name}_bucket`, [...labels, 'le'])
      .set(`${name}_sum`, labels)
      .set(`${name}_count`, labels);
}

const GROUPING = /\b(?:by|without) \((.*?)\)/g;
const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((each) => each[1]);

/** The names in a query that no metric or label has. */
const unknownIn = ({ expr, shown }: { expr: string; shown: string }): string[] => {
  const bare = expr.replaceAll(/\{.*?\}|\[.*?\]/g, '').replaceAll(GROUPING, '');
  // A word before a parenthesis is a function or an aggregation.
  const names = matches(bare, /\b([a-z_]\w*)\b(?!\s*\()/g);

  const metrics = names.filter((name) => !['and', 'or', 'unless'].includes(name));
  const known = new Set([
    'job',
    'namespace',
    'instance',
    ...metrics.flatMap((name) => labelsOf.get(name) ?? []),
  ]);
  const labels = [
    ...matches(expr, /(\w+)(?:=~?|!=|!~)"/g),
    ...matches(expr, GROUPING).flatMap((list) => list.split(', ')),
    ...matches(shown, /\{\{ ?(?:\$labels\.)?(\w+) ?\}\}/g),
  ];
  return [...metrics.filter((name) => !labelsOf.has(name)), ...labels.filter((label) => !known.has(label))];
};

const promtool = (...args: string[]): { status: number | null; output: string } => {
  const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: folder, encoding: 'utf8' });
  return { status, output: `${stdout}${stderr}` };
};
const SUCCESS = { status: 0, output: expect.stringContaining('SUCCESS') };

test('the queries name only metrics and labels that exist', () => {
  expect(queries.filter((query) => unknownIn(query).length > 0)).toEqual([]);
  const wrong =
    'sum by (zone) (rate(gaios_propose_ms_sum{kind="x"}[5m])) or gaios_peer_up{peer="1"} and down';
  expect(unknownIn({ expr: wrong, shown: '{{node}}' })).toEqual([
    'gaios_propose_ms_sum',
    'down',
    'kind',
    'zone',
    'node',
  ]);
});

test('each alert says what to do, and has a test', () => {
  expect(rules.filter(({ annotations }) => annotations.description === undefined)).toEqual([]);
  const tests: { name: string }[] = parse(read('alerts.test.yml')).tests;
  expect(tests.map(({ name }) => name)).toEqual(rules.map(({ alert }) => alert));
});

test('the sections that the alerts point to exist', () => {
  const pointers = rules.flatMap(({ annotations: { description = '' } }) => [
    ...description.matchAll(/(?:"([^"]+)" in )?(docs\/[\w/-]+\.md)/g),
  ]);
  expect(pointers.length).toBeGreaterThan(0);
  for (const [, heading = '', page] of pointers)
    expect(readFileSync(join(root, page), 'utf8')).toContain(`# ${heading}`);
});

needs('promtool')('the alerts parse', () => {
  expect(promtool('check', 'rules', 'alerts.yml')).toEqual(SUCCESS);
});

needs('promtool')('the queries parse', () => {
  const scratch = mkdtempSync(join(tmpdir(), 'gaios-queries-'));
  try {
    const records = queries.map(({ expr }, at) => ({ record: `query_${at}`, expr }));
    writeFileSync(join(scratch, 'rules.yml'), JSON.stringify({ groups: [{ name: 'all', rules: records }] }));
    expect(promtool('check', 'rules', join(scratch, 'rules.yml'))).toEqual(SUCCESS);
  } finally {
    rmSync(scratch, { recursive: true });
  }
});
