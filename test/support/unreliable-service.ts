/** An HTTP service that an effect calls. For each idempotency key, it first fails, then hangs, and then answers. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

export interface UnreliableService {
  readonly url: string;
  /** By idempotency key, the body of each attempt. */
  readonly attempts: ReadonlyMap<unknown, readonly unknown[]>;
  close(): void;
}

export const unreliableService = async (): Promise<UnreliableService> => {
  const attempts = new Map<unknown, unknown[]>();
  const server = createServer((request, response) => {
    const receive = (body: unknown): void => {
      const key = request.headers['idempotency-key'];
      const bodies = [...(attempts.get(key) ?? []), body];
      attempts.set(key, bodies);
      if (bodies.length !== 2) response.writeHead(bodies.length === 1 ? 500 : 204).end();
    };
    json(request).then(receive, () => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/`, attempts, close: () => server.close().closeAllConnections() };
};
