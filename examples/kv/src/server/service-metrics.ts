/** Metrics of the RESP port. They are read only when Prometheus asks, so they cost nothing per command. */

import type * as PromClient from 'prom-client';

import type { RespServer } from './resp-server.ts';

export const registerRespMetrics = (prom: typeof PromClient, resp: RespServer): void => {
  const rows = [
    ['gaios_kv_clients', 'Connected clients', (): number => resp.clients.size],
    ['gaios_kv_connections_total', 'Connections accepted since start', (): number => resp.stats.connections],
    ['gaios_kv_commands_total', 'Commands started since start', (): number => resp.stats.commands],
  ] as const;
  for (const [name, help, read] of rows) {
    const Metric = name.endsWith('_total') ? prom.Counter : prom.Gauge;
    const metric: PromClient.Counter | PromClient.Gauge = new Metric({
      name,
      help,
      collect: (): void => {
        metric.reset();
        metric.inc(read());
      },
    });
  }
};
