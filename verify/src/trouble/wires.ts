/**
 * Gives the links of a test cluster a rate and a queue. Each direction is a wire that two connections share, as with the
 * default transport. A connection buffers without limit, like a socket with the transport's queue before it. Heartbeats
 * use the consensus connection, and overtake nothing that is in it. A node can also have a port, which is one wire for all
 * that it sends.
 */

import type { Channel } from '@gaios/sm-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';

export interface Bandwidth {
  readonly bytesPerMs: number;
  /**
   * How much the router before the wire buffers. Beyond that, the connections take turns. With Infinity, everything waits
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
/** The largest payload that passes a link with a wrong MTU. */
const PACKET_BYTES = 1_400;

class Wire {
  /** All bytes that were given to this wire. */
  carried = 0;
  readonly #bandwidth: () => Bandwidth;
  readonly #clock: BaseCluster['clock'];
  readonly #connections = new Map<string, Waiting[]>();
  /** The connections that have something to send, in the order of their turns. */
  readonly #turns: Waiting[][] = [];
  #busyUntilMs = 0;
  #isFull = false;

  constructor(bandwidth: () => Bandwidth, clock: BaseCluster['clock']) {
    this.#bandwidth = bandwidth;
    this.#clock = clock;
  }

  carry(connection: string, bytes: number, crossed: () => void): void {
    this.carried += bytes;
    const waiting = this.#connections.get(connection) ?? [];
    this.#connections.set(connection, waiting);
    if (waiting.push({ bytes, crossed }) === 1) this.#turns.push(waiting);
    if (!this.#isFull) this.#fill();
  }

  #fill(): void {
    const { bytesPerMs, queueMs } = this.#bandwidth();
    const nowMs = this.#clock.monotonicMs();
    while (this.#turns.length > 0 && this.#busyUntilMs - nowMs <= queueMs) {
      const waiting = this.#turns.shift() as Waiting[];
      // TCP carries a stream of bytes, so small messages share a segment.
      for (let room = SEGMENT_MS * bytesPerMs; room > 0 && waiting.length > 0;) {
        const first = waiting[0] as Waiting;
        const bytes = Math.min(first.bytes, room);
        room -= bytes;
        first.bytes -= bytes;
        this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + bytes / bytesPerMs;
        if (first.bytes === 0)
          this.#clock.setTimer(this.#busyUntilMs - nowMs, (waiting.shift() as Waiting).crossed);
      }
      if (waiting.length > 0) this.#turns.push(waiting);
    }
    this.#isFull = this.#turns.length > 0;
    if (this.#isFull) this.#clock.setTimer(this.#busyUntilMs - nowMs - queueMs / 2, () => this.#fill());
  }
}

export class Wires {
  /** Of each wire. It may change at any time. */
  bandwidth: Bandwidth = { bytesPerMs: Infinity, queueMs: Infinity };
  /** The nodes that have a port, each with its bandwidth. */
  readonly ports = new Map<number, Bandwidth>();
  /** The directions with a wrong MTU, as `from>to`. A connection delivers nothing from its first large payload on, until `deliverLargePackets` is called. */
  readonly losesLargePackets = new Set<string>();
  readonly #wires = new Map<string, Wire>();
  readonly #stuck = new Map<string, (() => void)[]>();

  /** Call this before a node starts. Delay and loss remain those of the cluster's network. */
  constructor({ network, clock }: BaseCluster) {
    const make = network.transport.bind(network);
    network.transport = () => {
      const transport = make();
      const [send, sendUrgent] = [transport.send.bind(transport), transport.sendUrgent.bind(transport)];
      const carry = (to: number, channel: Channel, bytes: number, crossed: () => void): void => {
        const from = transport.self?.nodeId ?? 0;
        const connection = `${from}>${to} ${channel}`;
        if (
          bytes > PACKET_BYTES &&
          this.losesLargePackets.has(`${from}>${to}`) &&
          !this.#stuck.has(connection)
        )
          this.#stuck.set(connection, []);
        if (this.#stuck.get(connection)?.push(crossed) !== undefined) return;
        const bandwidth = (): Bandwidth => this.ports.get(from) ?? this.bandwidth;
        if (bandwidth().bytesPerMs === Infinity) return crossed();
        const name = this.ports.has(from) ? `${from}>all` : `${from}>${to}`;
        if (!this.#wires.has(name)) this.#wires.set(name, new Wire(bandwidth, clock));
        this.#wires.get(name)?.carry(connection, bytes, crossed);
      };
      transport.send = (to, channel, payload) =>
        carry(to, channel, payload.length, () => send(to, channel, payload));
      transport.sendUrgent = (to, payload) =>
        carry(to, 'consensus', payload.length, () => sendUrgent(to, payload));
      return transport;
    };
  }

  widenPorts(): void {
    for (const nodeId of this.ports.keys()) this.ports.set(nodeId, { bytesPerMs: 1e6, queueMs: 1 });
  }

  /** Makes all ports fast, and lets the stuck connections deliver. */
  mend(): void {
    this.widenPorts();
    this.deliverLargePackets();
  }

  deliverLargePackets(): void {
    this.losesLargePackets.clear();
    for (const crossed of [...this.#stuck.values()].flat()) crossed();
    this.#stuck.clear();
  }

  /** The bytes that each wire has carried so far, by `from>to`. */
  get carried(): ReadonlyMap<string, number> {
    return new Map([...this.#wires].map(([name, { carried }]) => [name, carried]));
  }
}
