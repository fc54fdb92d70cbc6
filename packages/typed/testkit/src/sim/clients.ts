/** Runs users' clients and performers in the processes of the nodes. An operation of the scenario starts one client. */

import { GaiosError, type Clock, type ErrorCode } from '@gaios/sm-base';
import type { VirtualClock } from '@gaios/testkit-base';
import {
  randomOf,
  trueClock,
  type ClientCounts,
  type PlannedOperation,
  type Process,
  type SimNode,
  type Watcher,
} from '@gaios/testkit-base/internal';
import { SeededRandom, SimViolation } from '@gaios/testkit-base/util/internal';
import type { MachineClass, Node, NodeHandleOptions } from 'gaios';
import { Effects } from './effects.ts';
import type { ClientContext, MachineOptions } from './machine-options.ts';
import type { ClassVersions } from './versions.ts';

export interface TypedClientsParts {
  readonly seed: number;
  readonly options: MachineOptions;
  readonly world: { readonly clock: VirtualClock; readonly watcher: Watcher };
  readonly counts: ClientCounts;
  readonly machines: readonly ClassVersions[];
  /** Whether several releases are deployed, which may have different machines and members. */
  readonly hasSwitches: boolean;
}

/** A process and what runs in it. */
interface Host {
  readonly node: Node;
  readonly process: Process;
  readonly clock: Clock;
  /** The clients that have not returned, by their position in the options. */
  readonly running: Map<number, AbortController>;
}

type Named = Pick<MachineClass, 'smId' | 'name'>;

/** No fault causes these errors, so they fail the run. */
const MISTAKES: ReadonlySet<ErrorCode> = new Set([
  'INVALID_ARGUMENT',
  'UNKNOWN_NAME',
  'UNKNOWN_STATE_MACHINE',
  'NOT_ENCODABLE',
  'NOT_DECODABLE',
  'VALUE_TOO_LARGE',
  'MACHINE_QUERY_FAILED',
  'GROUP_COUNT_DIFFERS',
  'WRONG_GROUP',
  'KEY_FAILED',
  'RESULT_LOST',
] as const);

/** Every answer takes this long, ms. Otherwise a client that calls in a loop could keep time from passing. */
const ANSWER_MS = 1;

export class TypedClients {
  /** The effects that have a performer, as `smId/name`. */
  readonly performed = new Set<string>();
  readonly #parts: TypedClientsParts;
  readonly #random: SeededRandom;
  readonly #hosts = new Map<number, Host>();
  readonly #effects: Effects;
  #isEnding = false;

  constructor(parts: TypedClientsParts) {
    this.#parts = parts;
    this.#effects = new Effects(parts.world.watcher.operations);
    this.#random = new SeededRandom(parts.seed);
  }

  /** The clients of live processes that have not returned. */
  get open(): string[] {
    return [...this.#hosts].flatMap(([nodeId, { process, running }]) =>
      process.isDead ? [] : [...running.keys()].map((at) => `clients[${at}] on node ${nodeId}`),
    );
  }

