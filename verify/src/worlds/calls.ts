/** The calls that each action makes. */

import type { Node } from 'gaios/engine';
import type { Client } from '../link/typed-link.ts';
import { encode, JOBS, ROWS, STORE, type Operation, type Stage } from './machines.ts';
import type { Action, Workload } from './world.ts';

export interface Limits {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface Calls {
  /** Makes the call with this place in its round. `began` gets the id of a write. */
  call(limits: Limits, place: number, began?: (id: number) => void): Promise<unknown>;
  /** Reads whether a write was executed. Absent if the manual promises nothing about that. */
  wasExecuted?: ((id: number, limits: Limits) => Promise<unknown>) | undefined;
}

export interface Calling extends Stage {
  readonly workload: Workload;
  readonly caller: Node | Client;
  /** Names the caller and the group. */
  readonly name: string;
  /** Aborts when the world has ended. */
  readonly ended: AbortSignal;
}

interface Counter {
  add(operation: Operation, limits: Limits): Promise<number>;
  has(operation: Operation, limits: Limits): Promise<boolean>;
  live(view: 'count', argument: undefined, limits: Limits): AsyncIterable<number>;
}

const whereOf = ({ groupIdx, isUrgent }: Workload): { groupIdx: number; urgent: boolean } => ({
  groupIdx,
  urgent: isUrgent === true,
});

const levelOf = ({ isLocal }: Workload): { consistency?: 'local' } =>
  isLocal ? { consistency: 'local' } : {};

const counterOf = ({ caller, workload }: Calling, smId: number): Counter =>
  (caller as unknown as { machine(smId: number, where: object): Counter }).machine(smId, whereOf(workload));

const failure = (code: string): Error => Object.assign(new Error(code), { code });

/** Returns a function that gives the next query of a workload. */
const queriesOf = ({ costMs, wait }: Workload): (() => Operation) => {
  if (wait === undefined) return () => ({ id: 0, costMs });
  let made = 0;
  // The golden ratio spreads the quick ones evenly, without a draw.
  return () => ({ id: 0, waitMs: (++made * 0.618) % 1 < wait.quickShare ? 2 : wait.forMs });
};

const commands = (calling: Calling, smIdAt: (place: number) => number): Calls => {
  const { workload, journal, name } = calling;
  const [rows, jobs] = [counterOf(calling, ROWS), counterOf(calling, JOBS)];
  const padding = new Uint8Array(workload.bytes);
  return {
    call: (limits, place, began) => {
      const smId = smIdAt(place);
      const id = journal.begin(name, workload.isUrgent ? undefined : smId);
      began?.(id);
      return (smId === ROWS ? rows : jobs).add({ id, padding }, limits);
    },
    wasExecuted: (id, limits) => rows.has({ id }, limits),
  };
};

const live = (calling: Calling): Calls => {
  const { workload, clock, ended } = calling;
  const writes = commands(calling, () => ROWS);
  let shown = 0;
  let waiting: { readonly count: number; readonly resolve: () => void }[] = [];
  const follow = async (): Promise<void> => {
    for await (shown of counterOf(calling, ROWS).live('count', undefined, { signal: ended })) {
      for (const { count, resolve } of waiting) if (count <= shown) resolve();
      waiting = waiting.filter(({ count }) => count > shown);
    }
  };
  // The calls fail if the live view does.
  follow().catch(() => {});
  return {
    call: async (limits, place) => {
      const count = (await writes.call(limits, place)) as number;
      if (count <= shown) return;
      await new Promise<void>((resolve, reject) => {
        waiting.push({ count, resolve });
        clock().setTimer(workload.timeoutMs, () => reject(failure('the live view stood still')));
      });
    },
  };
};

const lock = ({ product, caller, workload, name, clock }: Calling): Calls => {
  const locks = new product.Locks(caller, { groupIdx: workload.groupIdx });
  return {
    call: async (limits, place) => {
      // Two loops compete for each lock.
      const held = await locks.acquire(`${name} ${Math.floor(place / 2)}`, limits);
      await new Promise<void>((resolve) => void clock().setTimer(workload.costMs, resolve));
      if (!held.isHeld()) throw failure('the lock was lost');
      await held.release();
    },
  };
};

export const callsOf: Record<Action, (calling: Calling) => Calls> = {
  propose: ({ caller, workload, journal, name }) => {
    const store = caller.stateMachine(STORE, whereOf(workload));
    return {
      call: (limits, _place, began) => {
        const id = journal.begin(name);
        began?.(id);
        return store.propose(encode(id, workload.costMs, workload.bytes), limits);
      },
      wasExecuted: (id, limits) => store.read({ id }, limits),
    };
  },
  read: ({ caller, workload }) => {
    const store = caller.stateMachine(STORE, whereOf(workload));
    const next = queriesOf(workload);
    return { call: (limits) => store.read(next(), limits) };
  },
  'node.propose': ({ caller, workload: { groupIdx, costMs, bytes }, journal, name }) => ({
    call: (limits) =>
      (caller as Node).propose(groupIdx, encode(journal.begin(name), costMs, bytes), STORE, limits),
  }),
  'node.read': ({ caller, workload }) => {
    const next = queriesOf(workload);
    return {
      call: (limits) =>
        (caller as Node).read(workload.groupIdx, STORE, next(), { ...limits, ...levelOf(workload) }),
    };
  },
  command: (calling) => commands(calling, () => ROWS),
  commands: (calling) => commands(calling, (place) => (place === calling.workload.count - 1 ? JOBS : ROWS)),
  view: (calling) => {
    const counter = counterOf(calling, calling.workload.isOfOtherMachine ? JOBS : ROWS);
    return { call: (limits) => counter.has({ id: 0 }, limits) };
  },
  live,
  lock,
};
