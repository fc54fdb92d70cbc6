/** Checks of masters without faults: on a single state machine, and on whole nodes that transfer the master. */

import { encodeMasterRecord, MasterStateMachine, type RecordedMaster } from '@gaios/master';
import { SeededRandom } from '@gaios/testkit-base';
import { violated } from '@gaios/testkit-base/internal';
import { TestCluster } from '../link/typed-link.ts';

const RECORDS = 30;
const NODES = 5;

/**
 * A record counts only if its ballot is higher than those of all earlier records, because the record of a deposed
 * leader may arrive late.
 */
const inOrder = (seed: number): void => {
  const random = new SeededRandom(seed);
  const told: RecordedMaster[] = [];
  const machine = new MasterStateMachine((recorded) => told.push(recorded));
  let highest = 0;
  for (let instanceId = 2; instanceId < RECORDS; instanceId++) {
    const nodeId = 1 + Math.floor(random.next() * NODES);
    // Rounds overlap, so that some records arrive after a record of a later round.
    const ballot = (instanceId + Math.floor(random.next() * NODES)) * 65_536 + nodeId;
    const record = { nodeId, boot: 1, ballot, reign: ballot, leaseMs: 1_000 };
    machine.execute(encodeMasterRecord(record), { groupIdx: 0, instanceId, batchIndex: 0, nowMs: 0 });
    highest = Math.max(highest, ballot);
    if (machine.recorded?.ballot !== highest) {
      violated(
        'masters',
        `the recorded ballot is ${machine.recorded?.ballot}, but the highest so far is ${highest}`,
      );
    }
  }
  for (const [index, { ballot }] of told.entries()) {
    if (ballot <= (told[index - 1]?.ballot ?? 0))
      violated('masters', `ballot ${ballot} is reported after a higher one`);
  }
};

const HANDS = 6;
/** Many times the usual duration. */
const LIMIT_MS = 10_000;

/** A node that becomes leader becomes master, also for the second time. */
const again = async (seed: number): Promise<void> => {
  const cluster = await TestCluster.start({ seed });
  const masters = (): number[] => cluster.nodes.filter((node) => node.isMaster(0)).map((node) => node.nodeId);
  try {
    await cluster.until('a master', () => masters().length === 1, LIMIT_MS);
    for (let i = 0; i < HANDS; i++) {
      const [from = 0] = masters();
      const to = cluster.nodeIds[(cluster.nodeIds.indexOf(from) + 1 + (i % 2)) % cluster.nodeIds.length] ?? 0;
      const handing = cluster.node(from).transferMaster(0, to, { timeoutMs: LIMIT_MS });
      // The check looks at the outcome, not at the answer.
      handing.catch(() => {});
      await cluster.until(`${to} is master after ${from}`, () => masters().join() === `${to}`, LIMIT_MS);
    }
  } finally {
    await cluster.close();
  }
};

export const masterChecks = { inOrder, again } as const;

export type MasterCheck = keyof typeof masterChecks;
