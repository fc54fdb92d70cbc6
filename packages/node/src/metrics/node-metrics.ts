/** Where the metrics of a node go: to the registry behind `/metrics`, to the user's port, to both, or nowhere. */

import type { Metrics } from '@gaios/sm-base';
import { Registry } from './registry.ts';

export class NodeMetrics {
  /** What the parts of the node report to. Undefined: nobody would read it, so nothing is measured. */
  readonly port: Metrics | undefined;
  readonly #registry: Registry | undefined;

  constructor({
    users,
    hasAdminPort,
  }: {
    readonly users: Metrics | undefined;
    readonly hasAdminPort: boolean;
  }) {
    const registry = hasAdminPort ? new Registry() : undefined;
    this.#registry = registry;
    this.port = registry && users ? both(registry, users) : (registry ?? users);
    registry?.count('gaios_proposals_total', 0, { end: 'ok' });
    registry?.count('gaios_reads_total', 0, { end: 'ok' });
  }

  /** The page for `/metrics`. */
  text(options: { readonly deprecated: boolean }): string {
    return this.#registry?.text(options) ?? '';
  }
}

const both = (first: Metrics, second: Metrics): Metrics => ({
  count: (name, by, labels) => {
    first.count(name, by, labels);
    second.count(name, by, labels);
  },
  gauge: (name, value, labels) => {
    first.gauge(name, value, labels);
    second.gauge(name, value, labels);
  },
  observe: (name, value, labels) => {
    first.observe(name, value, labels);
    second.observe(name, value, labels);
  },
});
