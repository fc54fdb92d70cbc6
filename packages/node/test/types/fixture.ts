/** Compiled by types.long.test.ts, and never run. */

import { isRejection, StrictMachine, reject, type Node } from 'gaios';
import { z } from 'zod';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/dist/index.js';

// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the way to compare types exactly
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare const typeOf: <A>(value: A) => { is: <B>(same: Same<A, B>) => void };

export class InMemory extends StrictMachine<{ event: { id: number } }> {
  static readonly smId = 1;
  state = { count: 0 };
  add = this.command(z.string().transform(Number), (id) => (id > 0 ? id : reject('NO')));
  size = this.view(() => this.state.count);
  again = this.timer((id: number, at) => {
    this.again.set('', at.nowMs, id);
    // @ts-expect-error -- not the type of the event
    this.emit({ id: '' });
  });
  count = this.timer(() => this.state.count++);
  notify = this.effect<string | undefined>();
  // @ts-expect-error -- asynchronous
  slow = this.command(() => Promise.resolve());
  // @ts-expect-error -- asynchronous
  slowTimer = this.timer(() => Promise.resolve());
}

export class InSqlite extends StrictSqliteMachine<{ event: { id: number } }> {
  static readonly smId = 2;
  migrations = [];
  add = this.command(z.string().transform(Number), (id) => (id > 0 ? id : reject('NO')));
  size = this.view(() => Number(this.database.value('SELECT 1')));
  clear = this.timer(() => this.database.run('DELETE FROM notes'));
  // @ts-expect-error -- not the type of the event
  wrong = this.command(() => this.emit(1));
  notify = this.effect<string | undefined>();
  // @ts-expect-error -- asynchronous
  slow = this.command(() => Promise.resolve());
}

export const use = async (node: Node): Promise<void> => {
  for (const handle of [node.machine(InMemory), node.machine(InSqlite)]) {
    const result = await handle.add('1', { timeoutMs: 1 });
    if (isRejection(result)) typeOf(result.code).is<'NO'>(true);
    else typeOf(result).is<number>(true);
    typeOf(await handle.size()).is<number>(true);
    for await (const { event } of handle.watch()) typeOf(event).is<{ id: number }>(true);
    // @ts-expect-error -- the schema's output, and not its input
    await handle.add(1);
    // @ts-expect-error -- no command
    await handle.notify();
  }
  node.perform(InMemory, 'notify', (payload) => typeOf(payload).is<string | undefined>(true));
  node.perform(InSqlite, 'notify', (payload) => typeOf(payload).is<string | undefined>(true));
  // @ts-expect-error -- no effect
  node.perform(InMemory, 'add', () => {});
};
