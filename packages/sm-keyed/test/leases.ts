/** The machine of these tests: leases that expire, and an outbox with a hook for each expiry. */

import { z } from 'zod';
import { KeyedStateMachine } from '../src/internal.ts';

export const LEASES = 1;

export class Leases extends KeyedStateMachine {
  static readonly groups = 4;
  static readonly schema = z.discriminatedUnion('type', [
    z.object({ type: z.literal('acquire'), name: z.string(), ttlMs: z.number().default(1_000) }),
    z.object({ type: z.literal('sent'), name: z.string() }),
    z.object({ type: z.enum(['expire', 'delete']) }),
  ]);
  readonly smId = LEASES;

  initial() {
    return { leases: new Map(), outbox: [], operations: 0 };
  }

  apply(tenant, operation, { nowMs, deleteKey }) {
    tenant.operations++;
    if (operation.type === 'delete') return deleteKey();
    if (operation.type === 'sent') tenant.outbox = tenant.outbox.filter((name) => name !== operation.name);
    if (operation.type === 'acquire') {
      if (tenant.leases.has(operation.name)) return false;
      tenant.leases.set(operation.name, nowMs + operation.ttlMs);
      return true;
    }
    for (const [name, untilMs] of tenant.leases)
      if (untilMs <= nowMs && tenant.leases.delete(name)) tenant.outbox.push(name);
    return tenant.outbox;
  }

  answer(tenant, query, context) {
    return query.type === 'context' ? context : query.type === 'names' ? [...tenant.leases.keys()] : tenant;
  }

  alarmAt({ leases, outbox }) {
    return outbox.length > 0 ? 0 : Math.min(...leases.values());
  }
}

/** The function for the alarms. `send` stands for a webhook. */
export const expiring = (send) => async (key, tenant, context) => {
  for (const name of await tenant.propose({ type: 'expire' })) {
    await send(key, name, context);
    await tenant.propose({ type: 'sent', name });
  }
};
