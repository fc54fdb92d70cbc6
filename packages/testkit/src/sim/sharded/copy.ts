/** New objects of the user's classes for one group. They belong to no node, and execute what a check gives them. */

import { executeOne } from '@gaios/engine/internal';
import { CLOSE_GROUP, NO_BYTES, OPEN_GROUP, type SlotPage, type StateMachine } from '@gaios/sm-base';
import {
  EXAMINER,
  KEEP_STORE_IN,
  migrationsOf,
  stepsOfVersion,
  whileReadable,
} from '@gaios/sm-base/internal';
import { DROP_ADVICE } from '../cluster/drops.ts';
import { violated } from '../checkers/violation.ts';
import type { RealFiles } from '../machine/real-files.ts';
import type { Instance, Operation } from './history.ts';

export interface CopyParts {
  readonly files: RealFiles;
  /** Calls the user's `stateMachine` for a new disk. */
  readonly make: (groupIdx: number) => StateMachine[];
}

type Position = Pick<Operation, 'instanceId' | 'batchIndex' | 'nowMs'>;

const KEEP_FILES_IN = Symbol.for('gaios.keepFilesIn');

/** A slot of a simulation has a few keys, so more pages or drops than this mean an endless loop. */
const ROUNDS_MAX = 10_000;

export class Copy {
  readonly #groupIdx: number;
  readonly #files: RealFiles;
  readonly #machines: ReadonlyMap<number, StateMachine>;
  readonly #opened: StateMachine[] = [];
  readonly #versions = new Map<number, number>();
  /** That of the last operation. */
  #position: Position = { instanceId: 0, batchIndex: 0, nowMs: 0 };

  /** Opens a copy of each group, and closes them all when `use` has ended. */
  static async using<T>(
    parts: CopyParts,
    groupIdxs: readonly number[],
    use: (copies: readonly Copy[]) => Promise<T>,
  ): Promise<T> {
    const copies = groupIdxs.map((groupIdx) => new Copy(parts, groupIdx));
    try {
      for (const copy of copies) await copy.#open();
      return await use(copies);
    } finally {
      for (const copy of copies) await copy.#close();
    }
  }

  private constructor({ files, make }: CopyParts, groupIdx: number) {
    this.#groupIdx = groupIdx;
    this.#files = files;
    this.#machines = new Map(make(groupIdx).map((machine) => [machine.smId, machine]));
  }

  get position(): Position {
    return this.#position;
  }

  has(smId: number): boolean {
    return this.#machines.has(smId);
  }

  async replay(instances: readonly Instance[]): Promise<void> {
    for (const instance of instances) {
      for (const operation of instance.operations) await this.execute(operation);
      await this.end(instance);
    }
  }

