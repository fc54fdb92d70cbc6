/** The offline repair on data folders that were written by hand. */

import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeBatch, encodeBatch, type LogRecord, type StoredGroup } from '@gaios/sm-base';
import { decodeConcluded, type ConcludedConfiguration, type Configuration } from '@gaios/core';
import { OfflineFolder, SqliteLogStorage } from '@gaios/storage-sqlite';
import { type RepairedGroup, type RepairPlan, planRepair } from '@gaios/operations/internal';
import { applyRepair } from '../../src/repair/apply.ts';
import { withSurvivors } from '../../src/repair/survey.ts';
import {
  ballot,
  change,
  disk,
  bootstrap,
  GID,
  member,
  operation,
  write,
} from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

const at = <T>(items: readonly T[], index: number): T => {
  const item = items[index];
  if (item === undefined) throw new Error(`no item ${index}`);
  return item;
};

const planOf = (...folders: string[]): RepairPlan => withSurvivors(folders, planRepair);
const repairOf = (plan: RepairPlan, groupIdx = 0): RepairedGroup => {
  const group = plan.groups.find((each) => each.groupIdx === groupIdx);
  if (group?.kind !== 'repair')
    throw new Error(`group ${groupIdx} is not repaired: ${JSON.stringify(group)}`);
  return group;
};

interface Held {
  readonly stored: StoredGroup['meta'];
  readonly records: readonly LogRecord[];
  readonly configuration: Configuration;
}

const concludedOf = ({ configuration }: StoredGroup['meta']): ConcludedConfiguration => {
  const concluded = decodeConcluded(configuration);
  if (concluded === undefined) throw new Error('not bootstrapped');
  return concluded;
};

const read = (folder: string, groupIdx = 0): Held => {
  const open = OfflineFolder.open(folder);
  try {
    const stored = at(
      open.groups().filter((each) => each.groupIdx === groupIdx),
      0,
    ).meta;
    const records = open.read({ groupIdx, from: 1, to: 2 ** 40, bytesMax: 2 ** 30 });
    return { stored, records, configuration: concludedOf(stored).configuration };
  } finally {
    open.close();
  }
};

const valuesOf = ({ records }: Held): string[] =>
  records.map(({ value }) =>
    decodeBatch(value)
      .proposals.map(({ smId, payload }) => (smId === 1 ? new TextDecoder().decode(payload) : 'change'))
      .join(),
  );

/**
 * Expects the same log, checksum and configuration in all folders, and at least the configuration's ballot promised.
 */
const expectOneHistory = (folders: readonly string[], groupIdx = 0): Held => {
  const [first, ...others] = folders.map((folder) => read(folder, groupIdx));
  if (first === undefined) throw new Error('no folder');
  const { promised, chosenUpTo } = first.stored;
  for (const other of others) {
    expect(other.configuration).toEqual(first.configuration);
    expect(other.records.map(({ value }) => value)).toEqual(first.records.map(({ value }) => value));
    expect(other.stored.checksum).toBe(first.stored.checksum);
    expect(other.stored.chosenUpTo).toBe(chosenUpTo);
  }
  expect(first.records).toHaveLength(chosenUpTo);
  expect(promised).toBeGreaterThanOrEqual(concludedOf(first.stored).ballot);
  return first;
};

const five = bootstrap(1, 2, 3, 4, 5);
const log = [five, operation('a', 1, 1), operation('b', 1, 2), operation('c', 2, 1)];

