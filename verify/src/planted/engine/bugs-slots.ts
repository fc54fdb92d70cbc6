/** Planted bugs in the moves of slots (verify/README.md, "Slots"). */

import { bug, engine, handles, probe, services, type BySlots, type PlantedBug } from '../bug.ts';

const busy = {
  voters: 3,
  learners: 0,
  spares: 0,
  simulatedMs: 2_000,
  operationsPerSecond: 100,
  tuning: { heartbeatIntervalMs: 50, electionTimeoutMs: 300 },
} as const;

/** The seed draws only the calls, the moves, the faults of clients, the delays, and how far the clocks differ. */
const calm: BySlots = { by: 'slots', given: { ...busy, faults: false } };
/** Steps and values arrive late, and leaders change. */
const shaky: BySlots = {
  by: 'slots',
  given: { ...busy, faults: { kinds: ['delay', 'partition', 'pause'], everyMs: 300 } },
};
const crashing: BySlots = { by: 'slots', given: { ...busy, faults: { kinds: ['crash'], everyMs: 300 } } };

const table = engine('slots/slot-table');
const driver = services('bytes/slot-driver');
const steps = services('bytes/slot-steps');
const pages = services('bytes/slot-pages');
const disputes = services('bytes/slot-disputes');

export const slotBugs = {
  'frozen-slot-takes-values': bug('slots', 'a slot takes values while it is copied', calm, {
    file: table,
    find: "state === 'owned' || (isRead && state === 'leaving');",
    replace: "state === 'owned' || state === 'leaving' || (isRead && state === 'gone');",
  }),
  'former-owner-answers': bug('slots', 'a group answers reads of a slot that it has released', calm, {
    file: table,
    find: 'return serves && epoch === place.epoch ?',
    replace: 'return isRead || (serves && epoch === place.epoch) ?',
  }),
  'value-without-epoch': bug(
    'slots',
    'a value that was refused runs once its slot has thawed or returned',
    probe('returnedSlot'),
    {
      file: table,
      find: 'serves && epoch === place.epoch ? undefined',
      replace: 'serves && epoch >= place.epoch ? undefined',
    },
  ),
  'late-step-counts': bug('slots', 'a step replaces a row that has changed since it was read', shaky, {
    file: table,
    find: 'row.revision !== (table.get(smId)?.get(slot)?.revision ?? 0)',
    replace: 'row.revision < 0',
  }),
  'checkpoint-without-slots': bug(
    'slots',
    'a replica that loads a checkpoint forgets where the slots are',
    crashing,
    {
      file: engine('execution/replay-state'),
      find: 'this.#slots = snapshot.slots ?? NO_SLOTS;',
      replace: 'this.#slots = NO_SLOTS;',
    },
  ),
  'release-before-copied': bug('slots', 'the source releases a slot after its first page', calm, {
    file: steps,
    find: '{ after: page.last,',
    replace: '{ isCopied: true, after: page.last,',
  }),
  'thaw-keeps-epoch': bug('slots', 'a slot that thaws stays in its epoch', probe('thawedSlot'), {
    file: steps,
    find: "state: 'owned', epoch: epoch + 1, peer: groupIdx,",
    replace: "state: 'owned', epoch, peer: groupIdx,",
  }),
  'activate-without-release': bug(
    'slots',
    'a destination takes a slot that was not released to it',
    probe('thawedSlot'),
    {
      file: steps,
      find: "if (source.epoch !== own.epoch) return 'discard';",
      replace: "if (source.epoch !== own.epoch) return 'activate';",
    },
  ),
  'gone-before-dropped': bug('slots', 'a group keeps the keys of a slot that has left', calm, {
    file: driver,
    find: "{ row: dropping(row), move: 'drop' }",
    replace: "{ row: dropped(row), move: 'drop' }",
  }),
  'value-leaves-early-copy': bug(
    'slots',
    'a slot is released although a value has outdated its early copy',
    calm,
    {
      file: table,
      find: 'row?.copier === undefined || row.isTouched === true',
      replace: 'row?.copier === undefined || row.isTouched !== true',
    },
  ),
  'second-copy-on-top-of-first': bug('slots', 'the frozen copy is imported on top of the early one', calm, {
    file: steps,
    find: "...(hasBegun(move.own) && { state: 'dropping', copiesAgain: true }),",
    replace: '',
  }),
  'slot-with-keys-moves-as-empty': bug('slots', 'a slot that has keys moves with the empty ones', calm, {
    file: services('bytes/slot-requests'),
    find: 'return page === undefined && this.#rowOf(slot).revision === revision',
    replace: 'return page !== null && this.#rowOf(slot).revision === revision',
  }),
  'page-of-one-replica': bug('slots', 'a move copies the first replica that answers', probe('wrongReplica'), {
    file: pages,
    find: 'const equal = equalIn(poll);',
    replace: 'const equal = [...poll.answers];',
  }),
  'differing-pages-need-no-witness': bug(
    'slots',
    'a move copies any replica if all their pages differ',
    probe('wrongReplicaWithoutHash'),
    {
      file: pages,
      find: '({ nodeId }) => confirmed?.includes(nodeId)',
      replace: '({ nodeId }) => nodeId > 0',
    },
  ),
  'export-before-its-version': bug(
    'slots',
    'a class exports a slot although its version is not in force',
    probe('versionNotInForce'),
    {
      file: services('bytes/slot-requests'),
      find: 'if (own <= version) return;',
      replace: 'if (version > 0) return;',
    },
  ),
  'value-in-doubt-follows-its-slot': bug(
    'slots',
    'a handle sends a value that may have run to the next owner of its slot',
    probe('valueInDoubt'),
    {
      file: handles('call'),
      find: 'if (this.isUnaccounted || isUnderWay ||',
      replace: 'if (isUnderWay ||',
    },
  ),
  'former-owner-overlooked': bug(
    'slots',
    'a repeat runs again, because a group that has had its slot is not asked',
    probe('repeatAfterMoves'),
    {
      file: services('bytes/former-owners'),
      find: 'if (next.epoch !== ++reached) return undefined;',
      replace: 'if (next.epoch !== ++reached) return owners;',
    },
  ),
  'place-never-goes-back': bug(
    'slots',
    'a handle keeps a place of the lost history, since that has a higher epoch',
    probe('restoredSlots'),
    {
      file: handles('slots/slot-routes'),
      find: '(found && this.#places.set(id, found), found)',
      replace:
        '(found && found.epoch >= (this.#places.get(id)?.epoch ?? 0) && this.#places.set(id, found), found)',
    },
  ),
  'repaired-group-serves-at-once': bug(
    'slots',
    'a repaired group serves its slots before it has compared them with the other groups',
    probe('repairedOwner'),
    { file: disputes, find: 'if (this.#isDue(group)) return false;', replace: '' },
  ),
  'disputed-slot-is-served': bug(
    'slots',
    'a repaired group serves a slot that has a second owner',
    probe('repairedOwner'),
    {
      file: disputes,
      find: 'disputesOf(conflicts.flat(), groupIdx, table)',
      replace: 'disputesOf(conflicts.flat().slice(1), groupIdx, table)',
    },
  ),
} as const satisfies Readonly<Record<string, PlantedBug>>;
