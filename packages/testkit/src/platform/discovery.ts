/** The network on which nodes with the option `discover` look for each other, in memory. */

import { GaiosError, parseAddress, type Clock } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import type { SeededRandom } from '../ports/seeded-random.ts';

/** The option `discover` of all nodes. */
export const DNS_NAME = 'app.internal:7100';

export const ipOf = (host: number): string => `10.0.${host >> 8}.${host & 255}`;

export const addressOf = (host: number): string => `${ipOf(host)}:7100`;

/** A process, as the network sees it. */
export interface HostProcess {
  readonly host: number;
  /** Where the others reach it. Default: `addressOf(host)`. */
  readonly address?: string;
  readonly clock: Clock;
  reaches(other: this): boolean;
}

interface Listener<P> {
  readonly process: P;
  answer(question: string): string;
}

const DELAY_MS = [0.2, 3] as const;

export class MemoryDiscovery<P extends HostProcess> {
  readonly #clock: Clock;
  readonly #random: SeededRandom;
  readonly #listeners = new Map<string, Listener<P>>();

  constructor(clock: Clock, random: SeededRandom) {
    this.#clock = clock;
    this.#random = random;
  }

  /** `lookUp` gives the hosts that DNS shows to this process. */
  networkOf(process: P, lookUp: () => readonly number[]): DiscoveryNetwork {
    const ip = ipOf(process.host);
    return {
      resolve: async () => {
        await this.#delay(process.clock);
        const hosts = lookUp();
        if (hosts.length === 0) throw new Error('the name has no addresses');
        return hosts.map(ipOf);
      },
      resolveSrv: () => Promise.reject(new Error('the name has no SRV records')),
      isOwn: (each) => each === ip,
      sourceFor: () => Promise.resolve(ip),
      listen: (address, answer) => {
        if (![ip, '0.0.0.0'].includes(parseAddress(address)?.host ?? ''))
          return Promise.reject(
            new GaiosError('TRANSPORT_ADDRESS', undefined, { facts: { code: 'EADDRNOTAVAIL' } }),
          );
        this.#listeners.set(process.address ?? addressOf(process.host), { process, answer });
        return Promise.resolve();
      },
      ask: (address, question, timeoutMs) => this.#ask(process, address, question, timeoutMs),
    };
  }

  close(process: P): void {
    const address = process.address ?? addressOf(process.host);
    if (this.#listeners.get(address)?.process === process) this.#listeners.delete(address);
  }

  /** Undefined if nobody listens at the address, or if `from` does not reach it. */
  listenerAt(from: P, address: string): Listener<P> | undefined {
    const listener = this.#listeners.get(address);
    return listener !== undefined && from.reaches(listener.process) ? listener : undefined;
  }

  #ask(from: P, address: string, question: string, timeoutMs: number): Promise<string> {
    const listener = this.listenerAt(from, address);
    return new Promise((resolve, reject) => {
      // An address without a process may refuse at once, or say nothing.
      const isRefused = !this.#listeners.has(address) && this.#random.chance(0.5);
      const timer = from.clock.setTimer(isRefused ? DELAY_MS[1] : timeoutMs, () =>
        reject(new Error(isRefused ? 'the connection was refused' : 'there is no answer in time')),
      );
      if (listener === undefined) return;
      this.#clock.setTimer(this.#random.between(...DELAY_MS), () => {
        if (this.listenerAt(from, address) !== listener) return;
        const answer = listener.answer(question);
        void this.#delay(from.clock).then(() => {
          timer.cancel();
          return resolve(answer);
        });
      });
    });
  }

  #delay(clock: Clock): Promise<void> {
    return new Promise((resolve) => void clock.setTimer(this.#random.between(...DELAY_MS), resolve));
  }
}
