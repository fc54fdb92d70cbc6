/** Compiled by types.long.test.ts, and never run. */

import { reject, StrictMachine, unchecked, type Handle, type Node, type Rejection } from 'gaios';
import type { Client } from '../../../typed/client/dist/index.js';
import { useLive } from '../../../typed/client/dist/react.js';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/dist/index.js';

export class Hall extends StrictMachine {
  static readonly smId = 1;
  state = { seats: [0] };
  book = this.command(unchecked<number>(), (seat) => this.state.seats.push(seat));
  count = this.view(() => this.state.seats.length);
  seats = this.view(unchecked<{ event: string }>(), ({ event }) =>
    event ? this.state.seats : reject('NONE'),
  );
}

export class Larger extends Hall {
  name = this.view(() => 'large');
}

export class Report extends StrictSqliteMachine {
  static readonly smId = 2;
  migrations = [];
  total = this.view(() => 1, { reader: true });
}

export class Show extends StrictMachine {
  static readonly smId = 3;
  state = {};
  live = this.command(unchecked<boolean>(), () => 1);
  count = this.view(() => 1);
}

export const use = async (node: Node, client: Client, signal: AbortSignal): Promise<void> => {
  const hall = client.machine<typeof Hall>(1);
  node.machine(Larger) satisfies Handle<Hall>;
  hall.live('count', { signal }) satisfies AsyncIterable<number>;
  node.machine(Report).live('total') satisfies AsyncIterable<number>;
  for await (const seats of hall.live('seats', { event: '' }, { signal })) {
    seats satisfies number[] | Rejection<'NONE'>;
    // @ts-expect-error -- it may be a rejection
    seats satisfies number[];
  }
  // @ts-expect-error -- a command
  hall.live('book', 1);
  // @ts-expect-error -- no argument
  hall.live('seats');
  (await node.machine(Show).live(true)) satisfies number;
  // @ts-expect-error -- the class keeps its member
  void node.machine(Show).live('count');

  useLive(hall, 'count').value satisfies number | undefined;
  useLive(signal.aborted ? undefined : node.machine(Show), 'count').value satisfies number | undefined;
  // @ts-expect-error -- it may be a rejection
  useLive(hall, 'seats', { event: '' }).value satisfies number[] | undefined;
  // @ts-expect-error -- not the argument
  useLive(hall, 'seats', { event: 1 });
  // @ts-expect-error -- a command
  useLive(hall, 'book', 1);
};
