/** Planted bugs in the order of one caller's calls (verify/README.md, "One caller, one order"). */

import { FIRST_LEDGER, ON_BYTES, SECOND_LEDGER } from '../../order/machines.ts';
import type { OrderPlan } from '../../order/workload.ts';
import { bug, engine, handles, probe, services, serving, type ByOrder } from '../bug.ts';

const PATIENT = { timeoutMs: 60_000 };
const LEAVING = { timeoutMs: 60_000, leavesAfterMs: 100 };

/** A client in a busy group without faults. */
const order = (given: Partial<OrderPlan>): ByOrder => ({
  by: 'order',
  given: {
    callers: ['client'],
    rivals: 8,
    costMs: 100,
    roundTripMs: 1,
    faults: [],
    authorizes: false,
    ...given,
  },
});

/** The node keeps the commands of a connection that it has lost, and hears of no cancellation. */
const cutOff = order({
  patterns: [{ ...LEAVING, leavesAfterMs: 400 }],
  faults: ['broken connection'],
  thinkMs: 0,
  smIds: [ON_BYTES],
});
const twoLedgers = { patterns: [PATIENT], smIds: [FIRST_LEDGER, SECOND_LEDGER] };

export const orderBugs = {
  'view-passes-doubt': bug(
    'order',
    'a view does not wait for a command that has ended with unknown',
    cutOff,
    {
      file: handles('stub'),
      find: 'order.hasDoubts && isLinearizable(call)',
      replace: 'order.hasDoubts && !isLinearizable(call)',
    },
  ),
  'command-passes-doubt': bug(
    'order',
    'a command does not wait for one that has ended with unknown',
    probe('commandAfterLostCancellation'),
    {
      file: handles('sessions/caller-order'),
      find: 'this.hasDoubts && this.#waitsFor(call, this.#doubtsBefore(sender))',
      replace: 'false',
    },
  ),
  'command-passes-cancellation': bug(
    'order',
    'a command that is called right after `abort()` does not wait for the cancelled ones',
    probe('commandAfterLostCancellation'),
    { file: handles('call'), find: 'this.isOver || this.number === 0', replace: 'this.number >= 0' },
  ),
  'unsent-cancellation-leaves-gap': bug(
    'order',
    'the commands behind one that was cancelled before it was sent stay in the queue',
    probe('cancellationBeforeSending'),
    { file: engine('requests/proposals'), find: "error.code === 'ABORTED' &&", replace: 'false &&' },
  ),
  'repeat-passes-gap': bug(
    'order',
    'a command is sent again before those that wait behind a cancelled command of another machine',
    probe('cancellationBeforeSending'),
    { file: handles('sessions/session'), find: "known?.code === 'ABORTED' &&", replace: 'false &&' },
  ),
  'cancellable-caller-shares-entries': bug(
    'order',
    "a command that may have to be dropped shares another caller's entry",
    probe('cancellationBeforeSending'),
    { file: serving('machines/commands/open-batches'), find: 'this.#cancellable++;', replace: 'return;' },
  ),
  'remote-caller-shares-paced-entry': bug(
    'order',
    "a client's command shares an entry with one of the leader's own program, which may have to wait",
    probe('commandsBesideImport'),
    {
      file: serving('machines/commands/open-batches'),
      find: '(a.isRemote === true) !== (b.isRemote === true)',
      replace: 'false',
    },
  ),
  'doubt-without-proof': bug(
    'order',
    'a handle gives up a session without closing it',
    probe('commandAfterLostCancellation'),
    {
      file: handles('sessions/session'),
      find: "return this.#service.request({ kind: 'close', ...this.#target, session }, options);",
      replace: 'return Promise.resolve();',
    },
  ),
  'cancellation-ignored': bug(
    'order',
    "a node keeps a client's cancelled command in the queue",
    order({ patterns: [LEAVING], smIds: [ON_BYTES] }),
    { file: services('clients/connection'), find: 'this.#cancellable.get(id)?.abort();', replace: ';' },
  ),
  'cancelled-batch-stays': bug(
    'order',
    'a cancelled command stays in the queue if it may share an entry',
    order({ patterns: [LEAVING], smIds: [FIRST_LEDGER] }),
    {
      file: serving('machines/commands/batches'),
      find: 'signals && AbortSignal.any(signals)',
      replace: 'undefined',
    },
  ),
  'cancellation-not-forwarded': bug(
    'order',
    'a node does not pass a cancellation on to the node that has the command',
    order({ callers: ['forwarded client'], patterns: [LEAVING], smIds: [ON_BYTES] }),
    {
      file: services('machines/router'),
      find: 'mayCancel: signal !== undefined',
      replace: 'mayCancel: false',
    },
  ),
  'lane-for-each-machine': bug(
    'order',
    "a caller's commands to two machines wait in two lanes",
    order(twoLedgers),
    {
      file: services('machines/commands/lanes'),
      find: 'request.isUrgent === true ? request.sequence?.session.id : undefined',
      replace: 'request.sequence?.session.id',
    },
  ),
  'batch-overtaken': bug(
    'order',
    "a command overtakes its caller's commands in the open batch of another machine",
    order({ ...twoLedgers, rivals: 0 }),
    {
      file: serving('calls/calls'),
      find: 'machine.batches.flushOthers(lane);\n  const { session,',
      replace: 'const { session,',
    },
  ),
  'unsent-overtaken': bug(
    'order',
    'a command overtakes one that waits in the handle of another machine',
    order({ ...twoLedgers, rivals: 0, roundTripMs: 100 }),
    {
      file: handles('sessions/caller-order'),
      find: 'other.firstUnsent < call.position',
      replace: 'false',
    },
  ),
} as const;