  execute(operation: Operation): Promise<unknown> {
    const { smId, instanceId, batchIndex, nowMs, version = 1 } = operation;
    this.#position = { instanceId, batchIndex, nowMs };
    // A machine may keep or change the bytes, and other copies get them, too.
    const own = { ...operation, value: Uint8Array.from(operation.value) };
    return this.#call(smId, 'execute', async (machine) => {
      await this.#migrate(machine, version);
      return executeOne(machine, this.#groupIdx, own);
    });
  }

  /** Call after the operations of each instance. */
  async end({ instanceId, nowMs, versions }: Instance): Promise<void> {
    if (instanceId > this.#position.instanceId) this.#position = { instanceId, batchIndex: 0, nowMs };
    for (const [smId, machine] of this.#machines) await this.#migrate(machine, versions.get(smId) ?? 1);
  }

  query(smId: number, query: unknown, slot?: number): Promise<unknown> {
    const at = { ...this.#stateOf(smId), nowMs: this.#position.nowMs, ...(slot !== undefined && { slot }) };
    return this.#call(smId, 'query', (machine) =>
      machine.query === undefined
        ? violated('invariant', `machine ${smId} has no method query`)
        : whileReadable(machine, () => machine.query?.(query, at)),
    );
  }

  async pagesOf(smId: number, slot: number): Promise<Uint8Array[]> {
    const pages: Uint8Array[] = [];
    for (let page = await this.#page(smId, slot); page; page = await this.#page(smId, slot, page.last))
      if (pages.push(Uint8Array.from(page.bytes)) > ROUNDS_MAX)
        violated(
          'slot',
          `exportSlot of machine ${smId} does not end. It must return only what comes after \`after\``,
        );
    return pages;
  }

  /** Executes an import or a drop that is in no log, right after the last operation or at the start of a later instance. */
  async move(smId: number, slot: number, page: Uint8Array | undefined, at = this.#position): Promise<void> {
    const { instanceId, nowMs } = at;
    const batchIndex = instanceId === this.#position.instanceId ? this.#position.batchIndex + 1 : 0;
    const { version } = this.#stateOf(smId);
    const move = page === undefined ? 'drop' : 'import';
    await this.execute({ smId, instanceId, batchIndex, nowMs, version, slot, move, value: page ?? NO_BYTES });
  }

  async drop(smId: number, slot: number): Promise<void> {
    for (let drops = 0; (await this.#page(smId, slot)) !== undefined; drops++) {
      if (drops === ROUNDS_MAX) violated('slot', `machine ${smId} keeps slot ${slot}. ${DROP_ADVICE}`);
      await this.move(smId, slot, undefined);
    }
  }

  #page(smId: number, slot: number, after?: string): Promise<SlotPage | undefined> {
    return this.#call(smId, 'exportSlot', (machine) =>
      whileReadable(machine, () => machine.exportSlot?.(slot, after, this.#stateOf(smId))),
    );
  }

  #stateOf(smId: number): { groupIdx: number; instanceId: number; version: number } {
    const { instanceId } = this.#position;
    return { groupIdx: this.#groupIdx, instanceId, version: this.#versions.get(smId) ?? 1 };
  }

  async #migrate(machine: StateMachine, version: number): Promise<void> {
    if (version <= (this.#versions.get(machine.smId) ?? 1)) return;
    this.#versions.set(machine.smId, version);
    const migrations = migrationsOf(machine);
    const versionSteps = stepsOfVersion(migrations?.versions ?? [], version);
    const { instanceId } = this.#position;
    await migrations?.run(this.#groupIdx, { instanceId, version, versionSteps, steps: 0 });
  }

  async #open(): Promise<void> {
    for (const [smId, machine] of this.#machines) {
      const keepIn: unknown = Reflect.get(machine, KEEP_FILES_IN) ?? Reflect.get(machine, KEEP_STORE_IN);
      if (typeof keepIn === 'function') keepIn.call(machine, this.#files.newFolder());
      await this.#call(smId, '[OPEN_GROUP]', () => machine[OPEN_GROUP]?.(this.#groupIdx));
      this.#opened.push(machine);
      if (machine.getCheckpointInstanceId(this.#groupIdx) > 0)
        violated('stopped', `machine ${smId} is not empty, although it was made for a new disk`);
    }
  }

  async #close(): Promise<void> {
    for (const machine of this.#opened.splice(0)) {
      await this.#call(machine.smId, '[CLOSE_GROUP]', () => machine[CLOSE_GROUP]?.(this.#groupIdx));
      if (EXAMINER in machine) (machine as { close?(): void }).close?.();
    }
  }

  /** A call that does not end has failed the run by the time that this resolves. */
  async #call<T>(smId: number, method: string, call: (machine: StateMachine) => T): Promise<Awaited<T>> {
    const where = `machine ${smId} in group ${this.#groupIdx}`;
    const work = Promise.resolve(
      call(this.#machines.get(smId) ?? violated('invariant', `there is no ${where}`)),
    );
    return Promise.race([work, this.#files.waited(work, `${method} of ${where}`) as Promise<never>]);
  }
}
