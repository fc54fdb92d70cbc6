/** Compiled by types.long.test.ts, and never run. */

import { KeyedStateMachine, type Node, type SmId } from 'gaios/engine';

declare const node: Node;

type Operation = { type: 'add'; by: number } | { type: 'reset' };
type Query = { type: 'text'; radix: number };
type Counter = { count: number };

class Counters extends KeyedStateMachine<Counter, Operation, Query, { add: number; text: string }> {
  static readonly groups = 4;
  readonly smId = 1;
  initial(): Counter {
    return { count: 0 };
  }
  apply(counter: Counter, operation: Operation): number | undefined {
    return operation.type === 'add' ? (counter.count += operation.by) : undefined;
  }
  answer({ count }: Counter, { radix }: Query): string {
    return count.toString(radix);
  }
}

export class Wrong extends KeyedStateMachine<Counter, Operation, Query, { add: number }> {
  readonly smId = 2;
  initial(): Counter {
    return { count: 0 };
  }
  // @ts-expect-error: no operation returns a string.
  apply(): string {
    return '';
  }
  answer(): void {}
}

const COUNTERS: SmId<Counters> = 1;

const visits = node.keyed<Counters>(1, 'visits');
export const sum: number = await visits.propose({ type: 'add', by: 1 }, { timeoutMs: 5 });
export const text: string = await node.keyed(COUNTERS, 'visits').read({ type: 'text', radix: 2 });
for await (const each of visits.live({ type: 'text', radix: 2 })) each.toUpperCase();
// @ts-expect-error: `reset` has no result.
export const none: number = await visits.propose({ type: 'reset' });
// @ts-expect-error: `by` is missing.
await visits.propose({ type: 'add' });
// @ts-expect-error: `by` is misspelt.
await visits.propose({ type: 'add', by: 1, bye: 1 });
// @ts-expect-error: a query is no operation.
await visits.propose({ type: 'text', radix: 2 });

node.onAlarm(COUNTERS, async (key, counter, { signal }) => {
  const result: number = await counter.propose({ type: 'add', by: key.length }, { signal });
  return result;
});
// Without the class, any operation goes.
await node.keyed(1, 'visits').propose({ type: 'anything', with: 'fields' });
