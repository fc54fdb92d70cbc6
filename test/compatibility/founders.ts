/** Groups that were created but not bootstrapped. The directory has their initial voters' disks, in a checkpoint and in its log. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { memberOptions, MEMBERS } from './ledgers-service.ts';
import { EAGER_CLEANING, Service, until } from './processes.ts';

const [IN_CHECKPOINT, IN_LOG] = [7, 8];

const start = async (checkout: string, folder: string, count: number): Promise<Service[]> => {
  const options = (await memberOptions(folder)).slice(0, count);
  const own = { groupCount: 1, hasLedgers: false, tuning: EAGER_CLEANING };
  return Promise.all(options.map((each) => Service.start(checkout, { ...each, ...own })));
};

/** Node 1 is the only voter of group 0, and creates the groups while the others are down. Node 3 is not kept. */
export const writeFounders = async (checkout: string, folder: string) => {
  const [first, ...others] = (await start(checkout, folder, 3)) as [Service, ...Service[]];
  await first.call('readBarrier', 0);
  for (const nodeId of [3, 2]) await first.call('demote', 0, nodeId);
  const { members } = await first.call('showMembership', 0);
  for (const other of others) await other.close();
  const create = async (groupIdx: number): Promise<void> => {
    const group = { groupIdx, members: MEMBERS, kind: '' };
    const error = await first.call('createGroup', group, { timeoutMs: 3_000 }).catch((each) => each);
    if (error.code !== 'TIMEOUT') throw new Error(`group ${groupIdx} does not wait for its voters`);
  };
  await create(IN_CHECKPOINT);
  await first.deleteLog(0, (await first.call('status')).groups[0].chosenUpTo);
  await create(IN_LOG);
  await first.close();
  rmSync(join(folder, 'node-3'), { recursive: true });
  return { kind: 'founders', members };
};

/** Two of the three voters bootstrap both groups. Returns the members of each. */
export const bootstrapByMajority = async (checkout: string, folder: string): Promise<unknown[]> => {
  const [first] = (await start(checkout, folder, 2)) as [Service];
  const found = async (groupIdx: number): Promise<unknown> => {
    const show = () => first.call('showMembership', groupIdx).catch(() => undefined);
    await until(`group ${groupIdx} is bootstrapped`, async () => (await show())?.version > 0);
    return (await show()).members;
  };
  return Promise.all([IN_CHECKPOINT, IN_LOG].map(found));
};
