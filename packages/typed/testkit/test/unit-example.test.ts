import { expect, test } from '@jest/globals';
import { TestMachines } from '@gaios/testkit/machines';
import { Seats } from './seats.ts';

test('only a seat that is bought in time gets a ticket', async () => {
  const machines = new TestMachines([Seats]);
  const seats = machines.machine(Seats, { caller: { subject: 'ann' } });
  await Promise.all([seats.hold(1), seats.hold(2), seats.buy(1)]);
  machines.advance(300);
  expect(await seats.buy(2)).toMatchObject({ code: 'NOT_HELD' });
  expect(machines.effects(Seats, 'ticket')).toMatchObject([{ payload: 1 }]);
  machines.close();
});
