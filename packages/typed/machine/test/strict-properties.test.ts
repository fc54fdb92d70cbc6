import { encodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { encodeEntry, replicaOf, StrictMachine, unchecked } from '../src/index.ts';
import { handlers, runHandler, sampleState } from './random-handlers.ts';

class Subject extends StrictMachine {
  static smId = 1;
  state = sampleState();
  run = this.command(unchecked(), (handler, at) => {
    const [first = 0, second = 0] = handler.steps[0] ?? [];
    this.emit(first);
    this.alarm.cancel(`${first % 3}`);
    this.alarm.set(`${second % 3}`, at.nowMs + 1 + first, second);
    this.mail.add(second);
    this.setLimits({ eventsMax: 1 + (first % 4) });
    return runHandler(this, handler);
  });
  alarm = this.timer(() => {});
  mail = this.effect();
}

/** The entries of both machines have the same nonces, and so their effects the same ids. */
const begun = () => {
  const machine = new Subject();
  const execute = (entry) =>
    machine.execute(encodeEntry(entry, { nextInteger: () => 1 }), {
      groupIdx: 0,
      instanceId: 1,
      nowMs: 1_000,
    });
  const { rules } = replicaOf(machine).definition;
  execute({ ...rules.prepareUpgrade({ groupIdx: 0, nowMs: 0 }, 0, ['run']), version: 0 });
  const command = { kind: 'command', name: 'run', session: '', number: 0, floor: 0 };
  return {
    call: (handler) =>
      execute({ kind: 'commands', version: 1, commands: [{ ...command, argument: encodeValue(handler) }] }),
    snapshot: async () => {
      const pieces = [];
      for await (const piece of machine.beginSnapshot(0).bytes) pieces.push(piece);
      return Buffer.concat(pieces).toString('hex');
    },
  };
};

test('after a handler that fails at any point, the snapshot is that of a twin which never had the call', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(handlers, { minLength: 1, maxLength: 6 }), async (calls) => {
      const [machine, twin] = [begun(), begun()];
      for (const handler of calls) {
        const failed = { status: 'failed', value: encodeValue(['COMMAND_FAILED', 'run']) };
        expect(machine.call(handler)).toEqual(handler.failure ? failed : twin.call(handler));
        expect(await machine.snapshot()).toBe(await twin.snapshot());
      }
    }),
    { numRuns: Number(process.env.RUNS ?? 60) },
  );
});
