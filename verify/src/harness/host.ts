/** A computer outside the cluster, with its clock, its connections and their faults. It runs one client at a time. */

import type { ConnectOptions } from '@gaios/client-base/internal';
import type { ClientListener, ClientsOptions } from '@gaios/services/internal';
import type { Clock } from '@gaios/sm-base';
import type { SeededRandom } from '@gaios/testkit-base';
import { MachineClock, MemoryClientNetwork, Process, type World } from '@gaios/testkit-base/internal';
import { GaiosError } from 'gaios/engine';
import { connect, type Client } from '../link/typed-link.ts';

type Handlers = ReturnType<Parameters<ClientListener['listen']>[0]>;

/** One process of a host. */
export interface Incarnation {
  readonly process: Process;
  readonly clock: Clock;
  /** Undefined until it has connected. */
  client: Client | undefined;
  isClosing: boolean;
}

export const hostFaults = ['break', 'delay', 'cut', 'cut', 'cut all', 'pause', 'die'] as const;
export type HostFault = (typeof hostFaults)[number] | 'close';

/** Just below the default of maxClockDriftPpm. */
const DRIFT = 0.089;
/** A client that has closed sooner has not given up on anything. */
const CLOSE_MS = 1_500;
const DELAY_MS = [0.1, 0.5] as const;

export class Host {
  readonly name: string;
  readonly network: MemoryClientNetwork;
  /** The nodes to which frames do not get through, once for each fault. */
  readonly cut: number[] = [];
  /** The number of faults so far, except those that cut off one node while the others were in reach. */
  troubles = 0;
  incarnation!: Incarnation;
  /** That of the calls of its next client. */
  timeoutMs = 5_000;
  /** `isClean`: the client has closed in good time. */
  onEnd: ((incarnation: Incarnation, isClean: boolean) => void) | undefined;
  readonly #world: World;
  readonly #token: ConnectOptions['token'];
  readonly #random: SeededRandom;
  readonly #clock: MachineClock;
  /** Hears of each frame that this host sends. */
  sent: ((frame: Uint8Array) => void) | undefined;
  readonly #ends = new Set<() => void>();
  /** The node to which the last frame of more than a ping went. */
  #nodeId = 1;

  constructor(name: string, world: World, random: SeededRandom, token?: ConnectOptions['token']) {
    this.#token = token;
    this.name = name;
    this.#world = world;
    this.#random = random;
    this.#clock = new MachineClock(world.clock, random.between(1_000, 1_000_000));
    this.#clock.setRate(1 + random.pick([-DRIFT, -DRIFT, 0, DRIFT]));
    this.network = new MemoryClientNetwork(world.clock, random.fork());
    this.network.observe = ({ nodeId, to, frame }) => {
      if (to === 'node') this.sent?.(frame);
      if (to === 'node' && frame.length > 16) this.#nodeId = nodeId;
    };
    this.#boot();
  }

  /** Nothing holds up the client, except that nodes may be cut off. */
  get isSound(): boolean {
    return !this.incarnation.process.isHindered && this.network.delayMs[1] <= DELAY_MS[1];
  }

  tell(text: string): void {
    this.#world.watcher.tell(0, `${this.name} ${text}`);
  }

