/** Fixed schedules for slots. A random run seldom keeps a copy of a value under way for a whole move, and makes no repair. */

import { GaiosError, type ExecuteContext, type SlotPage } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';
import { repairOf } from 'gaios/node/internal';
import { TestCluster } from '../link/typed-link.ts';
import { endOf, expectEqual, onCluster } from '../harness/probe.ts';
import { SlotChecker } from './checker.ts';
import { encode, GROUPS, IndexedLists, KEYS, Lists, LISTS, slotOf } from './lists.ts';
import { runRestore } from './restore.ts';

/** It is in slot 0, which begins in group 0. */
const KEY = KEYS[0]!;
const IMPORT_MS = 300;

/** `move` ends with the slot in its first group again. Then the first epoch is over, and the second group does not own the slot. */
const checkOldPlaces = async (move: (cluster: TestCluster) => Promise<unknown>): Promise<void> => {
  class SlowImports extends Lists {
    override execute(value: Uint8Array, context: ExecuteContext): string | Promise<string> {
      const result = super.execute(value, context);
      if (context.move !== 'import') return result;
      return new Promise((resolve) => void cluster.clock.setTimer(IMPORT_MS, () => resolve(result)));
    }
  }
  const cluster: TestCluster = await TestCluster.start({
    voters: 1,
    groupCount: GROUPS,
    stateMachines: () => [new SlowImports()],
  });
  const propose = (groupIdx: number, epoch: number): Promise<unknown> =>
    cluster.complete(
      cluster.node(1).propose(groupIdx, encode(KEY, 'id'), LISTS, { place: { slot: 0, epoch } }),
    );
  const isRefused = (groupIdx: number, epoch: number): Promise<boolean> =>
    propose(groupIdx, epoch).then(
      () => false,
      (error: unknown) => error instanceof GaiosError && error.code === 'SLOT_MOVED',
    );
  try {
    await propose(0, 0);
    await move(cluster);
    await cluster.advance(4 * IMPORT_MS);
    if (!(await isRefused(1, 1))) violated('owner', 'two groups take values for one slot');
    if (!(await isRefused(0, 0)))
      violated('outcome', 'a value runs in an epoch for which its caller may have been told SLOT_MOVED');
  } finally {
    await cluster.close();
  }
};

/**
 * Node 1 misses the move of a slot from group 1 to group 2, and is then the only survivor of group 1. Node 4 has group 2.
 * So the slot has two owners after the repair, and the callers must still see only one history of its key.
 */
const checkRepairedOwner = async (cluster: TestCluster): Promise<void> => {
  const key = KEYS.find((each) => slotOf(each) === 1)!;
  const checker = new SlotChecker(() => {});
  const write = async (nodeId: number, id: string): Promise<void> => {
    const handle = cluster.node(nodeId).stateMachine<string>(LISTS, { key });
    checker.saw(handle, key, await cluster.complete(handle.propose(encode(key, id))));
  };
  const read = async (nodeId: number): Promise<void> => {
    const handle = cluster.node(nodeId).stateMachine(LISTS, { key });
    checker.reading(handle, key, true)((await cluster.complete(handle.read(key))) as string);
  };
  const unlessDisputed = (call: Promise<void>): Promise<void> =>
    call.catch((error: unknown) => {
      if (!(error instanceof GaiosError && error.code === 'SLOT_CONFLICT')) throw error;
    });

  await cluster.complete(cluster.node(1).removeMember(1, 4));
  await cluster.complete(cluster.node(4).createGroup({ groupIdx: 2, members: [4], kind: 'lists' }));
  await write(1, 'before');
  await cluster.advance(3_000);
  cluster.crash(1);
  await cluster.waitForLeaders();
  await cluster.complete(cluster.node(2).moveSlot(LISTS, 1, 2));
  await write(2, 'moved');
  for (const nodeId of [2, 3]) cluster.crash(nodeId);
  await cluster.restart(1);
  await cluster.advance(10_000);
  const repair = repairOf(cluster.node(1));
  const { hash } = await cluster.complete(repair.plan());
  await cluster.complete(repair.apply(hash, false, 'production'));
  for (const nodeId of [1, 4]) cluster.crash(nodeId, 'kept');
  await cluster.complete(Promise.all([1, 4].map((nodeId) => cluster.boot(nodeId))));

  // The first calls come before the groups have compared their slots.
  for (const id of ['early', 'late']) {
    // A search for the owner may find group 2, so this call goes to group 1, like that of a caller who knows only the old place.
    const stale = cluster
      .node(1)
      .propose(1, encode(key, `${id} stale`), LISTS, { place: { slot: 1, epoch: 0 } });
    expectEqual(
      `the ${id} call to the old owner`,
      await endOf(() => cluster.complete(stale)),
      'SLOT_CONFLICT',
    );
    await unlessDisputed(read(1));
    await unlessDisputed(write(1, id));
    await cluster.advance(10_000);
  }
  const { conflicts } = await cluster.complete(cluster.node(1).showSlots(LISTS));
  const owners = conflicts.map((conflict) => conflict.owners.toSorted((a, b) => a - b));
  expectEqual('the owners after the repair', owners, [[1, 2]]);
};

