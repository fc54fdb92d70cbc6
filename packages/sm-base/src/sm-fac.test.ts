import { describe, expect, test } from '@jest/globals';
import { GaiosError } from './errors.ts';
import { SMFac } from './sm-fac.ts';
import { SnapshotStateMachine } from './snapshot-state-machine.ts';
import { RESERVED_SM_ID, StateMachine } from './state-machine.ts';

class Named extends StateMachine<string> {
  readonly smId: number;

  constructor(smId: number) {
    super();
    this.smId = smId;
  }

  override execute(): string {
    return String(this.smId);
  }
}

const codeOf = (act: () => unknown): string => {
  try {
    act();
  } catch (error) {
    return error instanceof GaiosError ? error.code : 'another error';
  }
  return 'none';
};

describe('SMFac', () => {
  test('refuses a state machine without the required methods', () => {
    const execute = (): void => {};
    const plain = { smId: 1, execute, getCheckpointInstanceId: () => 0 };
    const add = (machine: unknown): string => codeOf(() => new SMFac(0, [machine as StateMachine]));
    expect(add(plain)).toBe('none');
    expect(add({ ...plain, execute: undefined })).toBe('INVALID_ARGUMENT');
    expect(add({ smId: 1, execute })).toBe('INVALID_ARGUMENT');
    expect(add(Named)).toBe('INVALID_ARGUMENT');
    expect(add(undefined)).toBe('INVALID_ARGUMENT');
  });

  test('names the class whose smId is static, and accepts one that also has the field', () => {
    class Stock extends StateMachine {
      static smId = 1;
      execute() {}
    }
    expect(() => new SMFac(0, [new Stock()])).toThrow(/^Stock has `static smId`.*remove `static`$/);
    expect(new SMFac(0, [Object.assign(new Stock(), { smId: 1 })]).users()).toHaveLength(1);
  });

  test('refuses a state machine that gives snapshots, but cannot load them', () => {
    const saves: object = Object.create(SnapshotStateMachine.prototype, {
      smId: { value: 1 },
      execute: { value: () => 0 },
      beginSnapshot: { value: () => {} },
    });
    const add = (machine: object): string => codeOf(() => new SMFac(0, [machine as StateMachine]));
    expect(add(saves)).toBe('INVALID_ARGUMENT');
    expect(add(Object.create(saves, { loadSnapshot: { value: () => {} } }))).toBe('none');
  });

  test('finds machines by id, and lists them in order of ids', () => {
    const fac = new SMFac(0, [new Named(7), new Named(3)]);
    expect(fac.get(7)?.smId).toBe(7);
    expect(fac.get(8)).toBeUndefined();
    expect(fac.all().map(({ smId }) => smId)).toEqual([3, 7]);
  });

  test('refuses a second machine with the same id', () => {
    expect(codeOf(() => new SMFac(0, [new Named(7), new Named(7)]))).toBe('DUPLICATE_STATE_MACHINE');
  });

  test.each([0, -1, 1.5, Number.NaN, RESERVED_SM_ID])('refuses the id %p', (smId) => {
    expect(codeOf(() => new SMFac(0, [new Named(smId)]))).toBe('INVALID_ARGUMENT');
  });
});