describe('three of five nodes are lost', () => {
  let folders: string[];

  beforeEach(async () => {
    folders = [
      await write(directory, 1, [{ chosen: log.slice(0, 2), promised: ballot(3, 2) }]),
      await write(directory, 2, [{ chosen: log, promised: ballot(2, 2) }]),
    ];
  });

  test('the other two get the longest log, and continue in a new era', async () => {
    const plan = planOf(...folders);
    const group = repairOf(plan);
    expect(group).toMatchObject({ source: 2, certainUpTo: 4, tail: [], voters: 5, votersLeft: 2 });
    await applyRepair(folders, plan.hash);
    const held = expectOneHistory(folders);
    expect(valuesOf(held)).toEqual(['change', 'a', 'b', 'c', 'change']);
    expect(held.configuration).toMatchObject({
      version: 5,
      members: [member(1), member(2)],
      formerDisks: [disk(3), disk(4), disk(5)],
      formerEras: [{ gid: GID, certainUpTo: 4, upTo: 5, plan: plan.hash }],
    });
    expect(held.configuration.gid).not.toBe(GID);
    expect(held.stored.promised).toBeGreaterThan(ballot(3, 2));
    for (const folder of folders) expect(read(folder).stored.promisedTo).toBe('');
  });

  test('the plan does not depend on the order of the folders, and changes nothing', () => {
    const before = folders.map((folder) => read(folder));
    expect(planOf(...folders).hash).toBe(planOf(...folders.toReversed()).hash);
    expect(folders.map((folder) => read(folder))).toEqual(before);
  });

  test('refuses another hash, other folders, or a repeated folder, and writes nothing', async () => {
    const { hash } = planOf(...folders);
    const before = folders.map((folder) => read(folder));
    await expect(applyRepair(folders, 'f'.repeat(32))).rejects.toMatchObject({ code: 'REPAIR_PLAN_CHANGED' });
    await expect(applyRepair(folders.slice(0, 1), hash)).rejects.toMatchObject({
      code: 'REPAIR_PLAN_CHANGED',
    });
    await expect(applyRepair([at(folders, 0), at(folders, 0)], hash)).rejects.toMatchObject({
      code: 'STORAGE_LOCKED',
    });
    await expect(applyRepair([directory], hash)).rejects.toMatchObject({ code: 'STORAGE_MISSING' });
    expect(folders.map((folder) => read(folder))).toEqual(before);
  });

  test('refuses the folder of a running node', async () => {
    const { hash } = planOf(...folders);
    const running = await SqliteLogStorage.open({ dataDir: at(folders, 1), nodeId: 2 });
    expect(() => planOf(...folders)).toThrow(expect.objectContaining({ code: 'STORAGE_LOCKED' }));
    await expect(applyRepair(folders, hash)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    await running.close();
    const ran = await gaios(['repair', 'plan', ...folders]);
    expect(ran).toMatchObject({ code: 0, err: '' });
    expect(ran.out).toContain(hash);
  });

  test.each([
    [1, 'begins'],
    [1, 'ends'],
    [2, 'begins'],
    [2, 'ends'],
  ])(
    'interrupted as node %i %s: never two histories, and the same call finishes the repair',
    async (cutAt, what) => {
      const { hash } = planOf(...folders);
      const cut = new Error('cut off');
      const onFolder = (nodeId: number, now: string): void => {
        if (nodeId === cutAt && now === what) throw cut;
      };
      await expect(applyRepair(folders, hash, { onFolder })).rejects.toBe(cut);
      const eras = folders.map((folder) => read(folder).configuration);
      for (const { gid, members } of eras) {
        // In the old generation, two of five are no quorum. In the new generation, both are needed.
        expect(members).toHaveLength(gid === GID ? 5 : 2);
      }
      const again = planOf(...folders);
      expect(again.hash === '' ? hash : again.hash).toBe(hash);
      await applyRepair(folders, hash);
      expectOneHistory(folders);
      // Another call changes nothing.
      const done = folders.map((folder) => read(folder));
      const applied = await applyRepair(folders, hash);
      expect(applied.map(({ groups }) => groups)).toEqual([[], []]);
      expect(folders.map((folder) => read(folder))).toEqual(done);
    },
  );

  test('values that a folder accepted after an interrupted repair cannot come back', async () => {
    const { hash } = planOf(...folders);
    const onFolder = (nodeId: number, now: string): void => {
      if (nodeId === 1 && now === 'ends') throw new Error('cut off');
    };
    await expect(applyRepair(folders, hash, { onFolder })).rejects.toThrow('cut off');
    const storage = await SqliteLogStorage.open({ dataDir: at(folders, 1), nodeId: 2 });
    const record = { instanceId: 7, ballot: ballot(50, 3), chosen: false, value: operation('ghost', 3, 1) };
    await storage.commit([{ groupIdx: 0, records: [record] }]);
    await storage.close();
    await applyRepair(folders, hash);
    const { records, configuration } = read(at(folders, 1));
    expect(records.at(-1)).toMatchObject({ instanceId: 7, chosen: false });
    expect(records.at(-1)?.ballot).toBeLessThan(ballot(2));
    expect(decodeBatch(at(records, records.length - 1).value).proposals).toEqual([]);
    expect(configuration.gid).not.toBe(GID);
  });

  test('a folder that a node used after planning is not written', async () => {
    const { hash } = planOf(...folders);
    const onFolder = async (nodeId: number, now: string): Promise<void> => {
      if (nodeId !== 2 || now !== 'begins') return;
      const storage = await SqliteLogStorage.open({ dataDir: at(folders, 1), nodeId: 2 });
      await storage.close();
    };
    const before = read(at(folders, 1));
    await expect(applyRepair(folders, hash, { onFolder })).rejects.toMatchObject({
      code: 'REPAIR_PLAN_CHANGED',
    });
    expect(read(at(folders, 1))).toEqual(before);
    await applyRepair(folders, hash);
    expectOneHistory(folders);
  });

  test('a folder that was damaged after planning is not set aside', async () => {
    const { hash } = planOf(...folders);
    const onFolder = (nodeId: number, now: string): void => {
      if (nodeId === 2 && now === 'begins') rmSync(join(at(folders, 1), 'gaios.journal-0'));
    };
    await expect(applyRepair(folders, hash, { onFolder })).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    expect(readdirSync(at(folders, 1)).filter((name) => name.startsWith('set-aside'))).toEqual([]);
  });

  test('a folder of a removed node that turns up later is left out, with the reason', async () => {
    const behind = await write(directory, 3, [{ chosen: log.slice(0, 3) }]);
    const ahead = await write(directory, 4, [{ chosen: [...log, operation('d', 4, 1)] }]);
    await applyRepair(folders, planOf(...folders).hash);
    const { groups, hash } = planOf(...folders, behind, ahead);
    expect(hash).toBe('');
    expect(groups[0]?.excluded).toEqual([
      { nodeId: 3, why: expect.stringContaining('a repair has removed it') },
      { nodeId: 4, why: expect.stringContaining('a repair has removed it') },
    ]);
  });

  test('a quorum needs no repair', async () => {
    folders.push(await write(directory, 3, [{ chosen: log }]));
    const plan = planOf(...folders);
    expect(plan.hash).toBe('');
    expect(plan.groups).toEqual([expect.objectContaining({ kind: 'untouched' })]);
    await expect(applyRepair(folders, 'x')).rejects.toMatchObject({ code: 'REPAIR_NOT_NEEDED' });
    expect((await gaios(['repair', 'plan', ...folders])).out).toContain('There is nothing to repair');
  });
});

describe('instances above the certain ones', () => {
  test('the accepted value with the highest ballot is kept, up to the first gap', async () => {
    const taken = (instanceId: number, round: number, text: string) => ({
      instanceId,
      ballot: ballot(round, 3),
      value: operation(text, 3, instanceId),
    });
    const folders = [
      await write(directory, 1, [
        { chosen: log, accepted: [taken(5, 2, 'old'), taken(6, 4, 'new'), taken(8, 4, 'behind')] },
      ]),
      await write(directory, 2, [
        { chosen: log.slice(0, 3), accepted: [taken(5, 4, 'new5'), taken(6, 2, 'old6')] },
      ]),
    ];
    const plan = planOf(...folders);
    expect(repairOf(plan).tail.map(({ instanceId, fate, from }) => [instanceId, fate, from])).toEqual([
      [5, 'accepted', 2],
      [6, 'accepted', 1],
      [7, 'lost', 0],
      [8, 'lost', 0],
    ]);
    await applyRepair(folders, plan.hash);
    const held = expectOneHistory(folders);
    expect(valuesOf(held)).toEqual(['change', 'a', 'b', 'c', 'new5', 'new', '', '', 'change']);
    expect(held.configuration.formerEras?.[0]).toMatchObject({ certainUpTo: 4, upTo: 9 });
    expect(held.stored.promised).toBeGreaterThan(ballot(4, 3));
  });

  test('a value known to be chosen is kept even after a gap, and a kept membership change counts', async () => {
    const grown = change({
      fromVersion: 1,
      members: [1, 2, 3, 4, 5].map((nodeId) => member(nodeId)).concat(member(6, 'learner')),
    });
    const folders = [
      await write(directory, 1, [
        {
          chosen: log,
          accepted: [{ instanceId: 5, ballot: ballot(2), value: grown }],
          learned: [{ instanceId: 7, value: operation('known', 2, 2) }],
        },
      ]),
      await write(directory, 6, [{ chosen: log }]),
    ];
    const plan = planOf(...folders);
    const group = repairOf(plan);
    expect(group.tail.map(({ fate }) => fate)).toEqual(['accepted', 'lost', 'chosen']);
    expect(group.members).toEqual([member(1), member(6, 'learner')]);
    await applyRepair(folders, plan.hash);
    expect(valuesOf(expectOneHistory(folders))).toEqual([
      'change',
      'a',
      'b',
      'c',
      'change',
      '',
      'known',
      'change',
    ]);
  });
});

describe('folders with different histories', () => {
  const other = [five, operation('a', 1, 1), operation('wrong', 1, 2)];

  test('the folder that differs from the majority is left out, and its disk never votes again', async () => {
    const folders = [
      await write(directory, 1, [{ chosen: log }]),
      await write(directory, 2, [{ chosen: other }]),
      await write(directory, 3, [{ chosen: log.slice(0, 3) }]),
    ];
    // Three of seven.
    const seven = bootstrap(1, 2, 3, 4, 5, 6, 7);
    const rewritten = [log, other, log.slice(0, 3)].map((chosen) => [seven, ...chosen.slice(1)]);
    rmSync(directory, { recursive: true });
    for (const [index, chosen] of rewritten.entries()) await write(directory, index + 1, [{ chosen }]);
    const plan = planOf(...folders);
    expect(plan.groups[0]?.excluded).toEqual([{ nodeId: 2, why: expect.stringContaining('DIVERGED') }]);
    expect((await gaios(['repair', 'plan', ...folders])).out).toContain('NODE 2 IS LEFT OUT: DIVERGED');
    await applyRepair(folders, plan.hash);
    const held = expectOneHistory([at(folders, 0), at(folders, 2)]);
    expect(held.configuration.members).toEqual([member(1), member(3)]);
    expect(held.configuration.formerDisks).toContain(disk(2));
    expect(read(at(folders, 1)).configuration.gid).toBe(GID);
  });

  test('one against one is refused', async () => {
    const folders = [
      await write(directory, 1, [{ chosen: log }]),
      await write(directory, 2, [{ chosen: other }]),
    ];
    const ran = await gaios(['repair', 'plan', ...folders]);
    expect(ran.code).toBe(1);
    expect(ran.err).toContain('REPAIR_UNDECIDED');
    expect(repairOf(planOf(at(folders, 0))).members).toEqual([member(1)]);
  });
});

describe('folders of two clusters', () => {
  const theirs = (nodeId: number): Uint8Array =>
    change({ gid: 815, fromVersion: 0, members: [member(nodeId), member(8), member(9)] });

  test('are refused, because the longer log would win, in each group that of another cluster', async () => {
    const folders = [
      await write(directory, 1, [{ chosen: log }, { chosen: log.slice(0, 2) }]),
      await write(directory, 2, [{ chosen: log }, { chosen: log.slice(0, 2) }]),
      await write(directory, 7, [{ chosen: [theirs(7)] }, { chosen: [theirs(7), ...log.slice(1)] }]),
    ];
    const { code, err } = await gaios(['repair', 'plan', ...folders]);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('error: REPAIR_FOLDERS') });
    expect(err).toContain('nodes 1 and 7 belong to different clusters');
    expect(repairOf(planOf(...folders.slice(0, 2)), 1).members).toEqual([member(1), member(2)]);
  });

  test('are refused even if they were one cluster that was repaired twice, with different folders', async () => {
    const folders = [
      await write(directory, 1, [{ chosen: log }, { chosen: log }]),
      await write(directory, 2, [{ chosen: log }, { chosen: log }]),
    ];
    for (const folder of folders) await applyRepair([folder], planOf(folder).hash);
    expect(() => planOf(...folders)).toThrow(/nodes 1 and 2 .* were repaired separately/);
  });
});

