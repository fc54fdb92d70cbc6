/** `GET /metrics`, for Prometheus (docs/monitoring.md). */

import { failure, type Answer } from './answer.ts';

/** Returns the page, with or without the deprecated metrics. */
export type MetricsPage = (options: { readonly deprecated: boolean }) => string;

export const showMetrics = (page: MetricsPage, query: URLSearchParams): Answer => {
  if ([...query.keys()].some((name) => name !== 'deprecated')) return failure(400, 'unknown parameter');
  const [deprecated = '1', ...more] = query.getAll('deprecated');
  if (more.length > 0 || !['0', '1'].includes(deprecated)) return failure(400, 'deprecated must be 0 or 1');
  const body = page({ deprecated: deprecated === '1' });
  return { code: 200, body, type: 'text/plain; version=0.0.4; charset=utf-8' };
};
