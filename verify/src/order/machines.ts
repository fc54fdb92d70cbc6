/** The machines of the workload `order`. Each counts how often a payment was made, and tells the checker of each command. */

import { StateMachine, type Clock } from '@gaios/sm-base';
import { StrictMachine, unchecked } from '../link/typed-link.ts';

export const [ON_BYTES, FIRST_LEDGER, SECOND_LEDGER] = [1, 2, 3];

/** An id is a payment and the number of the call that makes it, such as `ann-7 2`. */
export const paymentOf = (id: string): string => id.split(' ')[0] as string;

export interface Witness {
  readonly executed: (id: string) => void;
  readonly clock: () => Clock;
  /** How long a value on bytes takes. */
  readonly costMs: number;
}

class Payments extends StateMachine<undefined> {
  readonly smId = ON_BYTES;
  readonly #times = new Map<string, number>();
  readonly #witness: Witness;

  constructor(witness: Witness) {
    super();
    this.#witness = witness;
  }

  async execute(value: Uint8Array): Promise<undefined> {
    const { executed, clock, costMs } = this.#witness;
    const id = Buffer.from(value).toString();
    executed(id);
    this.#times.set(paymentOf(id), this.query(paymentOf(id)) + 1);
    await new Promise<void>((resolve) => void clock().setTimer(costMs, resolve));
  }

  override query(payment: unknown): number {
    return this.#times.get(payment as string) ?? 0;
  }
}

const ledgerOf = (smId: number, { executed }: Witness): StateMachine => {
  class Ledger extends StrictMachine {
    static readonly smId = smId;
    state = { times: new Map<string, number>() };
    pay = this.command(unchecked<string>(), (id) => {
      executed(id);
      this.state.times.set(paymentOf(id), (this.state.times.get(paymentOf(id)) ?? 0) + 1);
    });
    times = this.view(unchecked<string>(), (payment) => this.state.times.get(payment) ?? 0);
  }
  return new Ledger();
};

export const machinesOf = (witness: Witness): StateMachine[] => [
  new Payments(witness),
  ledgerOf(FIRST_LEDGER, witness),
  ledgerOf(SECOND_LEDGER, witness),
];