test('the plan for copied folders that nodes have started on points to the old disks', async () => {
  const folders = await Promise.all([1, 2, 3].map((id) => write(directory, id, [{ chosen: log }])));
  const copies = folders.map((folder) => `${folder}-copy`);
  for (const [index, copy] of copies.entries()) {
    cpSync(at(folders, index), copy, { recursive: true });
    // A node opens its storage like this.
    await (await SqliteLogStorage.open({ dataDir: copy, nodeId: index + 1 })).close();
  }
  const { out } = await gaios(['repair', 'plan', ...copies]);
  expect(out).not.toContain('never bootstrapped');
  for (const copy of copies)
    expect(out).toContain(
      `${copy} HAS A NEW DISK, which is still empty. The old disk is in ${copy}/set-aside-`,
    );
});

describe('configurations', () => {
  test('a joint configuration that has lost one side becomes a simple one', async () => {
    const old = [1, 2, 3].map((nodeId) => member(nodeId));
    const joint = change({
      fromVersion: 1,
      members: [4, 5, 6].map((nodeId) => member(nodeId)),
      outgoing: old,
    });
    const chosen = [bootstrap(1, 2, 3), operation('a'), joint, operation('b', 1, 2)];
    const folders = [
      await write(directory, 1, [{ chosen }]),
      await write(directory, 2, [{ chosen: chosen.slice(0, 2) }]),
      await write(directory, 3, [{ chosen }]),
      await write(directory, 4, [{ chosen: chosen.slice(0, 3) }]),
    ];
    const plan = planOf(...folders);
    expect(repairOf(plan)).toMatchObject({ voters: 6, votersLeft: 4 });
    await applyRepair(folders, plan.hash);
    const { configuration } = expectOneHistory(folders);
    expect(configuration.members).toEqual([1, 2, 3, 4].map((nodeId) => member(nodeId)));
    expect(configuration.outgoing).toBeUndefined();
  });

  test('each group is planned by itself', async () => {
    const three = bootstrap(1, 2, 3);
    const folders = [
      await write(directory, 1, [{ chosen: log }, { chosen: [three] }, undefined, { chosen: [] }]),
      await write(directory, 2, [{ chosen: log }, { chosen: [three] }, { chosen: [five] }, { chosen: [] }]),
    ];
    const plan = planOf(...folders);
    expect(plan.groups.map(({ kind }) => kind)).toEqual(['repair', 'untouched', 'repair', 'untouched']);
    await applyRepair(folders, plan.hash);
    expectOneHistory(folders, 0);
    expectOneHistory(folders, 2);
    expect(read(at(folders, 0), 1).configuration.gid).toBe(GID);
    const gids = [0, 2].map((groupIdx) => read(at(folders, 0), groupIdx).configuration.gid);
    expect(new Set(gids).size).toBe(2);
  });

  test('the later incarnation of a group that was destroyed and created again wins, even with a shorter log', async () => {
    const anew = change({ gid: 815, fromVersion: 0, members: [1, 2, 3, 4, 5].map((id) => member(id)) });
    const folders = [
      await write(directory, 1, [{ chosen: log }, { chosen: [anew, operation('x')], life: 2 }]),
      await write(directory, 2, [{ chosen: log }, { chosen: log, life: 1 }]),
    ];
    expect(repairOf(planOf(...folders), 1)).toMatchObject({
      source: 1,
      certainUpTo: 2,
      members: [member(1)],
    });
  });

  test('a disk that has lost its binding is not bound again', async () => {
    const rebound = change({
      fromVersion: 1,
      members: [member(1), member(2, 'voter', 'ab'.repeat(16)), member(3), member(4), member(5)],
    });
    const chosen = [five, rebound, operation('x')];
    const folders = [await write(directory, 2, [{ chosen }]), await write(directory, 3, [{ chosen }])];
    const group = repairOf(planOf(...folders));
    expect(group.members).toEqual([member(3)]);
  });

  test('a learner votes when no voter is left', async () => {
    const chosen = [
      change({ fromVersion: 0, members: [member(1), member(2), member(3), member(4, 'learner')] }),
      operation('x'),
    ];
    const folder = await write(directory, 4, [{ chosen }]);
    const plan = planOf(folder);
    expect(repairOf(plan).members).toEqual([member(4)]);
    await applyRepair([folder], plan.hash);
    expect(read(folder).configuration.members).toEqual([member(4)]);
  });

  test('a repaired group can be repaired again', async () => {
    const folders = [
      await write(directory, 1, [{ chosen: log }]),
      await write(directory, 2, [{ chosen: log }]),
    ];
    const first = planOf(...folders);
    await applyRepair(folders, first.hash);
    const second = planOf(at(folders, 0));
    expect(second.hash).not.toBe(first.hash);
    await applyRepair(folders.slice(0, 1), second.hash);
    const { configuration } = read(at(folders, 0));
    expect(configuration.members).toEqual([member(1)]);
    expect(configuration.formerEras).toHaveLength(2);
    expect(new Set(configuration.formerEras?.map(({ gid }) => gid).concat(configuration.gid)).size).toBe(3);
    // The other folder is now in a former generation.
    expect(planOf(...folders)).toMatchObject({ hash: '', groups: [{ excluded: [{ nodeId: 2 }] }] });
  });
});

