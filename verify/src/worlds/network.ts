/** Gives the network of a test cluster the routes and the trouble of a world. */

import type { Channel } from '@gaios/sm-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import type { Route, Trouble, World } from './world.ts';

type Clock = BaseCluster['clock'];

const PACKET_BYTES = 1_400;
/** A connection has a bottleneck for this long at a time, ms. */
const TURN_MS = 5;
/** How long the default transport keeps a connection on which nothing arrives, ms. */
const STUCK_MS: Record<Channel, number> = { consensus: 1_000, bulk: 8_000 };

interface Waiting {
  bytes: number;
  readonly crossed: () => void;
}

/** A line with a rate. Its connections take turns, and each buffers without limit. */
class Bottleneck {
  readonly #clock: Clock;
  readonly #bytesPerMs: number;
  readonly #queues = new Map<string, Waiting[]>();
  /** The queues that are not empty. The first one is being served. */
  readonly #turns: Waiting[][] = [];

  constructor(clock: Clock, bytesPerMs: number) {
    this.#clock = clock;
    this.#bytesPerMs = bytesPerMs;
  }

  carry(connection: string, bytes: number, crossed: () => void): void {
    const queue = this.#queues.get(connection) ?? [];
    this.#queues.set(connection, queue);
    if (queue.push({ bytes, crossed }) === 1 && this.#turns.push(queue) === 1) this.#serve();
  }

  #serve(): void {
    const [queue] = this.#turns;
    const first = queue?.[0];
    if (queue === undefined || first === undefined) return;
    const bytes = Math.min(first.bytes, Math.max(PACKET_BYTES, TURN_MS * this.#bytesPerMs));
    this.#clock.setTimer(bytes / this.#bytesPerMs, () => {
      first.bytes -= bytes;
      if (first.bytes === 0) queue.shift()?.crossed();
      this.#turns.shift();
      if (queue.length > 0) this.#turns.push(queue);
      this.#serve();
    });
  }
}

/**
 * The slow start of one TCP connection (RFC 6928): ten packets in the first round trip, and twice as many after each round
 * trip that has used them up. The window never shrinks, so no real connection is faster.
 */
class SlowStart {
  readonly #clock: Clock;
  readonly #roundTripMs: number;
  readonly #queue: Waiting[] = [];
  #windowBytes = 10 * PACKET_BYTES;
  #roundEndMs = 0;
  /** What may still be sent in this round trip. */
  #leftBytes = 0;

  constructor(clock: Clock, roundTripMs: number) {
    this.#clock = clock;
    this.#roundTripMs = roundTripMs;
  }

  carry(bytes: number, crossed: () => void): void {
    if (this.#queue.push({ bytes, crossed }) > 1) return;
    if (this.#clock.monotonicMs() >= this.#roundEndMs) this.#beginRound();
    this.#send();
  }

  #beginRound(): void {
    this.#roundEndMs = this.#clock.monotonicMs() + this.#roundTripMs;
    this.#leftBytes = this.#windowBytes;
  }

  #send(): void {
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      if (first.bytes > this.#leftBytes) {
        first.bytes -= this.#leftBytes;
        this.#windowBytes *= 2;
        this.#clock.setTimer(this.#roundEndMs - this.#clock.monotonicMs(), () => {
          this.#beginRound();
          this.#send();
        });
        return;
      }
      this.#leftBytes -= first.bytes;
      this.#queue.shift();
      first.crossed();
    }
  }
}

export const routeOf = (
  { hosts, routes }: Pick<World, 'hosts' | 'routes'>,
  from: number,
  to: number,
): Route => routes[hosts[from - 1]!.region]![hosts[to - 1]!.region]!;

export class Network {
  readonly #clock: Clock;
  /** The directions that have a rate, by `from>to`. */
  readonly #links = new Map<string, Bottleneck>();
  /** By `from>to channel`. */
  readonly #connections = new Map<string, SlowStart>();
  /** When each connection that has lost a packet is replaced. */
  readonly #stuckUntilMs = new Map<string, number>();
  #trouble: Trouble | undefined;
  #throttledPort: Bottleneck | undefined;

  /** Call this before a node starts. */
  constructor({ network, clientNetwork, clock, nodeIds }: BaseCluster, world: World) {
    this.#clock = clock;
    clientNetwork.delayMs = [world.clientDelayMs, 1.05 * world.clientDelayMs];
    for (const from of nodeIds)
      for (const to of nodeIds) {
        const { delayMs, bytesPerMs } = routeOf(world, from, to);
        network.setLink(from, to, { delayMs: [delayMs, 1.05 * delayMs] });
        for (const channel of ['consensus', 'bulk'])
          this.#connections.set(`${from}>${to} ${channel}`, new SlowStart(clock, 2 * delayMs));
        if (bytesPerMs !== undefined) this.#links.set(`${from}>${to}`, new Bottleneck(clock, bytesPerMs));
      }
    const make = network.transport.bind(network);
    network.transport = () => {
      const transport = make();
      const [send, sendUrgent] = [transport.send.bind(transport), transport.sendUrgent.bind(transport)];
      transport.send = (to, channel, payload) =>
        this.#carry(transport.self!.nodeId, to, channel, payload, () => send(to, channel, payload));
      // Heartbeats use the consensus connection, and overtake nothing that is in it.
      transport.sendUrgent = (to, payload) =>
        this.#carry(transport.self!.nodeId, to, 'consensus', payload, () => sendUrgent(to, payload));
      return transport;
    };
  }

  begin(trouble: Trouble): void {
    this.#trouble = trouble;
    if (trouble.kind === 'throttled') this.#throttledPort = new Bottleneck(this.#clock, trouble.bytesPerMs);
  }

  #carry(from: number, to: number, channel: Channel, { length }: Uint8Array, send: () => void): void {
    this.#connections
      .get(`${from}>${to} ${channel}`)
      ?.carry(length, () => this.#route(from, to, channel, length, send));
  }

  #route(from: number, to: number, channel: Channel, length: number, send: () => void): void {
    const link = this.#links.get(`${from}>${to}`);
    const cross = link === undefined ? send : () => link.carry(channel, length, send);
    if (this.#trouble?.nodeId !== from) return cross();
    const connection = `${to} ${channel}`;
    if (this.#throttledPort !== undefined) return this.#throttledPort.carry(connection, length, cross);
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < (this.#stuckUntilMs.get(connection) ?? 0)) return;
    if (length <= PACKET_BYTES) return cross();
    this.#stuckUntilMs.set(connection, nowMs + STUCK_MS[channel]);
  }
}
