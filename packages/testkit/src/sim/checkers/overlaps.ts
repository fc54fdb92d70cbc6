/** Checks that a node calls the methods of a machine only as the table allows (docs/reference/state-machines.md, "What may overlap"). */

import { CLOSE_GROUP, OPEN_GROUP, type StateMachine } from '@gaios/sm-base';
import { SimViolation } from './violation.ts';

/** `alone` overlaps with nothing. `lock` lasts from `lockCheckpointState` to `unlockCheckpointState`. */
type Use = 'alone' | 'execute' | 'query' | 'replay' | 'lock';

const uses = new Map<PropertyKey, Use>([
  [OPEN_GROUP, 'alone'],
  [CLOSE_GROUP, 'alone'],
  ['loadCheckpointState', 'alone'],
  ['loadCheckpoint', 'alone'],
  ['setAsideGroup', 'alone'],
  ['removeGroup', 'alone'],
  ['execute', 'execute'],
  ['executeBatch', 'execute'],
  ['stateHash', 'execute'],
  ['query', 'query'],
  ['exportSlot', 'query'],
  ['executeForCheckpoint', 'replay'],
  ['executeBatchForCheckpoint', 'replay'],
  ['lockCheckpointState', 'lock'],
]);

const mayOverlap: Readonly<Record<Use, readonly Use[]>> = {
  alone: [],
  execute: ['replay', 'lock'],
  query: ['query', 'replay', 'lock'],
  replay: ['execute', 'query'],
  lock: ['execute', 'query'],
};

type Method = (...given: unknown[]) => unknown;

/** Replaces the methods of `machine`, which must serve one group of one process. */
export const checkOverlaps = (machine: StateMachine, fail: (violation: SimViolation) => void): void => {
  const underWay = new Set<{ readonly name: PropertyKey; readonly use: Use }>();
  let isOpen = machine[OPEN_GROUP] === undefined;
  const violated = (name: PropertyKey, when: string): void =>
    fail(new SimViolation('overlap', `${String(name)} of machine ${machine.smId} is called ${when}`));
  const wrap = (name: PropertyKey, around: (call: () => unknown) => unknown): void => {
    const method = Reflect.get(machine, name) as Method | undefined;
    if (method === undefined) return;
    Reflect.set(machine, name, (...given: unknown[]) => around(() => method.apply(machine, given)));
  };
  for (const [name, use] of uses) {
    wrap(name, (call) => {
      for (const other of underWay)
        if (!mayOverlap[use].includes(other.use)) violated(name, `during ${String(other.name)}`);
      if (name === OPEN_GROUP || name === CLOSE_GROUP) isOpen = name === OPEN_GROUP;
      else if (name !== 'removeGroup' && !isOpen) violated(name, 'while it is not open');
      else if (name === 'removeGroup' && isOpen && CLOSE_GROUP in machine) violated(name, 'while it is open');
      const own = { name, use };
      const end = (): void => void underWay.delete(own);
      const succeeded = use === 'lock' ? (): void => {} : end;
      const result = call();
      underWay.add(own);
      if (result instanceof Promise) result.then(succeeded, end);
      else succeeded();
      return result;
    });
  }
  wrap('unlockCheckpointState', (call) => {
    for (const each of underWay) if (each.use === 'lock') underWay.delete(each);
    return call();
  });
};