/** Node 3 loses the answer to a value that group 1 has executed. Then the slot moves, and group 1 dies with its only node. */
const checkValueInDoubt = (): Promise<void> => {
  const key = KEYS.find((each) => slotOf(each) === 1)!;
  let onValue: (() => void) | undefined;
  class Observed extends Lists {
    override execute(value: Uint8Array, context: ExecuteContext): string | Promise<string> {
      onValue?.();
      onValue = undefined;
      return super.execute(value, context);
    }
  }
  return onCluster(
    { learners: 1, groupCount: GROUPS, stateMachines: () => [new Observed()] },
    async (cluster) => {
      const [node, patient] = [cluster.node(1), { timeoutMs: 30_000 }];
      const members = [{ nodeId: 4, address: cluster.addressOf(4), role: 'voter' }] as const;
      await cluster.complete(node.changeMembership(1, members, patient));
      await cluster.advance(3_000);
      const handle = cluster.node(3).stateMachine(LISTS, { key });
      onValue = () => cluster.partition([[3], [1, 2, 4]]);
      const inDoubt = handle.propose(encode(key, 'id'), patient).catch(() => {});
      await cluster.advance(3_000);
      await cluster.complete(node.moveSlot(LISTS, 1, 0, patient));
      cluster.crash(4);
      cluster.heal();
      await cluster.complete(inDoubt);
      expectEqual('the list at the next owner', await cluster.complete(handle.read(key)), 'id,');
    },
  );
};

/** A replica that exports other lists than it was given, as after a fault of its memory. */
class WrongPages extends Lists {
  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    const page = super.exportSlot(slot, after);
    return page && { ...page, bytes: encode(page.last, 'wrong,') };
  }
}

/** Each node ends its pages with its id, which an import ignores. So no two pages are equal. */
class OwnPages extends Lists {
  readonly #nodeId: number;

  constructor(nodeId = 0) {
    super();
    this.#nodeId = nodeId;
  }

  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    const page = super.exportSlot(slot, after);
    return page && { ...page, bytes: Buffer.concat([page.bytes, Buffer.from(`=${this.#nodeId}`)]) };
  }
}

/** A request is repeated after each move of its slot. The last move returns the slot, which hides the way that it has gone. */
const checkRepeatAfterMoves = async (cluster: TestCluster): Promise<void> => {
  const node = cluster.node(1);
  const handle = node.stateMachine(LISTS, { key: KEY });
  const write = (number: number): Promise<unknown> =>
    cluster.complete(handle.propose(encode(KEY, `${number}`), { requestId: { clientId: 'caller', number } }));
  const results: unknown[] = [];
  for (const groupIdx of [1, 0]) {
    results.push(await write(results.length + 1));
    await cluster.complete(node.moveSlot(LISTS, 0, groupIdx));
    for (const [at, result] of results.entries())
      expectEqual('the result of a repeat', await write(at + 1), result);
  }
};

