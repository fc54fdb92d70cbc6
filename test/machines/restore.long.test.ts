/** What a restore from a backup, which gives the group a new gid, does to cursors, sessions and effects. Needs a build. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { connect } from '../../packages/typed/client/src/index.ts';
import {
  pairsOf,
  readMailbox,
  REMINDERS,
  startMachines,
  untilHolds,
} from '../compatibility/machines-service.ts';
import { alone, gaios, killAll, thisCheckout } from '../compatibility/processes.ts';
import { freePorts } from '../support/ports.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-restore-'));
let client;
afterAll(async () => {
  await client?.close();
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

test('cursors and sessions of the old gid are refused, pending effects keep their ids, and no id comes again', async () => {
  const [old, backup, out, mailbox] = ['old', 'backup', 'out', 'mailbox'].map((name) => join(scratch, name));
  const clients = { address: `127.0.0.1:${await freePorts(1)}`, allowAnonymous: true };
  const first = await startMachines(thisCheckout, { ...alone(old), clients });
  client = await connect(`ws://${clients.address}`, { timeoutMs: 180_000 });
  const handles = REMINDERS.map((smId) => client.machine(smId));
  const cursors = await Promise.all(handles.map((each) => each.cursor()));
  const fire = async (service, number, counts) => {
    await Promise.all(handles.map((each) => each.plan({ first: number, count: 1 })));
    for (const smId of REMINDERS) await untilHolds(service, smId, counts);
    return Promise.all(handles.map((each) => each.fired()));
  };
  await fire(first, 0, { effects: 1 });
  await first.call('checkpoint', 0);
  const before = await fire(first, 1, { effects: 2 });

  // The client has not seen the connection end when it sends these, so it cannot know that they did not run.
  const killing = first.kill();
  const doubtful = handles.map((each) => each.plan({ first: 9, count: 1 }).catch((error) => error));
  await killing;
  await gaios(thisCheckout, 'checkpoint', 'export', old, '--to', backup);
  const options = { ...alone(join(out, 'node-1')), clients, mailbox };
  await gaios(
    thisCheckout,
    'checkpoint',
    'import',
    backup,
    '--as',
    'production',
    '--node',
    `1=${options.nodes[0].address}`,
    '--out',
    out,
  );
  const second = await startMachines(thisCheckout, options);

  for (const error of await Promise.all(doubtful))
    expect(error).toMatchObject({ code: 'FOREIGN_SESSION', outcome: 'unknown' });
  // The backup has the old session, and the client opens another.
  const after = await fire(second, 1, { events: 2, effects: 0, sessions: 2 });
  for (const [index, smId] of REMINDERS.entries()) {
    const watching = handles[index].watch({ after: cursors[index] }).next();
    await expect(watching).rejects.toMatchObject({ code: 'FOREIGN_SESSION' });
    expect(after[index]).toEqual([before[index][0], expect.objectContaining({ number: 1 })]);
    expect(after[index][1].id).not.toBe(before[index][1].id);
    expect(pairsOf(readMailbox(mailbox, smId))).toEqual(pairsOf(after[index]));
  }
  expect(second.faults).toEqual([]);
}, 300_000);
