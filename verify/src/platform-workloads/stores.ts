/** The durable machine of the workload `kv` on the platform. In half of the runs, it cannot delete its files. */

import { encodeKv, KV_SM_ID, KvFile, KvMachine } from '../sim/kv/machine.ts';
import type { Application } from '../platform/program.ts';
import { groupIdxsOf } from '../platform/goals.ts';
import { operate } from '../platform/operator.ts';
import type { Platform } from '../platform/platform.ts';
import { agreement } from './agreement.ts';

export const stores = (platform: Platform): Application => {
  const { site } = platform;
  const watched = agreement(platform);
  const removal = site.random.chance(0.5) ? { removeGroup: undefined } : {};
  const files = new Map<string, KvFile>();
  const acknowledged: { readonly groupIdx: number; readonly key: string }[] = [];
  let calls = 0;
  return {
    machinesOf: ({ volume }, groupIdx) => {
      const name = `${volume.disk.storageId}/${groupIdx}`;
      const file = files.get(name) ?? new KvFile(1);
      files.set(name, file);
      if (file.instanceId > 0) site.count('store opened again');
      return [watched(Object.assign(new KvMachine(file), removal))];
    },
    call: async (node, groupIdx) => {
      const id = `${++calls}`;
      // A common key makes each result depend on the history.
      const key = site.random.pick(['common', id]);
      await node.stateMachine(KV_SM_ID, { groupIdx }).propose(encodeKv({ id, kind: 'set', key, value: id }));
      if (key === id) acknowledged.push({ groupIdx, key });
    },
    check: async () => {
      for (const at of groupIdxsOf(platform))
        await operate(platform, `the store of group ${at} is read`, async (node) => {
          for (const { groupIdx, key } of acknowledged.filter((each) => each.groupIdx === at))
            if ((await node.stateMachine(KV_SM_ID, { groupIdx }).read(key)) !== key)
              site.fail('acknowledged', `group ${groupIdx} has lost the key ${key}`);
        });
    },
  };
};
