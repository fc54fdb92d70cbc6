/** The connections between clients and nodes, in memory and in virtual time. Like TCP, each keeps its order. */

import type { FrameHandlers, FrameSocket } from '@gaios/proto/client';
import type { ClientListener } from '@gaios/services/internal';
import type { SeededRandom } from './seeded-random.ts';
import type { VirtualClock } from './virtual-clock.ts';

type Accept = Parameters<ClientListener['listen']>[0];

/** One direction of a connection. */
interface Lane {
  /** Frames, or the reason why the connection has ended. */
  readonly queue: (Uint8Array | string)[];
  bytes: number;
  lastDueMs: number;
  /** How many at the head of the queue have travelled long enough. */
  arrived: number;
  receiver: FrameHandlers | undefined;
  isEnded: boolean;
}

interface Link {
  readonly client: string;
  readonly nodeId: number;
  readonly up: Lane;
  readonly down: Lane;
}

export interface FrameSeen {
  readonly client: string;
  readonly nodeId: number;
  readonly to: 'node' | 'client';
  readonly frame: Uint8Array;
}

export class MemoryClientNetwork {
  /** Latency, ms, uniform between the two. */
  delayMs: readonly [number, number] = [0.1, 0.5];
  /** The bandwidth of each connection, in each direction. */
  bytesPerMs = Infinity;
  /** Called for each frame that is sent. */
  observe: ((seen: FrameSeen) => void) | undefined;
  readonly #clock: VirtualClock;
  readonly #random: SeededRandom;
  readonly #listeners = new Map<number, Accept>();
  readonly #links = new Set<Link>();
  /** As `nodeId client`, where the client may be `*`. */
  readonly #blocked = new Set<string>();

  constructor(clock: VirtualClock, random: SeededRandom) {
    this.#clock = clock;
    this.#random = random;
  }

  urlOf(nodeId: number): string {
    return `ws://node-${nodeId}:7300`;
  }

  /** For `ports.clients` of one process of a node. */
  listener(nodeId: number): ClientListener {
    return {
      url: this.urlOf(nodeId),
      listen: (accept) => void this.#listeners.set(nodeId, accept),
      close: () => Promise.resolve(void this.#listeners.delete(nodeId)),
    };
  }

  /** For `ports.openSocket` of a client. Its name is the address that nodes see. */
  opener(client: string): (url: string, handlers: FrameHandlers) => FrameSocket {
    return (url, handlers) => {
      const nodeId = Number(/\/\/node-(\d+):/.exec(url)?.[1] ?? 0);
      const link = { client, nodeId, up: newLane(undefined), down: newLane(handlers) };
      this.#links.add(link);
      return this.#socket(link, link.up, link.down);
    };
  }

  /** Holds back everything between a node and one client, or all, until `heal`. Neither side is told. */
  block(nodeId: number, client = '*'): void {
    this.#blocked.add(`${nodeId} ${client}`);
  }

  heal(): void {
    this.#blocked.clear();
    for (const link of this.#links)
      for (const lane of [link.up, link.down]) this.#clock.defer(() => this.#deliver(link, lane));
  }

  /** Breaks the connections of a node with one client, or all. Frames under way are lost, and both sides are told. */
  reset(nodeId: number, client?: string): void {
    for (const link of this.#links) {
      if (link.nodeId !== nodeId || (client ?? link.client) !== link.client) continue;
      for (const lane of [link.up, link.down]) {
        lane.queue.fill('the connection was reset');
        this.#send(link, lane, 'the connection was reset');
      }
    }
  }

  /** Ends the process of a node. */
  crash(nodeId: number): void {
    this.#listeners.delete(nodeId);
    for (const link of this.#links) if (link.nodeId === nodeId) link.up.isEnded = true;
    this.reset(nodeId);
  }

  #socket(link: Link, out: Lane, back: Lane): FrameSocket {
    const { client, nodeId } = link;
    return {
      send: (frame) => {
        if (back.isEnded) return;
        this.observe?.({ client, nodeId, to: out === link.up ? 'node' : 'client', frame });
        out.bytes += frame.length;
        this.#send(link, out, Uint8Array.from(frame));
      },
      close: () => {
        back.isEnded = true;
        this.#send(link, out, 'the connection was closed');
      },
      get bufferedBytes() {
        return out.bytes;
      },
    };
  }

  #send(link: Link, lane: Lane, item: Uint8Array | string): void {
    const nowMs = this.#clock.monotonicMs();
    lane.queue.push(item);
    lane.lastDueMs = Math.max(lane.lastDueMs, nowMs + this.#random.between(...this.delayMs));
    lane.lastDueMs += item.length / this.bytesPerMs;
    this.#clock.setTimer(lane.lastDueMs - nowMs, () => {
      lane.arrived++;
      this.#deliver(link, lane);
    });
  }

  #deliver(link: Link, lane: Lane): void {
    const { client, nodeId } = link;
    if (this.#blocked.has(`${nodeId} *`) || this.#blocked.has(`${nodeId} ${client}`)) return;
    for (; lane.arrived > 0 && !lane.isEnded; lane.arrived--) {
      const item = lane.queue.shift() as Uint8Array | string;
      const socket = (): FrameSocket => this.#socket(link, link.down, link.up);
      lane.receiver ??= this.#listeners.get(nodeId)?.(socket(), client);
      if (lane.receiver === undefined) {
        lane.isEnded = true;
        this.#send(link, link.down, 'the connection was refused');
      } else if (typeof item === 'string') {
        lane.isEnded = true;
        lane.receiver.closed(item);
      } else {
        lane.bytes -= item.length;
        lane.receiver.received(item);
      }
    }
    if (link.up.isEnded && link.down.isEnded) this.#links.delete(link);
  }
}

const newLane = (receiver: FrameHandlers | undefined): Lane => ({
  queue: [],
  bytes: 0,
  lastDueMs: 0,
  arrived: 0,
  receiver,
  isEnded: false,
});
