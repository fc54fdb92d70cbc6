/** Checks what purges erase (verify/README.md, "Purges"). Other checkers see to what they must keep. */

import { decodeValue } from '@gaios/codec';
import { commandsOf, decodeEntry } from '@gaios/machine';
import type { ExecutedOperation } from '@gaios/testkit/sim';
import { violated, type World } from '@gaios/testkit-base/internal';

/** `upTo` has, for each group, the last instance that was executed before the purge began. */
export const checkDisk = ({ nodeId, disk }: World['nodes'][number], upTo: readonly number[]): void => {
  for (const [groupIdx, last] of upTo.entries()) {
    const kept = {
      instance: disk.peek(groupIdx).records.map(({ instanceId }) => instanceId),
      checkpoint: disk.checkpoints(groupIdx),
    };
    for (const [what, instanceIds] of Object.entries(kept)) {
      const old = instanceIds.find((instanceId) => instanceId <= last);
      if (old !== undefined)
        violated('purges', `a purge has succeeded, but node ${nodeId} has the ${what} ${groupIdx}/${old}`);
    }
  }
};

interface Answered {
  readonly atMs: number;
  /** A reply is as old as the last use of its session, so only a purge of everything is sure to erase it. */
  erased: 'no' | 'perhaps' | 'yes';
}

/**
 * A repeat gets a tombstone only after a purge that covers its first reply, and never that reply after a purge of
 * everything. The argument of a command has an `id`, which only its repeats share.
 */
export const checkTombstones = (
  history: readonly ExecutedOperation[],
  count: (what: string) => void,
): void => {
  const answered = new Map<string, Answered>();
  for (const { value, result, nowMs } of history) {
    const entry = decodeEntry(Buffer.from(value, 'latin1'));
    const statuses = result.split('\n').map((reply) => reply.split(' ')[0]);
    if (entry?.kind === 'purge' && statuses[0] === 'result')
      for (const each of answered.values()) {
        if (entry.ageMs === 0) each.erased = 'yes';
        else if (each.erased === 'no' && each.atMs <= nowMs - entry.ageMs) each.erased = 'perhaps';
      }
    for (const [index, { argument, idempotency }] of commandsOf(entry).entries()) {
      const { id } = decodeValue(argument) as { readonly id: string };
      const first = answered.get(id);
      if (statuses[index] === 'result') {
        if (first?.erased === 'yes') violated('purges', `the command ${id} gets a result after a purge`);
        // The first command raises `idempotencyTtlMs`, which makes its own answer look older.
        const atMs = answered.size === 0 && idempotency !== undefined ? -Infinity : nowMs;
        answered.set(id, first ?? { atMs, erased: 'no' });
      } else if (statuses[index] === 'lost') {
        if ((first?.erased ?? 'no') === 'no')
          violated('purges', `the reply to ${id} is erased, though no purge has covered it`);
        count(idempotency === undefined ? 'tombstone in a session' : 'tombstone of a key');
      }
    }
  }
};
