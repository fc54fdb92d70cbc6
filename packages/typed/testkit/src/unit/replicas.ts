/** All replicas of a unit test, with the work of their leaders: it moves the time, and delivers messages. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { invalid, type MachineTarget } from '@gaios/handles/internal';
import { busyChannels, waitingIn, type Channel, type ChannelStep } from '@gaios/machine';
import type { Release } from '@gaios/machine/internal';
import { API_LEVEL } from '@gaios/releases/internal';
import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base/util/internal';
import { construct, isOnSqlite } from '../sim/objects.ts';
import type { SimulatedClass } from '../sim/machine-options.ts';
import { SingleReplica, type Shared } from './single-replica.ts';

/** No test runner can interrupt a synchronous loop, so endless work at one moment has to fail by itself. */
const ROUNDS_MAX = 20_000;

export class Replicas implements Shared {
  readonly release: Release;
  readonly random: SeededRandom;
  readonly failures: Shared['failures'] = [];
  readonly events: Shared['events'] = [];
  /** Those that were used, by `groupIdx/smId`. */
  readonly all = new Map<string, SingleReplica>();
  /** Each is called once, after the next change. */
  readonly watchers: (() => void)[] = [];
  nowMs: number;
  readonly #groupCount: number;
  #folder: string | undefined;
  #isClosed = false;

  constructor(classes: Release['classes'], options: Record<'seed' | 'nowMs' | 'groupCount', number>) {
    this.release = { hash: 'imported', bytes: new Uint8Array(), level: API_LEVEL, classes };
    this.random = new SeededRandom(options.seed);
    this.nowMs = options.nowMs;
    this.#groupCount = options.groupCount;
  }

  at({ groupIdx, smId }: MachineTarget): SingleReplica {
    const refusal = this.#refusal({ groupIdx, smId });
    if (refusal !== undefined) throw refusal;
    const key = `${groupIdx}/${smId}`;
    if (!this.all.has(key)) {
      const Class = this.release.classes.get(smId) as unknown as SimulatedClass;
      const folder = isOnSqlite(Class) ? (this.#folder ??= mkdtempSync(join(tmpdir(), 'gaios-test-'))) : '';
      this.all.set(key, new SingleReplica(construct(Class, folder), groupIdx, this));
    }
    return this.all.get(key) as SingleReplica;
  }

  /** Stops at each timer, so that its handler sees its own time. */
  advance(ms: number): void {
    if (this.#isClosed) throw closed();
    const endMs = this.nowMs + ms;
    for (let rounds = 0; rounds < ROUNDS_MAX; rounds++) {
      const idleMs = Math.min(...Array.from(this.all.values(), (each) => each.idleMs));
      if (idleMs > 0 && this.nowMs === endMs) return this.settle();
      const byMs = Math.min(idleMs, endMs - this.nowMs);
      if (byMs > 0) rounds = 0;
      this.nowMs += byMs;
      for (const each of this.all.values()) each.passed(byMs);
      this.#deliverAll();
    }
    throw invalid(`a timer has set itself again ${ROUNDS_MAX} times without a delay, so no time can pass`);
  }

  /** Ends each change. @throws GaiosError COMMAND_FAILED for a failure that a node would only log */
  settle(): void {
    this.#deliverAll();
    for (const wake of this.watchers.splice(0)) wake();
    const [first] = this.failures.splice(0);
    if (first === undefined) return;
    const { message, name, cause } = first;
    throw new GaiosError('COMMAND_FAILED', message, { facts: { name }, cause, outcome: 'executed' });
  }

  close(): void {
    this.#isClosed = true;
    for (const wake of this.watchers.splice(0)) wake();
    for (const { replica } of this.all.values()) replica.release();
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }

  #deliverAll(): void {
    for (let rounds = 0; rounds < ROUNDS_MAX; rounds++) {
      const busy = [...this.all.values()].flatMap((from) =>
        from.read(busyChannels).map((to) => ({ from, to })),
      );
      if (busy.length === 0) return;
      for (const { from, to } of busy)
        from.execute({
          kind: 'channel',
          to: { groupIdx: to.groupIdx, smId: to.smId },
          ...this.#step(from, to),
        });
    }
    throw invalid(`the machines are still sending messages after ${ROUNDS_MAX} rounds of deliveries`);
  }

  #step(sender: SingleReplica, channel: Channel): ChannelStep {
    const { life, previous, concluded, sent } = channel;
    const code = this.#refusal(channel)?.code;
    if (code !== undefined) return { step: 'refuse', code, upTo: sent };
    if (life === undefined) return { step: 'bind', life: 0 };
    const first = sender.read((store) => [...waitingIn(store, { ...channel, sent: concluded + 1 })]);
    const messages = first.map(({ id, name, payload }) => [id, name, payload, 0] as const);
    const delivery = { from: { life, ...sender.target }, previous, number: concluded + 1, messages };
    const receipt = this.at(channel).resultOf({ kind: 'delivery', ...delivery }) as {
      outcomes: [Uint8Array];
    };
    return { step: 'delivered', outcomes: first.map(({ id }) => [id, receipt.outcomes[0]]) };
  }

  #refusal({ groupIdx, smId }: MachineTarget): GaiosError | undefined {
    if (this.#isClosed) return closed();
    if (groupIdx >= this.#groupCount)
      return new GaiosError('UNKNOWN_GROUP', `there is no group ${groupIdx}: raise the option groupCount`);
    if (this.release.classes.has(smId)) return undefined;
    return new GaiosError('UNKNOWN_STATE_MACHINE', `pass the class of machine ${smId} to TestMachines, too`);
  }
}

const closed = (): GaiosError => new GaiosError('CLOSED', 'these TestMachines are closed');
