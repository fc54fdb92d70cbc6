/** What callers do with the store, on a node or in a client. */

import type { Node, SmId, StateMachineHandle } from 'gaios/engine';
import { bucketOf, encode, type Change, type Query, type Written } from './operations.ts';
import type { Shard } from './store.ts';

export const SHARD: SmId<Shard> = 1;

type Caller = Pick<Node, 'stateMachine'>;

export const shardOf = (caller: Caller, key: string): StateMachineHandle<Written, Query> =>
  caller.stateMachine(SHARD, { key: bucketOf(key) });

/**
 * Yields each change of the keys with a prefix, once and in order. The prefix must contain the whole name of a bucket.
 * `after` is the number of the last change that the caller has seen. Without it, the changes begin now.
 */
export async function* changesOf(
  caller: Caller,
  prefix: string,
  { after, signal }: { after?: number | undefined; signal?: AbortSignal } = {},
): AsyncGenerator<Change> {
  const [shard, bucket] = [shardOf(caller, prefix), bucketOf(prefix)];
  for await (const last of shard.live({ kind: 'last', bucket }, { signal })) {
    after ??= last as number;
    while (after < (last as number)) {
      const changes = (await shard.read(
        { kind: 'changes', bucket, after },
        { timeoutMs: 600_000 },
      )) as Change[];
      if (changes[0]?.number !== after + 1) throw new Error(`the changes after ${after} are no longer kept`);
      after += changes.length;
      yield* changes.filter(({ key }) => key.startsWith(prefix));
    }
  }
}

/** Resolves when the rename has ended. `conflict`: the old key has no value, or the new key has one. */
export const rename = async (caller: Caller, key: string, renameTo: string): Promise<Written> => {
  const shard = shardOf(caller, key);
  const after = (await shard.read({ kind: 'last', bucket: bucketOf(key) })) as number;
  const begun = await shard.propose(encode({ key, renameTo }));
  if (begun.status !== 'ok') return begun;
  for await (const { kind, version, key: changed } of changesOf(caller, key, { after }))
    if (changed === key && version > begun.version)
      return { status: kind === 'renamed' ? 'ok' : 'conflict', version };
  throw new Error('the watcher has ended');
};
