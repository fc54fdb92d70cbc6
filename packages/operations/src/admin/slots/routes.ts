/** `/slots`: shows where the slots of a machine are, and moves them (docs/reference/slots.md). */

import { GROUP_COUNT_MAX, GROUP_MAX, isByProgress, TIMEOUT_MAX_MS } from '@gaios/engine/internal';
import type { LeftSlot, MoveOptions } from '@gaios/services/internal';
import { RESERVED_SM_ID } from '@gaios/sm-base';
import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { booleanField, integerField, invalid, onlyFields, requiredInteger, type Fields } from '../body.ts';
import { fieldsIn } from '../machine.ts';
import { get, post, timeoutOf, type ActionCall, type AdminInternals } from '../source.ts';

const ASSIGN_MS = 10_000;

/** The field `machine` may be left out if only one machine has slots. @throws GaiosError INVALID_ARGUMENT */
const machineOf = (fields: Fields, { slots: { smIds } }: AdminInternals): number => {
  const named =
    integerField(fields, 'machine', 1, RESERVED_SM_ID - 1) ?? (smIds.length === 1 ? smIds[0] : undefined);
  if (named !== undefined) return named;
  throw invalid(
    smIds.length === 0
      ? 'no class on this node has `static groups` and `exportSlot`, so no slot can move'
      : `the machines ${smIds.join(', ')} have slots: name one with --machine`,
  );
};

const targetOf = (call: ActionCall): [smId: number, slot: number, groupIdx: number] => [
  machineOf(call.fields, call),
  requiredInteger(call.fields, 'slot', 0, GROUP_COUNT_MAX * SLOTS_PER_GROUP),
  requiredInteger(call.fields, 'to', 0, GROUP_MAX),
];

const optionsOf = ({ fields, signal }: Pick<ActionCall, 'fields' | 'signal'>) => ({
  ...timeoutOf(fields),
  signal,
});

/** Only a caller that has asked for signs of life hears of waits. The command of 0.12.0 prints `counts` for every event of a spread. */
const moveOptionsOf = (call: ActionCall, counts: object = {}): MoveOptions => ({
  ...optionsOf(call),
  onWait: isByProgress(call.fields) ? (wait) => call.progress({ ...counts, wait }) : undefined,
  pauseMs: integerField(call.fields, 'pauseMs', 1, TIMEOUT_MAX_MS),
  maxBytesPerSecond: integerField(call.fields, 'maxBytesPerSecond', 1, Number.MAX_SAFE_INTEGER),
});

export const slotRoutes = {
  '/slots': get(async (source, query, internals, { signal }) => {
    const fields = fieldsIn(query);
    onlyFields(fields, ['machine', 'timeoutMs'], 'the query');
    return {
      code: 200,
      body: await source.showSlots(machineOf(fields, internals), optionsOf({ fields, signal })),
    };
  }),

  '/slots/move': post(
    'a move',
    ['machine', 'slot', 'to', 'pauseMs', 'maxBytesPerSecond', 'timeoutMs'],
    async (call) => {
      const [smId, slot, groupIdx] = targetOf(call);
      await call.source.moveSlot(smId, slot, groupIdx, moveOptionsOf(call));
      return { smId, slot, groupIdx };
    },
  ),

  '/slots/spread': post(
    'a spread',
    ['machine', 'groups', 'plan', 'concurrency', 'ignorePins', 'pauseMs', 'maxBytesPerSecond', 'timeoutMs'],
    async (call) => {
      const { source, fields, progress } = call;
      const smId = machineOf(fields, call);
      const left: LeftSlot[] = [];
      const counts = { moved: 0, total: 0 };
      const moves = await source.spreadSlots(smId, requiredInteger(fields, 'groups', 1, GROUP_COUNT_MAX), {
        ...moveOptionsOf(call, counts),
        concurrency: integerField(fields, 'concurrency', 1, GROUP_COUNT_MAX),
        dryRun: booleanField(fields, 'plan'),
        ignorePins: booleanField(fields, 'ignorePins'),
        onMeasure: (event) => progress({ ...event, moved: 0 }),
        onLeft: (slot) => left.push(slot),
        onProgress: (event) => {
          Object.assign(counts, { moved: event.moved, total: event.total });
          progress(event);
        },
      });
      return { smId, moves, left };
    },
  ),

  '/slots/assign': post('an assignment', ['machine', 'slot', 'to', 'timeoutMs'], async (call) => {
    const [smId, slot, groupIdx] = targetOf(call);
    await call.slots.survey.assign(
      { smId, slot, groupIdx },
      { timeoutMs: ASSIGN_MS, ...timeoutOf(call.fields), signal: call.signal },
    );
    return { smId, slot, groupIdx };
  }),
};
