/**
 * The commands that a log still has from before its oldest checkpoint. The states on which they ran are gone, so they
 * cannot be replayed. They are real input all the same, so two versions can run them on the state of that checkpoint.
 */

import { decodeBatch, unwrapRequest } from '@gaios/sm-base';
import type { GroupLog, Operation, Replay } from '@gaios/backups/restore/internal';
import { typedOf } from '../plugin.ts';

export async function* earlierCommands(
  log: GroupLog,
  replay: Replay,
  upTo = replay.startsAfter,
): AsyncGenerator<Operation, void> {
  const { machines, nowMs } = replay;
  let instanceId = log.meta.chosenUpTo;
  for await (const record of log.records(Math.max(1, log.meta.minChosen), upTo)) {
    for (const [batchIndex, proposal] of decodeBatch(record.value).proposals.entries()) {
      const { smId, payload } = unwrapRequest(proposal);
      const value = typedOf(machines.get(smId))?.withoutSession(log, payload);
      const loggedAt = { instanceId: record.instanceId, batchIndex };
      if (value !== undefined)
        yield { smId, value, instanceId: ++instanceId, batchIndex: 0, nowMs, loggedAt };
    }
  }
}