export const slotProbes = {
  repeatAfterMoves: (): Promise<void> =>
    onCluster({ groupCount: GROUPS, stateMachines: () => [new Lists()] }, checkRepeatAfterMoves),
  valueInDoubt: checkValueInDoubt,
  repairedOwner: (): Promise<void> =>
    onCluster({ learners: 1, groupCount: GROUPS, stateMachines: () => [new Lists()] }, checkRepairedOwner),
  returnedSlot: (): Promise<void> =>
    checkOldPlaces(async (cluster) => {
      for (const groupIdx of [1, 0]) await cluster.complete(cluster.node(1).moveSlot(LISTS, 0, groupIdx));
    }),
  thawedSlot: (): Promise<void> =>
    checkOldPlaces(async (cluster) => {
      const moving = cluster.node(1).moveSlot(LISTS, 0, 1, { pauseMs: 1 });
      moving.catch(() => {});
      // This write outdates the early copy, so the slot is frozen.
      await cluster.advance(IMPORT_MS / 2);
      await cluster.complete(cluster.node(1).stateMachine(LISTS, { key: KEY }).propose(encode(KEY, 'touch')));
      await cluster.complete(moving.catch(() => {}));
    }),
  // Any of the replicas may be the first to answer.
  wrongReplica: async (): Promise<void> => {
    for (const wrongId of [1, 2, 3]) {
      const make = (groupIdx: number, nodeId: number): Lists[] => [
        groupIdx === 0 && nodeId === wrongId ? new WrongPages() : new Lists(),
      ];
      await onCluster({ groupCount: GROUPS, stateMachines: make }, async (cluster) => {
        const handle = cluster.node(1).stateMachine(LISTS, { key: KEY });
        await cluster.complete(handle.propose(encode(KEY, 'id')));
        await cluster.complete(cluster.node(1).moveSlot(LISTS, 0, 1));
        expectEqual('the list after the move', await cluster.complete(handle.read(KEY)), 'id,');
      });
    }
  },
  wrongReplicaWithoutHash: async (): Promise<void> => {
    for (const wrongId of [1, 2, 3]) {
      const machines = new Map<string, Lists>();
      const make = (groupIdx: number, nodeId: number): Lists[] => {
        const machine = Object.assign(new OwnPages(nodeId), { stateHash: undefined });
        machines.set(`${groupIdx}/${nodeId}`, machine);
        return [machine];
      };
      await onCluster({ groupCount: GROUPS, stateMachines: make }, async (cluster) => {
        const handle = cluster.node(1).stateMachine(LISTS, { key: KEY });
        await cluster.complete(handle.propose(encode(KEY, 'id')));
        await cluster.waitForConvergence();
        await machines.get(`0/${wrongId}`)!.execute(encode(KEY, 'wrong'), {} as ExecuteContext);
        await cluster.complete(cluster.node(1).moveSlot(LISTS, 0, 1));
        expectEqual('the list after the move', await cluster.complete(handle.read(KEY)), 'id,');
      });
    }
  },
  restoredSlots: async (): Promise<void> => {
    for (const seed of [1, 13]) await runRestore(seed, () => {});
  },
  versionNotInForce: (): Promise<void> => {
    let isDeployed = false;
    const make = (groupIdx: number): Lists[] => [
      isDeployed && groupIdx === 0 ? new IndexedLists() : new Lists(),
    ];
    return onCluster({ groupCount: GROUPS, stateMachines: make }, async (cluster) => {
      const write = (key: string): Promise<unknown> =>
        cluster.complete(cluster.node(1).stateMachine(LISTS, { key }).propose(encode(key, 'id')));
      for (const key of KEYS.slice(0, 2)) await write(key);
      // The copy waits for its rate after the first key, and meanwhile most nodes get the new class.
      cluster
        .node(3)
        .moveSlot(LISTS, 0, 1, { maxBytesPerSecond: 1 })
        .catch(() => {});
      await cluster.advance(500);
      isDeployed = true;
      for (const nodeId of [1, 2]) await cluster.restart(nodeId);
      await cluster.advance(20_000);
      const list = await cluster.complete(cluster.node(1).stateMachine(LISTS, { slot: 0 }).read(KEYS[1]));
      expectEqual('the list of the second key', list, 'id,');
    });
  },
};
