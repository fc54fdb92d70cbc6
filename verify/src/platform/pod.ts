/** A pod, as a kubelet runs it: it starts the program, probes it, starts it again when it ends, and stops it on request. */

import { GaiosError } from '@gaios/sm-base';
import type { Image } from './images.ts';
import { Program, type Container, type Surroundings } from './program.ts';
import type { Loss, Volume } from './volume.ts';

const START_MS = [200, 3_000] as const;
const PROBE_MS = 1_000;
/** How many probes in a row must fail. */
const FAILURES = 3;
/** The default of `handOverMs`. */
const HAND_OVER_MS = 15_000;
/** How long a node may take to close after its hand-over. */
const CLOSE_MS = 8_000;

const REFUSALS = ['NOT_A_MEMBER', 'BACKUPS_EXIST'];

export class Pod implements Container {
  readonly name: string;
  readonly revision: number;
  readonly image: Image;
  readonly volume: Volume;
  host: number;
  program: Program | undefined;
  isReady = false;
  /** When it was sent SIGTERM. */
  terminatedMs: number | undefined;
  /** Its node has ended by itself after SIGTERM, before its time was up. */
  hasLeftEarly = false;
  /** The code with which its node has last refused to run on this folder. */
  refusal: string | undefined;
  readonly #around: Surroundings;
  readonly #onGone: (pod: Pod, loss: Loss) => void;
  #state: 'on' | 'off' | 'gone' = 'on';
  #failures = 0;
  #excuse: () => string | undefined = () => undefined;

  constructor(
    around: Surroundings,
    {
      name,
      revision,
      image,
      volume,
      pullMs,
    }: Pick<Pod, 'name' | 'revision' | 'image' | 'volume'> & { readonly pullMs: number },
    onGone: (pod: Pod, loss: Loss) => void,
  ) {
    this.#around = around;
    this.#onGone = onGone;
    this.name = name;
    this.revision = revision;
    this.image = image;
    this.volume = volume;
    this.host = around.network.allocate();
    around.site.touch(`${name} is created at ${around.network.hosts.ipOf(this.host)} ${volume.zone ?? ''}`);
    around.site.clock.setTimer(pullMs, () => this.#startLater());
    this.#probeLater();
  }

  get isTerminating(): boolean {
    return this.terminatedMs !== undefined;
  }

  /** Whether it can be switched on. */
  get isOff(): boolean {
    return this.#state === 'off' && this.volume.loss === undefined;
  }

  /** `excuse` is asked when the pod is gone. */
  terminate(excuse: () => string | undefined): void {
    const { site } = this.#around;
    const { closesAtSignal, graceMs } = site.plan;
    site.touch(`${this.name} gets SIGTERM`);
    this.terminatedMs = site.nowMs;
    this.isReady = false;
    this.#excuse = excuse;
    const { program } = this;
    if (program === undefined) return this.#remove();
    program.terminate();
    const unlessEnded = (afterMs: number, act: () => void): void =>
      void site.clock.setTimer(afterMs, () => (this.program === program ? act() : undefined));
    unlessEnded(graceMs, () => {
      site.count('killed after the grace period');
      this.#remove();
    });
    if (!closesAtSignal) return;
    unlessEnded(HAND_OVER_MS, () => {
      const leftMs = (this.#around.mayBeNeeded(this.volume) ? 3 * HAND_OVER_MS : 0) + CLOSE_MS;
      unlessEnded(leftMs, () =>
        site.fail('stop', `${this.name} has not closed ${HAND_OVER_MS + leftMs} ms after SIGTERM`),
      );
    });
  }

  /** The process dies, as for lack of memory. */
  crash(): void {
    if (this.program === undefined) return;
    this.#around.site.touch(`${this.name} is killed`);
    this.#restart();
  }

  /** The computer stops. The platform does not notice. */
  powerOff(): void {
    this.#around.site.touch(`${this.name} loses its power`);
    this.#kill(true);
    if (this.#state === 'on') this.#state = 'off';
    if (this.terminatedMs !== undefined) this.#remove();
  }

  powerOn(host = this.host): void {
    if (!this.isOff) return;
    this.#around.site.touch(`${this.name} is switched on at ${this.#around.network.hosts.ipOf(host)}`);
    this.host = host;
    this.#state = 'on';
    this.#startLater();
  }

  /** The computer and its disk are gone for good. The platform notices that after a time in this range. */
  destroy(noticeMs: readonly [number, number], { isExcuse = true } = {}): void {
    const excuse = isExcuse ? 'its computer was lost' : undefined;
    this.#excuse = () => excuse;
    this.volume.loss = { atMs: this.#around.site.nowMs, excuse };
    this.powerOff();
    this.#around.site.after(noticeMs, () => this.#remove());
  }

  ended(error: unknown): void {
    const { site } = this.#around;
    site.tell(`${this.name} ends${error === undefined ? '' : `: ${(error as Error).message}`}`);
    const code = error instanceof GaiosError ? error.code : '';
    if (REFUSALS.includes(code)) this.refusal = this.volume.marked === undefined ? code : undefined;
    else if (error !== undefined) site.fail('start', `${this.name} fails: ${(error as Error).stack}`);
    this.hasLeftEarly = site.nowMs < (this.terminatedMs ?? -Infinity) + 4 * HAND_OVER_MS;
    this.#restart();
  }

  #restart(): void {
    if (this.terminatedMs !== undefined) return this.#remove();
    this.#kill(false);
    this.isReady = false;
    this.#startLater();
  }

  #kill(isSilent: boolean): void {
    this.program?.kill(isSilent);
    this.program = undefined;
  }

  #remove(): void {
    if (this.#state === 'gone') return;
    this.#state = 'gone';
    this.#kill(false);
    this.#around.site.touch(`${this.name} is gone`);
    this.#around.network.free(this.host);
    this.#onGone(this, { atMs: this.#around.site.nowMs, excuse: this.#excuse() });
  }

  #startLater(): void {
    const { site } = this.#around;
    site.after(START_MS, () => {
      if (this.#state !== 'on' || this.program !== undefined) return;
      site.tell(`${this.name} starts`);
      this.program = new Program(this.#around, this);
    });
  }

  #probeLater(): void {
    const { site } = this.#around;
    site.after([PROBE_MS / 4, PROBE_MS], () => {
      if (this.#state === 'gone' || this.terminatedMs !== undefined) return;
      this.#probeLater();
      if (this.#state === 'off') return;
      this.#failures = this.program?.isReady === true ? 0 : this.#failures + 1;
      const isReady = this.#failures === 0 || (this.isReady && this.#failures < FAILURES);
      if (isReady !== this.isReady) site.tell(`${this.name} is ${isReady ? 'ready' : 'not ready'}`);
      this.isReady = isReady;
    });
  }
}
