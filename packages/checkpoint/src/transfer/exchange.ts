/**
 * Transfers the checkpoints of one group in both directions. Dispatches messages to the `Provider` and the `Fetcher`.
 */

import { Fetcher, type FetcherPorts } from './fetcher.ts';
import type { CheckpointMessage, CheckpointMessageKind, CheckpointMessageOf } from './messages.ts';
import type { TransferOptions } from '../base/options.ts';
import { Provider, type ProviderPorts } from './provider.ts';

export interface ExchangePorts extends FetcherPorts, ProviderPorts {}

type Handlers = {
  readonly [K in CheckpointMessageKind]: (from: number, message: CheckpointMessageOf<K>) => void;
};

export class CheckpointExchange {
  readonly provider: Provider;
  readonly fetcher: Fetcher;
  readonly #handlers: Handlers;

  constructor(ports: ExchangePorts, options: TransferOptions) {
    const provider = new Provider(ports, options);
    const fetcher = new Fetcher(ports, options);
    this.provider = provider;
    this.fetcher = fetcher;
    this.#handlers = {
      AskForCheckpoint: (from, message) => provider.ask(from, message),
      CheckpointOffer: (from, message) => fetcher.offered(from, message),
      TakeCheckpoint: (from, message) => provider.take(from, message),
      SendFile: (from, message) => fetcher.received(from, message),
      SendFileAck: (from, message) => provider.received(from, message),
      AskForHashes: (from, message) => fetcher.received(from, message),
      BlockHashes: (from, message) => provider.received(from, message),
      RefuseCheckpoint: (from, message) => fetcher.received(from, message),
      InstalledCheckpoint: (from, message) => provider.installed(from, message),
    };
  }

  receive(from: number, message: CheckpointMessage): void {
    (this.#handlers[message.kind] as (from: number, message: CheckpointMessage) => void)(from, message);
  }

  /** Call when there is a new connection to a peer, so that messages lost with the old connection are sent again. */
  reconnected(peer: number): void {
    this.provider.reconnected(peer);
    this.fetcher.reconnected(peer);
  }

  /** Stops all transfers of the group. When the promise resolves, nothing is sent, received or written any more. */
  async stop(): Promise<void> {
    this.provider.stop();
    await this.fetcher.stop();
  }
}
