/** Calls the methods of one machine of a user, and decides when the node learns their outcomes. */

import { isThenable, nextTick } from '@gaios/engine/internal';
import { CHECK_VALUE, CLOSE_GROUP, OPEN_GROUP, type Slices, type StateMachine } from '@gaios/sm-base';
import { KEEP_STORE_IN, WHILE_READABLE } from '@gaios/sm-base/internal';
import { RealCall, type RealCallParts } from './real-call.ts';
import type { FilesHost } from './real-files.ts';

export interface CallsHost extends FilesHost {
  /** Set in `simulate`. Real work then takes virtual time, so that calls end in the same order in every run. */
  readonly isSimulated: boolean;
}

/** The methods that may overlap with a checkpoint, and so may wait for its end. */
export const OVERLAPPING: readonly PropertyKey[] = [
  'execute',
  'executeBatch',
  'query',
  'exportSlot',
  'stateHash',
];

/** The methods that the user has written, by the method that the node calls. */
const WRITTEN: Readonly<Record<PropertyKey, string>> = {
  [OPEN_GROUP]: '[OPEN_GROUP]',
  [CLOSE_GROUP]: '[CLOSE_GROUP]',
  [CHECK_VALUE]: '[CHECK_VALUE]',
  loadCheckpoint: 'loadSnapshot',
  beginSnapshot: 'reading the snapshot',
};
const WRITTEN_IN_FOLDER: typeof WRITTEN = {
  ...WRITTEN,
  [OPEN_GROUP]: 'openStore or readPosition',
  [CLOSE_GROUP]: 'closeStore',
  [WHILE_READABLE]: 'query, exportSlot or stateHash',
  executeBatch: 'applyBatch',
  pinCheckpointState: 'copyStore, closeStore or openStore',
  lockCheckpointState: 'copyStore',
  loadCheckpointState: 'closeStore or openStore',
};

export const hasStore = (machine: StateMachine | undefined): boolean =>
  machine?.getCheckpointState !== undefined || machine?.[OPEN_GROUP] !== undefined;

export class MachineCalls {
  readonly isInFolder: boolean;
  isInCheckpoint = false;
  readonly #machine: StateMachine;
  readonly #host: CallsHost;
  readonly #parts: Pick<RealCallParts, 'files' | 'traits'>;
  readonly #underWay = new Set<RealCall>();

  constructor(machine: StateMachine, host: CallsHost, parts: Pick<RealCallParts, 'files' | 'traits'>) {
    this.isInFolder = KEEP_STORE_IN in machine;
    this.#machine = machine;
    this.#host = host;
    this.#parts = parts;
  }

  /** Calls that have waited for the end of the checkpoint are at work again. */
  endCheckpoint(): void {
    this.isInCheckpoint = false;
    for (const each of this.#underWay) each.hold();
  }

  /** Resolves when virtual time waits for none of the present calls. */
  idle(): Promise<unknown> {
    return Promise.all([...this.#underWay].map(({ held }) => held));
  }

  begin(name: PropertyKey): RealCall {
    const { isSimulated, nameOf } = this.#host;
    const method = (this.isInFolder ? WRITTEN_IN_FOLDER : WRITTEN)[name] ?? String(name);
    // In a `TestCluster`, any call may wait for the test.
    const mayWaitUnseen = (): boolean =>
      !this.isInFolder && (!isSimulated || (this.isInCheckpoint && OVERLAPPING.includes(name)));
    return new RealCall({ ...this.#parts, what: nameOf?.(method) ?? method, mayWaitUnseen });
  }

  /** Virtual time waits for the work. */
  follow(real: RealCall, work: unknown): void {
    this.#underWay.add(real);
    void real.follow(work).then(() => this.#underWay.delete(real));
  }

  /** Calls the method as it is. A store may pause while it has a lock that other calls wait for, so its pauses take no time. */
  invoke(name: PropertyKey, given: unknown[], real?: RealCall): unknown {
    const method = Reflect.get(this.#machine, name) as ((...given: unknown[]) => unknown) | undefined;
    const pausing = hasStore(this.#machine) ? undefined : real;
    return method?.apply(
      this.#machine,
      given.map((each) => withPauses(each, pausing)),
    );
  }

  call(name: PropertyKey, ...given: unknown[]): unknown {
    return this.run(name, (real) => this.invoke(name, given, real));
  }

  run(name: PropertyKey, work: (real: RealCall) => unknown): unknown {
    const { clock, isSimulated } = this.#host;
    const real = this.begin(name);
    // Whether the store in a folder answers at once depends on real time.
    const usesFolder = this.isInFolder && name !== CHECK_VALUE;
    const done = usesFolder ? new Promise((resolve) => resolve(work(real))) : work(real);
    if (!isThenable(done)) return done;
    this.follow(real, done);
    const late = (): Promise<unknown> => this.#parts.files.wait(clock, () => real.held).then(() => done);
    if (usesFolder || (isSimulated && hasStore(this.#machine))) return late();
    if (!isSimulated) return done;
    // A call that ends without the event loop has done no real work, and takes no time.
    return new Promise((resolve) => {
      const ended = (): void => resolve(done);
      done.then(ended, ended);
      nextTick(() => real.isAtWork && resolve(late()));
    });
  }
}

/** A pause of the node's slices waits for virtual time. Without a call that lets that time go on, the pause is left out. */
const withPauses = (given: unknown, real: RealCall | undefined): unknown => {
  const slices = given as Partial<Slices> | null | undefined;
  if (typeof slices?.pause !== 'function' || typeof slices.hold !== 'function') return given;
  const pause = (): Promise<void> | undefined => {
    const paused = slices.pause?.();
    return paused && real?.waitForNode(paused);
  };
  return { ...slices, pause };
};
