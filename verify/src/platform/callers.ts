/** A client and the programs' own handles write all the time, and the client holds a lock. */

import { GaiosError } from '@gaios/sm-base';
import { connect, Locks, type Client, type Lock } from '../link/typed-link.ts';
import { Ledger } from '../identity/ledger.ts';
import type { Application } from './program.ts';
import type { Controller } from './controller.ts';
import { CANARY } from './images.ts';
import { Ballast, SLOW, Writes } from './machines.ts';
import type { Network } from './network.ts';
import { canaryGroupOf, USED_GROUPS } from './plan.ts';
import type { Site } from './site.ts';

/** Time between two calls, ms. */
const PAUSE_MS = [50, 600] as const;
/** The host of the Service, which leads to any pod that is ready. */
const SERVICE = 0;
/** Together, these pieces exceed the plan's `smallGroupBytes`. */
const BALLAST = { pieces: 11, bytes: 100_000 };

export class Callers {
  calls = 0;
  /** Since when no call may fail, and no lock may be lost. */
  orderlySinceMs = Infinity;
  readonly #site: Site;
  readonly #network: Network;
  readonly #controller: Controller;
  readonly #application: Application | undefined;
  #ledgers: readonly Ledger[] = [];
  /** What was acknowledged before the last pause. */
  #earlier = 0;
  #client!: Client;
  #lock: Lock | undefined;
  #isStopped = false;
  #isPaused = false;

  constructor(site: Site, network: Network, controller: Controller, application: Application | undefined) {
    this.#application = application;
    this.#site = site;
    this.#network = network;
    this.#controller = controller;
  }

  get acknowledged(): number {
    return this.#ledgers.reduce((sum, { size }) => sum + size, this.#earlier);
  }

  async start(): Promise<void> {
    const { plan } = this.#site;
    await this.#connect();
    for (const groupIdx of plan.largeGroups) {
      const ballast = this.#client.machine(Ballast, { groupIdx });
      for (let piece = 0; piece < BALLAST.pieces; piece++)
        await this.#site.complete('a group grows', ballast.add(new Uint8Array(BALLAST.bytes)));
    }
    const node = this.#controller.pods.flatMap(({ program }) => program?.node ?? [])[0]!;
    const canary = node.stateMachine(CANARY, { groupIdx: canaryGroupOf(plan) });
    await this.#site.complete('the canary has data', canary.propose(Uint8Array.of(0)));
    for (let left = plan.isSlow ? SLOW.operations : 0; left > 0; left--)
      await this.#site.complete(
        'a slow operation is executed',
        node.propose(0, new Uint8Array(1), SLOW.smId),
      );
    this.#network.peers.bytesPerMs = plan.bytesPerMs;
    this.#keepCalling();
    this.#keepLock();
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.orderlySinceMs = Infinity;
    void this.#client?.close();
  }

  /** A repair may lose acknowledged writes, and give the cluster another identity. The journals show what it does. */
  pause(): void {
    this.#isPaused = true;
    void this.#client.close();
  }

  /** Ends a pause, with a new client. Only what is acknowledged from now on must stay. */
  async resume(): Promise<void> {
    if (!this.#isPaused) return;
    await this.#connect();
    this.#isPaused = false;
    this.#keepLock();
  }

  /** Begins with a new lock, since the old one may be about to run out from earlier faults. */
  async beginOrderly(): Promise<void> {
    if (this.orderlySinceMs < Infinity) return;
    void this.#lock?.release();
    const lack = (): string | undefined => (this.#lock?.isHeld() ? undefined : 'the client gets no lock');
    await this.#site.until('liveness', lack, this.#site.within(60_000));
    this.orderlySinceMs = this.#site.nowMs;
  }

  /** Each of these groups must take a write, and have all that it has acknowledged. @throws SimViolation */
  async check(groupIdxs: readonly number[]): Promise<void> {
    const options = { timeoutMs: 30_000 };
    const checkGroup = async (groupIdx: number): Promise<void> => {
      const [list, ledger] = [this.#client.machine(Writes, { groupIdx }), this.#ledgers[groupIdx]!];
      const item = this.#nextItem();
      const acknowledged = ledger.begin(item);
      acknowledged(await list.add(item, options));
      const count = ledger.size;
      ledger.check(await list.all(options), count);
    };
    await this.#site.complete('all groups serve', Promise.all(groupIdxs.map(checkGroup)));
  }

  async #connect(): Promise<void> {
    const { clock, random, plan } = this.#site;
    const { clients } = this.#network;
    const open = clients.opener('app');
    const openSocket: typeof open = (url, handlers) => {
      const ready = this.#controller.pods.filter(({ isReady }) => isReady);
      const isServed = url.startsWith(clients.urlOf(SERVICE)) && ready.length > 0;
      return open(isServed ? clients.urlOf(random.pick(ready).host) : url, handlers);
    };
    const hosts = plan.isOrderly ? this.#controller.pods.map(({ host }) => host) : [SERVICE];
    const urls = hosts.map((host) => clients.urlOf(host));
    const ports = { clock, random: random.fork(), openSocket };
    this.#client = await this.#site.complete('the client connects', connect(urls, { ports }));
    this.#earlier = this.acknowledged;
    this.#ledgers = Array.from({ length: Math.min(plan.groupCount, USED_GROUPS) }, () => new Ledger());
  }

  #nextItem(): string {
    return `production ${++this.calls}`;
  }

  #keepCalling(): void {
    const site = this.#site;
    if (this.#isStopped) return;
    site.after(PAUSE_MS, () => this.#keepCalling());
    if (this.#isPaused) return;
    const programs = this.#controller.pods.flatMap(({ program }) =>
      program?.node !== undefined && !program.isEnding ? program : [],
    );
    const program = programs.length > 0 && site.random.chance(0.5) ? site.random.pick(programs) : undefined;
    const groupIdx = site.random.below(this.#ledgers.length);
    const list = program?.node?.machine(Writes, { groupIdx }) ?? this.#client.machine(Writes, { groupIdx });
    const [item, beganMs] = [this.#nextItem(), site.nowMs];
    const acknowledged = this.#ledgers[groupIdx]!.begin(item);
    const who = `a call of ${program?.name ?? 'the client'} to group ${groupIdx} at ${beganMs.toFixed(1)}`;
    const failed = (error: unknown): void => {
      if (beganMs >= this.orderlySinceMs) site.fail('orderly', `${who} has failed: ${String(error)}`);
    };
    const node = program?.node;
    if (node !== undefined && site.plan.isEverywhere)
      node.propose(groupIdx, new Uint8Array(1), 0).catch(failed);
    if (node !== undefined)
      this.#application?.call?.(node, groupIdx).catch((error: unknown) => {
        if (!(error instanceof GaiosError) && !this.#isStopped) site.failWith(error);
      });
    list.add(item).then((position) => {
      try {
        if (!this.#isStopped && !this.#isPaused) acknowledged(position);
      } catch (error) {
        site.fail('acknowledged', `${who}: ${(error as Error).message}`);
      }
      return undefined;
    }, failed);
  }

  #keepLock(): void {
    const site = this.#site;
    if (this.#isStopped || this.#isPaused) return;
    const again = (): void => site.after([100, 500], () => this.#keepLock());
    const hold = (lock: Lock): void => {
      this.#lock = lock;
      lock.lost.addEventListener('abort', () => {
        if (this.orderlySinceMs < Infinity) site.fail('orderly', String(lock.lost.reason));
        again();
      });
    };
    new Locks(this.#client).acquire('leader').then(hold, again);
  }
}
