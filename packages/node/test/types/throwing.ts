/** Compiled by types.long.test.ts, and never run. */

import { isRejectionError, reject, StrictMachine, throwing, unchecked } from 'gaios';
import type { Node, RejectionErrorOf, ThrowingHandle } from 'gaios';
import { throwing as ofClient, type Client } from '../../../typed/client/dist/index.js';

export class Till extends StrictMachine<{ event: string; caller: { subject: string } }> {
  static readonly smId = 1;
  state = { cents: 0 };
  take = this.command(unchecked<number>(), (cents) => {
    if (cents > this.state.cents) return reject('NOT_ENOUGH', { missing: cents - this.state.cents });
    return cents < 0 ? reject('NEGATIVE') : (this.state.cents -= cents);
  });
  lock = this.command(() => (this.state.cents > 0 ? reject('NOT_EMPTY') : undefined));
  cents = this.view(() => (this.state.cents > 0 ? { code: 'EUR', details: 1 } : reject('EMPTY')));
}

export const use = async (node: Node, client: Client, error: unknown): Promise<void> => {
  const till = throwing(node.machine(Till, { caller: { subject: 'ann' } }));
  till satisfies ThrowingHandle<Till>;
  (await till.take(1, { timeoutMs: 5 })) satisfies number;
  (await ofClient(client.machine<Till>(1)).take(1)) satisfies number;
  (await ofClient(client.machine<typeof Till>(1)).lock()) satisfies undefined;
  (await till.cents()).code satisfies string;
  till.live('cents') satisfies AsyncIterable<{ details: number }>;
  till.watch() satisfies AsyncIterable<{ event: string }>;
  // @ts-expect-error -- the result keeps its type
  (await till.take(1)) satisfies string;
  // @ts-expect-error -- not the argument
  await till.take('1');
  // @ts-expect-error -- no such command
  await till.give(1);
  // @ts-expect-error -- a command
  till.live('lock');
  // @ts-expect-error -- no handle
  throwing(client);

  if (isRejectionError<Till>(error)) {
    if (error.code === 'NOT_ENOUGH') error.details.missing satisfies number;
    // @ts-expect-error -- only one of the codes has these details
    void error.details.missing;
    // @ts-expect-error -- no such code
    void (error.code === 'NOT_ENUF');
  }
  if (isRejectionError(error)) {
    error.code satisfies string;
    // @ts-expect-error -- without a machine, the details are unknown
    void error.details.missing;
  }
  type Statuses = Record<RejectionErrorOf<typeof Till>['code'], number>;
  ({ NOT_ENOUGH: 409, NEGATIVE: 400, NOT_EMPTY: 409, EMPTY: 404 }) satisfies Statuses;
  // @ts-expect-error -- a code is missing
  ({ NOT_ENOUGH: 409, NEGATIVE: 400, NOT_EMPTY: 409 }) satisfies Statuses;
};
