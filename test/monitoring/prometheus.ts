/** A real Prometheus on loopback, with the rules of deploy/monitoring on a faster clock. */

import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { root } from '../../scripts/workspace.mjs';
import { freePort } from '../support/ports.ts';

const UNIT_MINUTES = { m: 1, h: 60, d: 1_440 };

/** Five minutes become a second, and less than that becomes half a second. Longer times keep their proportions. */
const faster = (rules: string): string =>
  rules.replaceAll(/(?<=for: |\[)(\d+)([mhd])\b/g, (_, count, unit: keyof typeof UNIT_MINUTES) => {
    const minutes = count * UNIT_MINUTES[unit];
    return `${minutes === 1 ? 500 : Math.max(1_000, minutes * 200)}ms`;
  });

export interface Prometheus {
  /** Replaces the targets, as a discovery does. */
  discover(targets: readonly string[]): void;
  query(expression: string): Promise<{ metric: Record<string, string>; value: [number, string] }[]>;
}

/** `ServerProcess.killAll` ends it. */
export const startPrometheus = async (folder: string): Promise<Prometheus> => {
  const saved = (name: string, text: string): string => {
    writeFileSync(join(folder, 'new'), text);
    renameSync(join(folder, 'new'), join(folder, name));
    return join(folder, name);
  };
  const discover = (targets: readonly string[]): string =>
    saved('targets.json', JSON.stringify([{ targets }]));
  const rules = faster(readFileSync(join(root, 'deploy/monitoring/alerts.yml'), 'utf8'));
  const config = {
    global: { scrape_interval: '400ms', evaluation_interval: '200ms' },
    rule_files: [saved('alerts.yml', rules)],
    scrape_configs: [{ job_name: 'gaios', file_sd_configs: [{ files: [discover([])] }] }],
  };
  const address = `127.0.0.1:${await freePort()}`;
  const server = new ServerProcess([
    'prometheus',
    `--config.file=${saved('prometheus.yml', JSON.stringify(config))}`,
    `--storage.tsdb.path=${join(folder, 'tsdb')}`,
    `--web.listen-address=${address}`,
    '--scrape.discovery-reload-interval=200ms',
  ]);
  return {
    discover,
    query: async (query) => {
      if (server.hasEnded) throw new Error(server.err);
      const url = `http://${address}/api/v1/query?${new URLSearchParams({ query })}`;
      const response = await fetch(url).catch(() => undefined);
      return response?.ok === true ? (await response.json()).data.result : [];
    },
  };
};
