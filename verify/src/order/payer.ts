/** A caller that follows the manual: after the outcome `unknown` it reads, and pays again only if it does not see the payment. */

import type { Clock } from '@gaios/sm-base';
import type { SeededRandom } from '@gaios/testkit-base';
import { violated } from '@gaios/testkit-base/internal';
import { CallError } from 'gaios/engine';
import type { Client } from '../link/typed-link.ts';
import type { Patience } from '../harness/refusals.ts';
import { CallerHistory, type Command, type OrderChecker } from './checker.ts';
import { FIRST_LEDGER, ON_BYTES, SECOND_LEDGER } from './machines.ts';

export const GROUP = 1;
export const SM_IDS = [ON_BYTES, FIRST_LEDGER, SECOND_LEDGER] as const;
/** The timeout of a call that must get through. */
const PATIENT = { timeoutMs: 120_000 };

/** A caller names a timeout, aborts its signal after a time, or both. */
export interface CallPattern {
  readonly timeoutMs?: number;
  readonly leavesAfterMs?: number;
}

export interface Ledger {
  pay(id: string, options: Patience): Promise<unknown>;
  times(payment: string, options: Patience): Promise<unknown>;
}

export interface PayerParts {
  readonly name: string;
  readonly caller: Pick<Client, 'machine' | 'stateMachine'>;
  readonly clock: Clock;
  readonly random: SeededRandom;
  readonly checker: OrderChecker;
  readonly patterns: readonly CallPattern[];
  /** How long it waits before it reads, ms. */
  readonly thinkMs: number;
  readonly count: (what: string) => void;
  readonly tell: (text: string) => void;
  /** In a run without faults: how long a cancellation may take to reach the admission queue, ms. */
  readonly cancelMs: number | undefined;
}

export class Payer {
  readonly history = new CallerHistory();
  /** The machine of each payment. */
  readonly payments = new Map<string, number>();
  readonly name: string;
  readonly #parts: PayerParts;

  constructor(parts: PayerParts) {
    this.#parts = parts;
    this.name = parts.name;
  }

  /** Makes one payment, exactly once. */
  async pay(smId: number): Promise<void> {
    const { random, patterns, checker, count, clock, thinkMs } = this.#parts;
    const payment = `${this.name}-${this.payments.size + 1}`;
    this.payments.set(payment, smId);
    for (let attempt = 1; ; attempt++) {
      const id = `${payment} ${attempt}`;
      const outcome = await this.#command(smId, id, attempt <= 2 ? random.pick(patterns) : PATIENT);
      if (outcome === 'executed') return;
      if (outcome === 'not-executed') continue;
      // For example, it releases a lock, or looks at something else first.
      const next = random.pick(['command', 'view', 'nothing']);
      if (next === 'command') await this.#command(random.pick(SM_IDS), `other ${id}`, PATIENT);
      if (thinkMs > 0) await new Promise<void>((resolve) => void clock.setTimer(thinkMs, resolve));
      if (next === 'view') await this.times(random.pick(SM_IDS), payment);
      if ((await this.times(smId, payment)) > 0) return count('seen after unknown');
      checker.missed(id);
      count('repeated after unknown');
    }
  }

  /** How often a payment was made. No command of this machine that had ended with `unknown` before may run after this view. */
  async times(smId: number, payment: string): Promise<number> {
    const { checker, cancelMs } = this.#parts;
    for (;;) {
      const before = this.history.unknown.filter((command) => command.smId === smId);
      try {
        const times = await this.#ledger(smId).times(payment, cancelMs === undefined ? PATIENT : {});
        for (const { id } of before) checker.forbid(id, 'a later view of its caller had returned');
        return times as number;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        if (cancelMs !== undefined && !this.history.wasRefused)
          violated('liveness', `a view of ${this.name} has failed without a fault: ${error.message}`);
      }
    }
  }

  async #command(
    smId: number,
    id: string,
    { timeoutMs, leavesAfterMs }: CallPattern,
  ): Promise<Command['outcome']> {
    const { clock, count, tell } = this.#parts;
    const { commands, unknown } = this.history;
    const isOrdered = smId !== ON_BYTES;
    const command: Command = { id, smId, isOrdered, unknownBefore: unknown.length, outcome: undefined };
    const leaving = leavesAfterMs === undefined ? undefined : new AbortController();
    const timer = leaving && clock.setTimer(leavesAfterMs as number, () => leaving.abort());
    commands.push(command);
    tell(`calls ${id} of machine ${smId}`);
    try {
      await this.#ledger(smId).pay(id, { timeoutMs, signal: leaving?.signal });
      command.outcome = 'executed';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      command.outcome = error.outcome;
      if (error.outcome === 'unknown') {
        unknown.push(command);
        command.calledAtUnknown = commands.length;
      }
      if (error.code === 'ABORTED') this.#watchCancellation(id);
      else this.history.wasRefused = true;
      count(`${error.code}, ${error.outcome}`);
    }
    timer?.cancel();
    tell(`${id} ends as ${command.outcome}`);
    return command.outcome;
  }

  /** An urgent command passes the admission queue, but not the log. So a cancelled command that runs after it was still in the admission queue. */
  #watchCancellation(id: string): void {
    const { clock, checker, cancelMs } = this.#parts;
    if (cancelMs === undefined) return;
    const probe = (): Promise<void> =>
      this.#ledger(FIRST_LEDGER, true)
        .pay(`probe ${id}`, PATIENT)
        .then(() => checker.forbid(id, 'it had been cancelled while it waited in the admission queue'));
    clock.setTimer(cancelMs, () => void probe().catch(() => {}));
  }

  #ledger(smId: number, urgent = false): Ledger {
    const { caller } = this.#parts;
    if (smId !== ON_BYTES) return caller.machine(smId, { groupIdx: GROUP, urgent }) as unknown as Ledger;
    const handle = caller.stateMachine(ON_BYTES, { groupIdx: GROUP });
    return {
      pay: (id, options) => handle.propose(Buffer.from(id), options),
      times: (payment, options) => handle.read(payment, options),
    };
  }
}
