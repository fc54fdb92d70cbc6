/** Compares what the callers of one group were told with its history (verify/README.md, "Long runs"). */

import { decodeValue } from '@gaios/codec';
import { commandsOf, decodeEntry } from '@gaios/machine';
import type { ExecutedOperation } from '@gaios/testkit/sim';
import { violated } from '@gaios/testkit-base/internal';
import type { Order, Ticket } from './dispenser.ts';

export interface Call {
  readonly id: string;
  readonly hasKey: boolean;
  /** Undefined while the outcome is unknown. */
  ending?: Ticket | 'not-executed';
}

export interface TicketsOptions {
  readonly keyTtlMs: number;
  readonly count: (what: string) => void;
}

const DEFAULT_KEY_TTL_MS = 86_400_000;

/** Returns the tickets that were issued, in order. @throws SimViolation */
const issuedIn = (history: readonly ExecutedOperation[], { keyTtlMs, count }: TicketsOptions): Ticket[] => {
  const issued: Ticket[] = [];
  const latest = new Map<string, Ticket>();
  /** A repeat in a session gets its first answer, however old that is. */
  const answered = new Set<string>();
  for (const { value, result, nowMs } of history) {
    const replies = result.split('\n').map((reply) => reply.split(' '));
    for (const [at, command] of commandsOf(decodeEntry(Buffer.from(value, 'latin1'))).entries()) {
      const [status, hex = ''] = replies[at] ?? [];
      if (status === 'expired') count('expired session');
      if (status !== 'result' && status !== 'lost') continue;
      const { id } = decodeValue(command.argument) as Order;
      const name = `${command.session} ${command.number}`;
      const before = latest.get(id);
      // The first command sets the limits, too late for its own key.
      const ttlMs = before?.number === 1 ? DEFAULT_KEY_TTL_MS : keyTtlMs;
      const hasExpired = command.idempotency !== undefined && (before?.atMs ?? Infinity) + ttlMs <= nowMs;
      const mustRun = before === undefined || (hasExpired && !answered.has(name));
      if (command.session !== '') answered.add(name);
      const ticket = status === 'result' ? (decodeValue(Buffer.from(hex, 'hex')) as Ticket) : undefined;
      const hasRun = ticket?.number === issued.length + 1;
      if (hasRun && !mustRun) violated('tickets', `${id} has run again, ${nowMs - before.atMs} ms later`);
      if (mustRun && !hasRun)
        violated('tickets', `${id} gets an answer that has expired, or none of its own`);
      if (!hasRun) continue;
      if (hasExpired) count('expired key');
      issued.push(ticket);
      latest.set(id, ticket);
    }
  }
  return issued;
};

/** H5. Returns the number of tickets. @throws SimViolation */
export const checkTickets = (
  history: readonly ExecutedOperation[],
  calls: readonly Call[],
  options: TicketsOptions,
): number => {
  const issued = issuedIn(history, options);
  const ids = new Set(issued.map(({ id }) => id));
  for (const { id, hasKey, ending } of calls) {
    if (ending === 'not-executed' && !hasKey && ids.has(id))
      violated('tickets', `${id} has run, but its caller was told that it had not`);
    if (typeof ending === 'object' && issued[ending.number - 1]?.id !== id)
      violated('tickets', `${id} has got the ticket ${ending.number}, which the history gives to another`);
  }
  return issued.length;
};
