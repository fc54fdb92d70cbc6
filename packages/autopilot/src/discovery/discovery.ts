/** Asks other processes who they are, and answers them. Notes what those exchanges prove about this node's addresses. */

import { reasonOf, type Discover } from '@gaios/engine/internal';
import { isSameAddress } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import { Lookup, type LookupPorts } from './lookup.ts';
import { decodeInfo, type Answer, type ProcessInfo } from './process-info.ts';

/** What has come of a question: an answer, or why there is none. */
export interface Reply {
  readonly address: string;
  readonly answer?: Answer;
  readonly problem?: string;
  /** A node answers that runs without `discover`. */
  readonly isManual?: true;
}

export class Discovery {
  readonly token: string;
  readonly lookup: Lookup;
  /** The addresses at which this node has reached itself. */
  readonly ownAddresses = new Set<string>();
  /** The last advertised address at which another node has reached this one. */
  reachedAt: string | undefined;
  readonly #network: DiscoveryNetwork;
  readonly #timeoutMs: number;
  #answer: ((asker: ProcessInfo) => Answer) | undefined;

  constructor(discover: Discover, ports: LookupPorts, silentAfterMs: number) {
    this.token = ports.random.nextInteger().toString(16).padStart(14, '0');
    this.lookup = new Lookup(discover, ports, silentAfterMs);
    this.#network = ports.network;
    this.#timeoutMs = silentAfterMs / 2;
  }

  /** Rejects as `DiscoveryNetwork.listen` does. Until `answerWith`, other nodes get an empty answer. */
  listen(address: string): Promise<void> {
    return this.#network.listen(address, (question) => {
      const asker = decodeInfo(question);
      if (asker?.token === this.token) return question;
      const answer = asker && this.#answer?.(asker);
      if (answer === undefined) return '';
      if (isSameAddress(asker?.dialled, answer.address)) this.reachedAt = answer.address;
      return JSON.stringify(answer);
    });
  }

  answerWith(answer: (asker: ProcessInfo) => Answer): void {
    this.#answer = answer;
  }

  /** Never rejects. */
  async ask(address: string, info: ProcessInfo): Promise<Reply> {
    try {
      const question = JSON.stringify({ ...info, dialled: address });
      const text = await this.#network.ask(address, question, this.#timeoutMs);
      if (text === undefined) return { address, isManual: true, problem: 'it runs without `discover`' };
      const answer = decodeInfo(text);
      if (answer?.token === this.token) this.ownAddresses.add(address);
      else this.ownAddresses.delete(address);
      return answer === undefined ? { address, problem: 'it is starting' } : { address, answer };
    } catch (error) {
      return { address, problem: reasonOf(error) };
    }
  }
}
