/**
 * Finds a class that touches a key outside `context.slot`. Two objects execute the log of a group. One has all its slots,
 * and `exportSlot` shows whether one of them changes in an operation of another. The other object gets each slot only for
 * the time of an operation, as if all other slots had moved away. Its results must be the same.
 */

import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { textOfOperation } from '../checkers/findings.ts';
import { violated } from '../checkers/violation.ts';
import { textOfResult, textOfValue } from '../cluster/watcher.ts';
import { Copy, type CopyParts } from './copy.ts';
import type { Instance, Operation } from './history.ts';

export interface IsolationParts extends CopyParts {
  readonly groupIdx: number;
  readonly smId: number;
  /** The class's `static groups`. */
  readonly groups: number;
  readonly instances: readonly Instance[];
  /** They are asked at the end of the log. */
  readonly queries: readonly { readonly slot: number; readonly query: unknown }[];
}

const RULE =
  'An operation or query may touch only the keys of context.slot, since any other key may be in another group.';

/** @throws SimViolation */
export const checkIsolation = async (parts: IsolationParts): Promise<void> => {
  const run = (suspect?: number): Promise<number | undefined> =>
    Copy.using(parts, [parts.groupIdx, parts.groupIdx], ([whole, alone]) =>
      new Isolation(parts, whole!, alone!, suspect).run(),
    );
  const changed = await run();
  if (changed === undefined) return;
  // Looking at all slots after each operation would be slow. So a second run finds the operation.
  await run(changed);
  violated(
    'slot',
    `exportSlot of machine ${parts.smId} returns other pages for slot ${changed}, although nothing has changed it`,
  );
};

const textOf = (pages: readonly Uint8Array[]): string => textOfValue(Buffer.concat(pages));

class Isolation {
  readonly #parts: IsolationParts;
  readonly #whole: Copy;
  readonly #alone: Copy;
  /** This slot is compared after each operation. */
  readonly #suspect: number | undefined;
  /** What each slot had after its last operation. */
  readonly #known = new Map<number, string>();
  /** The version for which `#known` holds. A new version may change all slots. */
  #version: number | undefined;

  constructor(parts: IsolationParts, whole: Copy, alone: Copy, suspect: number | undefined) {
    this.#parts = parts;
    this.#whole = whole;
    this.#alone = alone;
    this.#suspect = suspect;
  }

  /** Returns a slot that has changed outside its own operations, if there is one. */
  async run(): Promise<number | undefined> {
    const { smId, instances, queries } = this.#parts;
    for (const instance of instances) {
      for (const operation of instance.operations.filter((each) => each.smId === smId)) {
        const { slot, version = 1 } = operation;
        if (slot === undefined || version !== this.#version) await this.#unchecked(operation);
        else if (await this.#hasChanged(slot)) return slot;
        else await this.#check(operation, slot);
      }
      for (const copy of [this.#whole, this.#alone]) await copy.end(instance);
    }
    if (this.#version !== instances.at(-1)?.versions.get(smId)) return undefined;
    for (const slot of this.#known.keys()) if (await this.#hasChanged(slot)) return slot;
    for (const { slot, query } of queries) await this.#checkQuery(slot, query);
    return undefined;
  }

  /** Until the group's first move, an operation has no slot, and may touch every key. */
  async #unchecked(operation: Operation): Promise<void> {
    const { smId, groups } = this.#parts;
    await this.#both(operation);
    if (operation.slot === undefined) return;
    this.#version = operation.version ?? 1;
    for (let slot = 0; slot < groups * SLOTS_PER_GROUP; slot++) {
      const pages = await this.#whole.pagesOf(smId, slot);
      this.#known.set(slot, textOf(pages));
      if (pages.length > 0) await this.#alone.drop(smId, slot);
    }
  }

  async #check(operation: Operation, slot: number): Promise<void> {
    const { smId, groupIdx } = this.#parts;
    const kind = operation.move === undefined ? 'for' : `the ${operation.move} of`;
    const what = `${textOfOperation({ ...operation, groupIdx, value: textOfValue(operation.value) })} is ${kind} slot ${slot}`;
    await this.#lend(slot, operation);
    const [result, resultAlone] = await this.#both(operation);
    const suspect = this.#suspect ?? slot;
    if (suspect !== slot && (await this.#hasChanged(suspect)))
      violated('slot', `${what}, but machine ${smId} has changed a key of slot ${suspect}. ${RULE}`);
    const after = textOf(await this.#whole.pagesOf(smId, slot));
    this.#known.set(slot, after);
    const differs = `${what}, but in machine ${smId} its effect depends on keys of other slots, or on what exportSlot leaves out`;
    if (result !== resultAlone)
      violated('slot', `${differs}: the result is ${result}, and ${resultAlone} without them. ${RULE}`);
    if (after !== textOf(await this.#alone.pagesOf(smId, slot))) violated('slot', `${differs}. ${RULE}`);
    await this.#alone.drop(smId, slot);
  }

  async #checkQuery(slot: number, query: unknown): Promise<void> {
    const { smId, groupIdx } = this.#parts;
    await this.#lend(slot, this.#alone.position);
    const result = textOfResult(await this.#whole.query(smId, query, slot));
    const resultAlone = textOfResult(await this.#alone.query(smId, query, slot));
    if (result !== resultAlone)
      violated(
        'slot',
        `the query ${textOfResult(query)} is for slot ${slot} in group ${groupIdx}, but in machine ${smId} its result depends on keys ` +
          `of other slots, or on what exportSlot leaves out: it is ${result}, and ${resultAlone} without them. ${RULE}`,
      );
    await this.#alone.drop(smId, slot);
  }

  /** Moves a copy of the slot to the object that has no other. */
  async #lend(slot: number, at: Copy['position']): Promise<void> {
    const { smId } = this.#parts;
    // An operation of another slot may have left something here. That shows in the first object.
    await this.#alone.drop(smId, slot);
    const pages = await this.#whole.pagesOf(smId, slot);
    for (const page of pages) await this.#alone.move(smId, slot, page, at);
    if (textOf(await this.#alone.pagesOf(smId, slot)) === textOf(pages)) return;
    violated(
      'slot',
      `after machine ${smId} has imported slot ${slot}, exportSlot returns other bytes than those that it was given. ` +
        "With `context.move === 'import'`, it must store everything in the page",
    );
  }

  /** Both get the same `batchIndex`, which must follow those of the imports and drops. Returns their results. */
  async #both(operation: Operation): Promise<string[]> {
    const { instanceId, batchIndex } = this.#alone.position;
    const next = { ...operation, batchIndex: instanceId === operation.instanceId ? batchIndex + 1 : 0 };
    return [textOfResult(await this.#whole.execute(next)), textOfResult(await this.#alone.execute(next))];
  }

  async #hasChanged(slot: number): Promise<boolean> {
    return textOf(await this.#whole.pagesOf(this.#parts.smId, slot)) !== this.#known.get(slot);
  }
}
