import { decodeValue, encodeValue } from '@gaios/codec';
import { replicaOf } from '@gaios/machine';
import { NO_OBSERVER } from '@gaios/machine/internal';
import { StrictMachine } from '../../../../node/src/index.ts';
import { Machine } from '../../../../node/src/migrate.ts';
import { byHand } from './by-hand.ts';

const withMembers = (Base) =>
  class Members extends Base {
    static smId = 1;
    state = { count: 0 };
    ring = this.timer(() => void this.state.count++);
    arm = this.command(() => this.ring.set('key', 0, undefined));
    fail = this.command(() => {
      throw new Error('broken');
    });
    count = this.view(() => this.state.count);
  };

const observe = (machine) => {
  const heard = [];
  replicaOf(machine).observer = {
    ...NO_OBSERVER,
    handlerBegan: (kind, name, caller) => heard.push([kind, name, caller && decodeValue(caller).subject]),
    handlerEnded: (reply) => heard.push(reply?.status),
  };
  return heard;
};

const argument = encodeValue(undefined);
const command = (name) => ({ kind: 'command', name, argument, session: '', number: 0, floor: 0 });

test('the observer of a strict machine hears each handler and view begin and end, with its caller', () => {
  const { machine, upgrade, execute } = byHand(new (withMembers(StrictMachine))());
  upgrade();
  const heard = observe(machine);
  const caller = encodeValue({ subject: 'ann' });
  execute({ kind: 'commands', commands: [command('arm'), command('fail')], caller });
  replicaOf(machine).view(0, { name: 'count', argument, gid: 1, caller });
  expect(heard).toEqual([
    ['command', 'arm', 'ann'],
    'result',
    ['timer', 'ring', undefined],
    'result',
    ['command', 'fail', 'ann'],
    undefined,
    ['view', 'count', 'ann'],
    'result',
  ]);
});

test('the observer of a Machine hears the end of a handler that throws', () => {
  const { machine, execute } = byHand(new (withMembers(Machine))());
  const heard = observe(machine);
  execute({ ...command('arm'), version: undefined });
  expect(() => execute({ ...command('fail'), version: undefined })).toThrow('broken');
  expect(heard).toEqual([
    ['command', 'arm', undefined],
    'result',
    ['timer', 'ring', undefined],
    undefined,
    ['command', 'fail', undefined],
    undefined,
  ]);
});
