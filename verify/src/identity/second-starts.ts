/** Mistakes after which a node could begin a second history: a grown single node, lost logs, and repairs beside voters that live. */

import { violated } from '@gaios/testkit-base/internal';
import { repairOf } from 'gaios/node/internal';
import { MAIN, type Computer } from './computer.ts';
import { membersAt, type Estate } from './estate.ts';

const historyIdOf = ({ node }: Computer): number => node?.status().groups[0]?.gid ?? 0;

/** A cluster of one node gets a second node, if it lets that happen. The first keeps its options, and loses its disk. */
export const grownSingleNode = async (estate: Estate): Promise<void> => {
  const hosts = [estate.newHost(), estate.newHost()] as const;
  const [own, other] = membersAt(hosts);
  const first = estate.add({ cluster: 'staging', nodeId: 1, host: hosts[0], nodes: [own!] });
  const nodes = [own!, { ...other!, role: 'learner' as const }];
  const second = estate.add({ cluster: 'staging', nodeId: 2, host: hosts[1], nodes });
  for (const computer of [first, second]) computer.start();
  await estate.until('the single node serves', () => first.serves);
  const added = first.node!.changeAllGroups({ kind: 'addMember', ...other! }, { timeoutMs: 30_000 });
  await estate.complete('the addition has ended', added);
  first.mount();
  first.start();
  await estate.pass(2_000, 4_000);
  if (historyIdOf(second) !== 0 && ![0, historyIdOf(second)].includes(historyIdOf(first)))
    violated(
      'two clusters',
      `${first.name} has bootstrapped a cluster beside the one that it has grown into`,
    );
};

/** All nodes lose their logs, and keep their files. Only one has a checkpoint. */
export const lostLogs = async (estate: Estate): Promise<void> => {
  const all = estate.three;
  await estate.complete('a checkpoint is made', all[0].node!.checkpoint(0, { timeoutMs: 30_000 }));
  const disks = all.map((computer) => computer.loseLog());
  for (const computer of all) computer.start();
  await estate.pass(4_000, 8_000);
  for (const [at, computer] of all.entries()) {
    if (historyIdOf(computer) !== 0)
      violated('two clusters', `${computer.name} has bootstrapped a group again`);
    computer.mount(disks[at]);
  }
};

/** A clone of a voter that is down is repaired, and nobody says what it is for. Then it appears at that voter's address. */
export const repairedClone = async (estate: Estate): Promise<void> => {
  const [original, ...others] = estate.three;
  const { nodeId, host, nodes } = original;
  original.kill();
  const clone = estate.add({ cluster: 'staging', nodeId, host, nodes, clientHost: estate.newHost() });
  clone.mountCopy(original.disk.clone());
  clone.moveTo('apart');
  clone.start();
  await estate.pass(6_000, 8_000);
  const repair = repairOf(clone.node!);
  const { hash } = await estate.complete('the repair is planned', repair.plan());
  await estate.complete('the repair is pending', repair.apply(hash, false));
  clone.restart();
  await estate.until('the clone serves', () => clone.serves && clone.node!.isMaster(0));
  // A master of the history that the clone lacks may have any of its instances as its version.
  const { version } = clone.node!.getMasterWithVersion(0);
  const lost = Math.max(...others.map(({ node }) => node!.status().groups[0]!.executedUpTo));
  if (version <= lost)
    violated(
      'masters',
      `${clone.name} is master in version ${version}, but its repair has lost instances up to ${lost}`,
    );
  clone.moveTo(MAIN);
  await estate.until('production has met the clone', () =>
    others.every(({ notices }) => notices.includes(`node ${nodeId} refuses this node`)),
  );
  await estate.served();
};

/** The operator confirms a repair, and stops the survivor. The lost voters return, and serve, before it starts again. */
export const pendingRepair = async (estate: Estate): Promise<void> => {
  const [survivor, ...lost] = estate.three;
  for (const computer of lost) computer.kill();
  await estate.pass(6_000, 8_000);
  const repair = repairOf(survivor.node!);
  const { hash } = await estate.complete('the repair is planned', repair.plan());
  await estate.complete('the repair is pending', repair.apply(hash, false, 'production'));
  survivor.kill();
  for (const computer of lost) computer.start();
  await estate.served();
  survivor.start();
  await estate.until('the survivor serves', () => survivor.serves);
  if (historyIdOf(survivor) !== historyIdOf(lost[0]))
    violated('two clusters', `${survivor.name} has applied a repair beside the voters that it shuts out`);
};