  started(node: Node, process: Process): void {
    const { options, world } = this.#parts;
    const host: Host = { node, process, clock: trueClock(world.clock, process), running: new Map() };
    this.#hosts.set(node.nodeId, host);
    const counts = world.watcher.logs.map((_, groupIdx) => world.watcher.operations.count(groupIdx));
    const perform: Node['perform'] = (machineClass, name, performer, given) => {
      this.performed.add(`${machineClass.smId}/${name}`);
      const attempt: typeof performer = (payload, context) => {
        if (process.isDead) return new Promise<never>(() => {});
        world.watcher.tell(node.nodeId, `performs ${name} ${context.id}`);
        world.watcher.check(() => this.#effects.attempted(node, context, counts[context.groupIdx] ?? 0));
        return performer(payload, context);
      };
      try {
        return node.perform(machineClass, name, attempt, given);
      } catch (error) {
        if (this.#isOfOtherVersion(error)) return () => {};
        throw error;
      }
    };
    world.watcher.check(() =>
      options.performers?.({ ...this.#contextOf(host, this.#random.fork()), perform }),
    );
  }

  call({ index }: Pick<PlannedOperation, 'index'>, at: SimNode): void {
    const host = this.#hosts.get(at.nodeId);
    if (host === undefined || !at.isUp) this.#parts.counts.skipped++;
    else host.process.enter(() => void this.#run(host, index));
  }

  /** Tells the clients to return, and starts no more. */
  end(): void {
    this.#isEnding = true;
    for (const { process, running } of this.#hosts.values())
      for (const controller of running.values()) process.enter(() => controller.abort());
  }

  async #run(host: Host, index: number): Promise<void> {
    const { seed, options, world } = this.#parts;
    const { running, node, process } = host;
    const random = randomOf(seed, index);
    const idle = [...(options.clients ?? []).entries()].filter(([at]) => !running.has(at));
    if (idle.length === 0 || this.#isEnding) return;
    const [at, client] = random.pick(idle);
    const controller = new AbortController();
    const { signal } = controller;
    running.set(at, controller);
    world.watcher.tell(node.nodeId, `client #${index} is clients[${at}]`);
    try {
      await client({ ...this.#contextOf(host, random, signal), signal, index });
    } catch (error) {
      const isOfFault =
        error instanceof GaiosError && (!MISTAKES.has(error.code) || this.#isOfOtherVersion(error));
      if (!isOfFault && !process.isDead && !(signal.aborted && error === signal.reason)) {
        const text = (error as Partial<Error> | undefined)?.stack ?? String(error);
        const failure = new SimViolation('client', `clients[${at}] on node ${node.nodeId}: ${text}`);
        world.watcher.fail(error instanceof SimViolation ? error : failure);
      }
    }
    running.delete(at);
  }

  /** All nodes get the same clients and performers, whichever version they run. */
  #isOfOtherVersion(error: unknown): boolean {
    if (!(error instanceof GaiosError)) return false;
    const { machines, hasSwitches } = this.#parts;
    if (error.code === 'UNKNOWN_STATE_MACHINE')
      return hasSwitches && machines.some(({ smId }) => smId === error.facts['smId']);
    if (error.code === 'WRONG_GROUP') return hasSwitches || machines.some((each) => each.hasPrevious);
    return (
      error.code === 'UNKNOWN_NAME' &&
      machines.some((each) => each.hasPrevious && each.has(error.facts['name']))
    );
  }

  #contextOf(
    host: Host,
    random: SeededRandom,
    signal?: AbortSignal,
  ): Omit<ClientContext, 'signal' | 'index'> {
    const { node } = host;
    const { nodeId, timing } = node;
    const sleep = (ms: number): Promise<void> =>
      new Promise((resolve) => {
        const wake = (): void => {
          timer.cancel();
          signal?.removeEventListener('abort', wake);
          resolve();
        };
        const timer = timing.clock.setTimer(Math.max(ms, ANSWER_MS), wake);
        signal?.addEventListener('abort', wake);
      });
    const machine = ((named: MachineClass | number, options?: NodeHandleOptions) =>
      this.#handleOf(host, namedBy(named), node.machine(named, options))) as Node['machine'];
    const allGroups = ((named: number, options?: object) =>
      this.#handleOf(host, namedBy(named), node.allGroups(named, options))) as Node['allGroups'];
    const machineAdmin: Node['machineAdmin'] = (named, options) =>
      this.#handleOf(host, namedBy(named), node.machineAdmin(named, options));
    return { nodeId, timing, random, sleep, machine, allGroups, machineAdmin };
  }

  /** A process that has died in the middle of a turn may still settle promises. Its clients must not learn of that. */
  #handleOf<H extends object>(host: Host, machineClass: Named, handle: H): H {
    type Method = (...parameters: unknown[]) => unknown;
    return new Proxy(handle, {
      get: (_, name): unknown => {
        const method = Reflect.get(handle, name) as Method | undefined;
        if (typeof name === 'symbol' || name in Object.prototype || method === undefined) return method;
        if (name === 'watch')
          return (...parameters: unknown[]) =>
            watcherOf(host, method(...parameters) as AsyncIterableIterator<unknown>);
        return (...parameters: unknown[]) =>
          later(host, this.#counted(host, machineClass, name, method(...parameters) as Promise<unknown>));
      },
    });
  }

  async #counted(
    { node }: Host,
    machineClass: Named,
    name: string,
    call: Promise<unknown>,
  ): Promise<unknown> {
    const { counts, world, machines } = this.#parts;
    const tell = (text: string): void =>
      world.watcher.tell(node.nodeId, `client: ${machineClass.name}.${name} ${text}`);
    const isCommand = machines.some((each) => each.smId === machineClass.smId && each.has(name, 'command'));
    const counted = isCommand ? counts : undefined;
    counts[counted === undefined ? 'reads' : 'proposals']++;
    tell('is called');
    try {
      const result = await call;
      if (counted !== undefined) counted.acknowledged++;
      tell('returns');
      return result;
    } catch (error) {
      const { code, outcome } = error as GaiosError;
      if (counted !== undefined) counted[outcome === 'not-executed' ? 'notExecuted' : 'unknown']++;
      tell(`fails with ${code}, ${outcome}`);
      throw error;
    }
  }
}

const namedBy = (named: Named | number): Named =>
  typeof named === 'number' ? { smId: named, name: `${named}` } : named;

const later = async <T>({ clock }: Host, promise: Promise<T>): Promise<T> => {
  await promise.catch(() => {});
  await new Promise<void>((resolve) => void clock.setTimer(ANSWER_MS, resolve));
  return promise;
};

const watcherOf = <T>(host: Host, events: AsyncIterableIterator<T>): AsyncIterableIterator<T> => ({
  next: () => later(host, events.next()),
  return: () => events.return?.() ?? Promise.resolve({ done: true, value: undefined }),
  [Symbol.asyncIterator]() {
    return this;
  },
});
