/** Checks the rules of slots from what callers have seen, and from the logs (verify/README.md, "Slots"). */

import { ownerIn, violated, type AllGroups, type Cut } from '@gaios/testkit-base/internal';
import {
  ALL,
  applyTo,
  decode,
  GROUPS,
  idsIn,
  KEYS,
  LATE_KEYS,
  listIn,
  LISTS,
  slotOf,
  type Contents,
} from './lists.ts';

export class SlotChecker {
  readonly #count: (what: string) => void;
  /** The longest list of each key that any caller has seen. */
  readonly #seen = new Map<string, string>();
  /** The same for each handle alone. */
  readonly #seenBy = new WeakMap<object, string>();
  /** The writes that must never be executed, and why. */
  readonly #excluded = new Map<string, string>();

  constructor(count: (what: string) => void) {
    this.#count = count;
  }

  /** Call when a read begins. The returned function takes its answer. */
  reading(handle: object, key: string, isLinearizable: boolean): (list: string) => void {
    const known = (isLinearizable ? this.#seen.get(key) : this.#seenBy.get(handle)) ?? '';
    const who = isLinearizable ? 'a caller' : 'its own handle';
    return (list) => {
      if (!list.startsWith(known))
        violated('reads', `${key} is read as [${list}], after ${who} had seen [${known}]`);
      this.saw(handle, key, list);
    };
  }

  /** A key has one history, so of any two lists one begins with the other. */
  saw(handle: object, key: string, list: string): void {
    const longest = this.#seen.get(key) ?? '';
    if (!longest.startsWith(list) && !list.startsWith(longest))
      violated('owner', `${key} has two histories: [${longest}] and [${list}]`);
    if (list.length > longest.length) this.#seen.set(key, list);
    if (list.length > (this.#seenBy.get(handle)?.length ?? 0)) this.#seenBy.set(handle, list);
  }

  exclude(id: string, why: string): void {
    this.#excluded.set(id, why);
  }

  /** Each write is in exactly one list, in a restored backup as at the end. */
  async checkRestored({ readAll }: AllGroups): Promise<void> {
    const groups = await readAll<Contents>(LISTS, ALL);
    const keys = groups.flatMap(({ lists }) => lists.map(([key]) => key));
    const kept = groups.flatMap(({ lists }) => lists.flatMap(([, list]) => idsIn(list)));
    const writes = groups.reduce((sum, each) => sum + each.writes, 0);
    if (new Set(keys).size < keys.length || new Set(kept).size !== writes || kept.length !== writes)
      throw new Error(`after ${writes} writes, the groups have ${JSON.stringify(groups)}`);
  }

  /** Executes the logs in the order of their agreed times. Each time is one that a restore could be asked for. */
  checkLogs(history: Cut): void {
    const contents = history.map((): Contents => ({ lists: [], writes: 0 }));
    const cut = history.map((): Cut[number] => []);
    const written = new Map<string, string>();
    const places = new Map<string, string>();
    const all = history
      .flatMap((instances, groupIdx) => instances.map((instance) => ({ groupIdx, instance })))
      .toSorted((a, b) => a.instance.nowMs - b.instance.nowMs);
    for (const [at, { groupIdx, instance }] of all.entries()) {
      for (const operation of instance.operations.filter(({ smId }) => smId === LISTS)) {
        applyTo(contents[groupIdx]!, operation.value, operation);
        if (operation.move !== undefined) continue;
        const [[key, id], place] = [decode(operation.value), `${groupIdx}/${instance.instanceId}`];
        if (places.has(id))
          violated('once', `write ${id} is executed at ${places.get(id)} and again at ${place}`);
        if (this.#excluded.has(id))
          violated('outcome', `write ${id} is executed at ${place}, although ${this.#excluded.get(id)}`);
        places.set(id, place);
        written.set(key, `${written.get(key) ?? ''}${id},`);
      }
      this.#countSteps(cut[groupIdx]!.at(-1), instance);
      cut[groupIdx] = [instance];
      if (all[at + 1]?.instance.nowMs === instance.nowMs) continue;
      const where = at + 1 === all.length ? 'at the end' : `at the agreed time ${instance.nowMs}`;
      for (const key of [...KEYS, ...LATE_KEYS]) {
        const owner = ownerIn(cut, LISTS, slotOf(key), GROUPS, where);
        const [list, expected] = [listIn(contents[owner]!, key), written.get(key) ?? ''];
        // Within one millisecond, the groups are in no particular order here.
        if (idsIn(list).toSorted().join() !== idsIn(expected).toSorted().join())
          violated(
            'durability',
            `${where}, group ${owner} has ${key} as [${list}], but [${expected}] were written`,
          );
      }
    }
    for (const [key, seen] of this.#seen) {
      const list = listIn(contents[ownerIn(cut, LISTS, slotOf(key), GROUPS, 'at the end')]!, key);
      if (!list.startsWith(seen))
        violated('durability', `${key} ends as [${list}], but a caller has seen [${seen}]`);
    }
  }

  #countSteps(before: Cut[number][number] | undefined, { slots }: Cut[number][number]): void {
    for (const [slot, { state, epoch, isEarly, isTouched }] of slots.get(LISTS) ?? []) {
      const row = before?.slots.get(LISTS)?.get(slot);
      const earlier = row?.state;
      if (earlier === 'leaving' && state === 'owned') this.#count('thaw');
      if (earlier === 'arriving' && state === 'dropping') this.#count('discard');
      if (earlier === 'arriving' && state === 'owned') this.#count('move');
      if (earlier === 'gone' && state === 'arriving' && epoch > 0) this.#count('return');
      if (earlier === 'owned' && state === 'dropping' && isEarly === true)
        this.#count('release without a freeze');
      if (earlier === 'owned' && state === 'gone') this.#count('release of an empty slot');
      if (earlier === 'dropping' && state === 'arriving') this.#count('second copy');
      if (row?.isTouched !== true && isTouched === true) this.#count('write during an early copy');
    }
  }
}
