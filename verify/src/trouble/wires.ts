/**
 * Gives the links of a test cluster a rate and a queue. Each direction is a wire that two connections share, as with the
 * default transport. A connection buffers without limit, like a socket with the transport's queue before it. Heartbeats
 * use the consensus connection, and overtake nothing that is in it.
 */

import type { Channel } from '@gaios/sm-base';
import type { TestCluster } from '@gaios/testkit/cluster';

export interface Bandwidth {
  readonly bytesPerMs: number;
  /**
   * How much the router before the wire buffers. Beyond that, the two connections take turns. With Infinity, everything waits
   * in one line, as on a transport that has a single connection.
   */
  readonly queueMs: number;
}

interface Waiting {
  bytes: number;
  readonly crossed: () => void;
}

/** A connection passes this much to the router at a time, ms. */
const SEGMENT_MS = 10;

class Wire {
  /** All bytes that were given to this wire. */
  carried = 0;
  readonly #wires: Wires;
  readonly #clock: TestCluster['clock'];
  readonly #connections: Record<Channel, Waiting[]> = { consensus: [], bulk: [] };
  #turn: Channel = 'consensus';
  #busyUntilMs = 0;
  #isFull = false;

  constructor(wires: Wires, clock: TestCluster['clock']) {
    this.#wires = wires;
    this.#clock = clock;
  }

  carry(channel: Channel, bytes: number, crossed: () => void): void {
    this.carried += bytes;
    this.#connections[channel].push({ bytes, crossed });
    if (!this.#isFull) this.#fill();
  }

  #fill(): void {
    const { bytesPerMs, queueMs } = this.#wires.bandwidth;
    const nowMs = this.#clock.monotonicMs();
    const { consensus, bulk } = this.#connections;
    while (consensus.length + bulk.length > 0 && this.#busyUntilMs - nowMs <= queueMs) {
      this.#turn = this.#turn === 'bulk' ? 'consensus' : 'bulk';
      const [first] = this.#connections[this.#turn];
      if (first === undefined) continue;
      const bytes = Math.min(first.bytes, SEGMENT_MS * bytesPerMs);
      first.bytes -= bytes;
      this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + bytes / bytesPerMs;
      if (first.bytes > 0) continue;
      this.#connections[this.#turn].shift();
      this.#clock.setTimer(this.#busyUntilMs - nowMs, first.crossed);
    }
    this.#isFull = consensus.length + bulk.length > 0;
    if (this.#isFull) this.#clock.setTimer(this.#busyUntilMs - nowMs - queueMs / 2, () => this.#fill());
  }
}

export class Wires {
  /** Of each wire. It may change at any time. */
  bandwidth: Bandwidth = { bytesPerMs: Infinity, queueMs: Infinity };
  readonly #wires = new Map<string, Wire>();

  /** Call this before a node starts. Delay and loss remain those of the cluster's network. */
  constructor({ network, clock }: TestCluster) {
    const make = network.transport.bind(network);
    network.transport = () => {
      const transport = make();
      const [send, sendUrgent] = [transport.send.bind(transport), transport.sendUrgent.bind(transport)];
      const carry = (to: number, channel: Channel, bytes: number, crossed: () => void): void => {
        if (this.bandwidth.bytesPerMs === Infinity) return crossed();
        const name = `${transport.self?.nodeId}>${to}`;
        if (!this.#wires.has(name)) this.#wires.set(name, new Wire(this, clock));
        this.#wires.get(name)?.carry(channel, bytes, crossed);
      };
      transport.send = (to, channel, payload) =>
        carry(to, channel, payload.length, () => send(to, channel, payload));
      transport.sendUrgent = (to, payload) =>
        carry(to, 'consensus', payload.length, () => sendUrgent(to, payload));
      return transport;
    };
  }

  /** The bytes that each wire has carried so far, by `from>to`. */
  get carried(): ReadonlyMap<string, number> {
    return new Map([...this.#wires].map(([name, { carried }]) => [name, carried]));
  }
}
