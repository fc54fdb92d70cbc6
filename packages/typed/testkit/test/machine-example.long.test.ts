import { expect, test } from '@jest/globals';
import { simulate } from '@gaios/testkit/sim';
import { Seats } from './seats.ts';

test.each([1, 2])(
  'no seat is lost, and each buyer gets a ticket: seed %i',
  async (seed) => {
    const tickets = new Set<number>();
    await simulate<typeof Seats>({
      seed,
      simulatedMs: 3_000,
      machines: new URL('./seats.ts', import.meta.url),
      clients: [
        async ({ machine, random, sleep, index }) => {
          await machine(Seats).hold(index);
          await sleep(random.below(600));
          await machine(Seats).buy(index);
        },
      ],
      performers: ({ perform }) => perform(Seats, 'ticket', (order) => tickets.add(order)),
      invariant: ({ free, held, sold }) => free + held.size + sold === 10,
      check: ({ sold }) => expect(tickets.size).toBe(sold),
      reset: () => tickets.clear(),
    });
  },
  60_000,
);
