/** Turns the option `discover` into addresses, and asks the processes there. */

import { formatAddress, GaiosError, parseAddress, type Clock, type Random } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import { isAddress, type Discover } from '../api/engine-options.ts';
import { NODES_MAX } from '../api/limits.ts';
import { reasonOf } from '../util/errors.ts';
import { limited } from '../util/with-timeout.ts';
import { decodeInfo, type Answer, type ProcessInfo } from './process-info.ts';

export interface Found {
  readonly addresses: readonly string[];
  /** Why there are no addresses. */
  readonly problem?: string;
}

/** What has come of a question: an answer, or why there is none. */
export interface Reply {
  readonly address: string;
  readonly answer?: Answer;
  readonly problem?: string;
  /** A node answers that runs without `discover`. */
  readonly isManual?: true;
}

/** Twice as many as a cluster can have, since a rollout may list the old and the new nodes. */
export const ADDRESSES_MAX = 2 * NODES_MAX;

export class Discovery {
  readonly token: string;
  readonly #discover: Discover;
  readonly #network: DiscoveryNetwork;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  /** A lookup cannot be cancelled, so there is only one at a time. */
  #lookup: Promise<readonly string[]> | undefined;
  #answer: ((asker: ProcessInfo) => Answer) | undefined;

  constructor(
    discover: Discover,
    {
      network,
      clock,
      random,
    }: { readonly network: DiscoveryNetwork; readonly clock: Clock; readonly random: Random },
    timeoutMs: number,
  ) {
    this.token = random.nextInteger().toString(16).padStart(14, '0');
    this.#discover = discover;
    this.#network = network;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Rejects as `DiscoveryNetwork.listen` does. Until `answerWith`, whoever asks gets an empty answer. */
  listen(address: string): Promise<void> {
    return this.#network.listen(address, (question) => {
      const asker = decodeInfo(question);
      return asker === undefined ? '' : (JSON.stringify(this.#answer?.(asker)) ?? '');
    });
  }

  answerWith(answer: (asker: ProcessInfo) => Answer): void {
    this.#answer = answer;
  }

  /** Never rejects. */
  async lookUp(): Promise<Found> {
    this.#lookup ??= this.#addresses().finally(() => (this.#lookup = undefined));
    const timeoutError = (): GaiosError => new GaiosError('TIMEOUT', 'there is no answer in time');
    try {
      const addresses = await limited(this.#clock, this.#lookup, {
        timeoutMs: this.#timeoutMs,
        facts: {},
        timeoutError,
      });
      return { addresses: [...new Set(addresses)] };
    } catch (error) {
      return { addresses: [], problem: reasonOf(error) };
    }
  }

  /** Never rejects. */
  async ask(address: string, info: ProcessInfo): Promise<Reply> {
    try {
      const text = await this.#network.ask(address, JSON.stringify(info), this.#timeoutMs);
      if (text === undefined) return { address, isManual: true, problem: 'it runs without `discover`' };
      const answer = decodeInfo(text);
      return answer === undefined ? { address, problem: 'it is starting' } : { address, answer };
    } catch (error) {
      return { address, problem: reasonOf(error) };
    }
  }

  async #addresses(): Promise<readonly string[]> {
    const discover = this.#discover;
    const addresses: unknown = await (typeof discover === 'function'
      ? discover()
      : this.#resolve([discover].flat()));
    if (Array.isArray(addresses) && addresses.length <= ADDRESSES_MAX && addresses.every(isAddress))
      return addresses;
    throw new GaiosError(
      'INVALID_ARGUMENT',
      `it must give a list of at most ${ADDRESSES_MAX} addresses, each host:port`,
    );
  }

  /** A name in a list stays a name, unless it has several addresses. It outlasts its IP address, and certificates have it. */
  async #resolve(entries: readonly string[]): Promise<string[]> {
    const expand = async (entry: string): Promise<string[]> => {
      const { host, port } = parseAddress(entry)!;
      return (await this.#network.resolve(host)).map((ip) => formatAddress({ host: ip, port }));
    };
    if (entries.length === 1) return expand(entries[0]!);
    const all = await Promise.all(entries.map((entry) => expand(entry).catch(() => [])));
    return all.flatMap((addresses, at) => (addresses.length > 1 ? addresses : entries[at]!));
  }
}