test('a replica that is returning to its group is no voter of the configurations before its time', async () => {
  const chosen = [bootstrap(1, 2, 3)];
  const folders = [
    await write(directory, 1, [{ chosen }]),
    await write(directory, 2, [{ chosen, joinsAt: 9 }]),
  ];
  const plan = planOf(...folders);
  expect(repairOf(plan)).toMatchObject({ voters: 3, votersLeft: 1, members: [member(1), member(2)] });
  await applyRepair(folders, plan.hash);
  expect(concludedOf(read(folders[1]).stored).joinsAt).toBeUndefined();
});

test('the plan advises emptying no folder, since each may hold other groups', async () => {
  const { out } = await gaios([
    'repair',
    'plan',
    await write(directory, 1, [{ chosen: log }, { chosen: [] }]),
  ]);
  expect(out).toMatch(/never bootstrapped.*Keep these folders/);
  expect(out).toMatch(/removed from this group: .*gaios disk check/);
  expect(out).not.toContain('empty');
});

describe('folders that are snapshots', () => {
  const three = bootstrap(1, 2, 3);
  const old = [three, operation('a', 1, 1)];
  const young = [...old, operation('b', 1, 2)];
  const restoredPlan = (folders: readonly string[]) =>
    withSurvivors(folders, (survivors) => planRepair(survivors, { restored: true }));
  const writeAll = async (...contents: Parameters<typeof write>[2][]) => {
    const folders: string[] = [];
    for (const [index, groups] of contents.entries()) folders.push(await write(directory, index + 1, groups));
    return folders;
  };

  test('are recognised if no quorum has a trace of a chosen value, and all get that value', async () => {
    const folders = await writeAll([{ chosen: old }], [{ chosen: old }], [{ chosen: young }]);
    const plan = planOf(...folders);
    expect(plan.isRestored).toBe(true);
    await applyRepair(folders, plan.hash);
    expect(valuesOf(expectOneHistory(folders))).toEqual(['change', 'a', 'b', 'change']);
    expect(await applyRepair(folders, plan.hash)).toMatchObject(folders.map(() => ({ groups: [] })));
    expect(planOf(...folders).hash).toBe('');
  });

  test('are repaired on request if nothing shows it, and the plan says so', async () => {
    const accepted = [{ instanceId: 3, ballot: ballot(1), value: at(young, 2) }];
    const folders = await writeAll([{ chosen: old }], [{ chosen: old, accepted }], [{ chosen: young }]);
    expect((await gaios(['repair', 'plan', ...folders])).out).toMatch(/--restored[^]*nothing to repair/);
    await applyRepair(folders, restoredPlan(folders).hash);
    expect(expectOneHistory(folders).configuration.gid).not.toBe(GID);
  });

  test.each([1, 2, 3])('leave no group behind if the repair is cut off before node %i', async (cutAt) => {
    const spread = [bootstrap(2, 3), operation('c', 2, 1)];
    const folders = await writeAll(
      [{ chosen: old }],
      [{ chosen: old }, { chosen: spread }],
      [{ chosen: young }, { chosen: spread }],
    );
    const { hash } = planOf(...folders);
    const onFolder = (nodeId: number): void => {
      if (nodeId === cutAt) throw new Error('cut off');
    };
    await expect(applyRepair(folders, hash, { onFolder })).rejects.toThrow('cut off');
    expect(planOf(...folders).hash).toBe(hash);
    await applyRepair(folders, hash);
    expect(expectOneHistory(folders).configuration.formerEras).toHaveLength(1);
    for (const folder of folders.slice(1))
      expect(read(folder, 1).configuration.formerEras).toMatchObject([
        { plan: expect.stringContaining(hash) },
      ]);
  });

  test('become two clusters if two copies of them are repaired', async () => {
    const [folder = ''] = await writeAll([{ chosen: old }]);
    const copy = join(directory, 'copy');
    cpSync(folder, copy, { recursive: true });
    const { hash } = restoredPlan([folder]);
    for (const each of [folder, copy]) await applyRepair([each], hash);
    expect(read(copy).configuration.gid).not.toBe(read(folder).configuration.gid);
  });

  test('are refused if they hold two histories, however many have one of them', async () => {
    const other = [{ chosen: [...old, operation('x', 2, 1)] }];
    const folders = await writeAll(other, other, [{ chosen: young }]);
    const histories = [folders.slice(0, 2), folders.slice(2)];
    expect(() => restoredPlan(folders)).toThrow(
      expect.objectContaining({ code: 'REPAIR_UNDECIDED', facts: { groupIdx: 0, histories } }),
    );
  });

  test('are refused if a log ends before another begins, but later in time', async () => {
    const timed = (timeMs: number) => encodeBatch({ timeMs, proposals: [] });
    const long = { chosen: [three, ...[10, 20, 30, 40].map(timed)], minChosen: 5 };
    const folders = await writeAll(
      [long],
      [{ chosen: [three, timed(10)] }],
      [{ chosen: [three, timed(50)] }],
    );
    expect(repairOf(restoredPlan(folders.slice(0, 2))).source).toBe(1);
    expect(() => restoredPlan([at(folders, 0), at(folders, 2)])).toThrow('two histories');
  });
});