  suffer(fault: HostFault, random: SeededRandom): void {
    const { network, incarnation } = this;
    // Only a long cut shows whether the client fails over.
    const forMs = random.pick(fault === 'cut' ? [500, 4_000, 4_000, 4_000] : [50, 500, 2_000, 4_000]);
    const nodeId = this.#nodeId;
    this.tell(`uses node ${nodeId}, and suffers "${fault}" for ${forMs} ms`);
    if (fault !== 'cut' || this.cut.length > 0) this.troubles++;
    switch (fault) {
      case 'break':
        return network.reset(nodeId);
      case 'delay':
        network.delayMs = [1, random.pick([20, 400])];
        return this.#after(forMs, () => (network.delayMs = DELAY_MS));
      case 'cut':
      case 'cut all':
        for (const each of fault === 'cut' ? [nodeId] : this.#world.nodeIds)
          this.#cutOff(each, forMs, random.chance(0.5));
        return;
      case 'pause':
        incarnation.process.pause(forMs);
        return this.#after(forMs, () => incarnation.process.resume());
      case 'die':
        incarnation.process.kill();
        this.onEnd?.(incarnation, false);
        // If the whole computer has died, nobody tells the nodes.
        if (random.chance(0.5)) for (const each of this.#world.nodeIds) network.reset(each);
        return this.#boot();
      case 'close':
        return incarnation.process.enter(() => void this.#close(incarnation));
    }
  }

  /** Whatever is under way is lost. */
  cutOffAll(forMs: number): void {
    this.tell(`is cut off from all nodes for ${forMs} ms`);
    this.troubles++;
    for (const each of this.#world.nodeIds) this.#cutOff(each, forMs, true);
  }

  /** The process exits at once afterwards, and the next one starts. */
  async #close(incarnation: Incarnation): Promise<void> {
    const { client } = incarnation;
    if (client === undefined || incarnation.isClosing) return;
    const startMs = this.#world.nowMs;
    incarnation.isClosing = true;
    incarnation.client = undefined;
    await client.close();
    if (incarnation.process.isDead) return;
    incarnation.process.kill();
    this.troubles++;
    this.onEnd?.(incarnation, this.#world.nowMs - startMs < CLOSE_MS);
    this.#boot();
  }

  heal(): void {
    for (const end of this.#ends) end();
  }

  /** What was sent meanwhile either arrives late, or is lost with its connection. */
  #cutOff(nodeId: number, forMs: number, isLost: boolean): void {
    const { network, cut } = this;
    cut.push(nodeId);
    network.block(nodeId);
    this.#after(forMs, () => {
      if (isLost) network.reset(nodeId);
      cut.splice(cut.indexOf(nodeId), 1);
      network.heal();
      for (const each of cut) network.block(each);
    });
  }

  #after(delayMs: number, undo: () => unknown): void {
    const end = (): void => {
      if (!this.#ends.delete(end)) return;
      this.troubles++;
      undo();
    };
    this.#ends.add(end);
    this.#world.clock.setTimer(delayMs, end);
  }

  #boot(): void {
    const process = new Process(this.#world.clock, () => {});
    const incarnation: Incarnation = (this.incarnation = {
      process,
      clock: this.#clock.of(process),
      client: undefined,
      isClosing: false,
    });
    incarnation.clock.defer(() => this.#connect(incarnation));
  }

  #connect(incarnation: Incarnation): void {
    const { network } = this;
    const { nodeIds, watcher } = this.#world;
    const first = this.#random.below(nodeIds.length);
    const urls = [...nodeIds.slice(first), ...nodeIds.slice(0, first)].map((each) => network.urlOf(each));
    const open = network.opener(this.name);
    const openSocket = (url: string, handlers: Handlers): ReturnType<typeof open> =>
      open(url, within(incarnation.process, handlers));
    connect(urls, {
      token: this.#token,
      timeoutMs: this.timeoutMs,
      ports: { clock: incarnation.clock, random: this.#random.fork(), openSocket },
    }).then(
      (client) => (incarnation.client = client),
      (error: unknown) =>
        error instanceof GaiosError &&
        (error.code === 'UNAVAILABLE' || (error.code === 'UNAUTHENTICATED' && this.#token !== undefined))
          ? this.#connect(incarnation)
          : watcher.fail(error),
    );
  }
}

/** A process that is paused reads its frames later, and a dead one never. */
const within = (process: Process, handlers: Handlers): Handlers => ({
  received: (frame) => process.enter(() => handlers.received(frame)),
  closed: (reason) => process.enter(() => handlers.closed(reason)),
});

/** Connects every node to the networks of these hosts. */
export const openClientPorts = (
  { nodes }: World,
  hosts: readonly Host[],
  optionsOf: (node: World['nodes'][number]) => ClientsOptions = () => ({}),
): void => {
  for (const node of nodes) {
    const listeners = hosts.map(({ network }) => network.listener(node.nodeId));
    node.clientPort = {
      options: optionsOf(node),
      crash: () => hosts.forEach(({ network }) => network.crash(node.nodeId)),
      listener: (process) => ({
        url: listeners[0]?.url ?? '',
        close: async () =>
          void (process.isDead || (await Promise.all(listeners.map((each) => each.close())))),
        listen: (accept) => {
          if (process.isDead) return;
          for (const listener of listeners)
            listener.listen((socket, address) => {
              // The process may die between any two frames.
              const send = (frame: Uint8Array): void => void (process.call() && socket.send(frame));
              return within(
                process,
                accept(Object.assign(Object.create(socket) as typeof socket, { send }), address),
              );
            });
        },
      }),
    };
  }
};
