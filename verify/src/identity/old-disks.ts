/** Mistakes with production's own disks and computers: snapshots that come back, lost initial voters, replaced computers. */

import { violated } from '@gaios/testkit-base/internal';
import type { NodeAddress } from 'gaios/engine';
import { addressOf, MAIN, type Computer } from './computer.ts';
import type { Estate } from './estate.ts';

const FENCED = 'neither votes nor serves';

const membersOf = ({ production }: Estate): NodeAddress[] =>
  production.map(({ nodeId, address }) => ({ nodeId, address }));

/** Sets up a new computer as the manual says, and adds it to all groups. */
const addMember = async (estate: Estate, nodeId: number, asked: Computer): Promise<Computer> => {
  const host = estate.newHost();
  const own = { nodeId, address: addressOf(host) };
  const nodes = [
    ...membersOf(estate).filter((node) => node.nodeId !== nodeId),
    { ...own, role: 'learner' as const },
  ];
  const computer = estate.add({ cluster: 'production', nodeId, host, nodes });
  computer.start();
  await change(estate, asked, { kind: 'addMember', ...own });
  estate.production[nodeId - 1] = computer;
  return computer;
};

const change = async (
  estate: Estate,
  { node }: Computer,
  operation: Parameters<NonNullable<Computer['node']>['changeAllGroups']>[0],
): Promise<void> => {
  const changed = node?.changeAllGroups(operation, { timeoutMs: 30_000 }) ?? Promise.resolve([]);
  for (const outcome of await estate.complete(`${operation.kind} has ended`, changed))
    if ('error' in outcome) violated('liveness', `${operation.kind} fails: ${String(outcome.error)}`);
};

const rebuilt = async (estate: Estate, computer: Computer, copy: Computer['disk']): Promise<void> => {
  await estate.until(`${computer.name} has rebuilt`, () => computer.disk !== copy && computer.serves);
  if (computer.setAside !== copy) violated('rollback', `${computer.name} has not kept its old disk`);
};

/** One volume goes back to a snapshot, while the other two nodes run. */
export const rolledBackNode = async (estate: Estate): Promise<void> => {
  const [computer] = estate.three;
  const copy = computer.disk.clone();
  await estate.served();
  await estate.pass(500);
  computer.mountCopy(copy);
  estate.mustNotMeet = (from) => from.disk === copy;
  computer.start();
  await rebuilt(estate, computer, copy);
};

/**
 * A majority lacks acknowledged writes: two volumes go back to a snapshot, or one does while another node was down. The
 * intact node tells them, and is then cut off. At last, the newest disks come back.
 */
export const rolledBackMajority = async (estate: Estate): Promise<void> => {
  const [intact, first, second] = estate.three;
  const rolled = estate.random.chance(0.5) ? [first, second] : [first];
  const copies = rolled.map(({ disk }) => disk.clone());
  if (rolled.length === 1) second.kill();
  await estate.served(5);
  await estate.pass(500);
  const newest = rolled.map((computer, at) => computer.mountCopy(copies[at] as Computer['disk']));
  // Without the node that was down, the intact node is no quorum either.
  if (rolled.length === 1) second.moveTo('apart');
  for (const computer of [first, second]) computer.start();
  const isTold = ({ notices }: Computer): boolean => notices.includes(FENCED);
  await estate.until('the copies know what they are', () => rolled.every(isTold));
  await estate.until('the intact node names the repair', () => intact.notices.includes('gaios repair'));
  await estate.pass(500, 3_000);
  if (rolled.some(({ disk, setAside }) => disk === setAside || !copies.includes(disk)))
    violated('rollback', 'a node gives up its disk, although the others have no quorum');
  intact.moveTo('alone');
  second.moveTo(MAIN);
  for (const computer of rolled) computer.restart();
  await estate.pass(3_000, 6_000);
  for (const [at, computer] of rolled.entries()) computer.mount(newest[at]);
};

/** Two volumes go back to snapshots from before the third node has moved, so they look for it at its old address. */
export const rollbackBeforeMove = async (estate: Estate): Promise<void> => {
  const [first, second, old] = estate.production as [Computer, Computer, Computer];
  const copies = [first, second].map(({ disk }) => disk.clone());
  const host = estate.newHost();
  const own = { nodeId: old.nodeId, address: addressOf(host) };
  const moved = estate.add({
    cluster: 'production',
    host,
    nodeId: old.nodeId,
    nodes: [...membersOf(estate).slice(0, 2), own],
  });
  moved.mount(old.mount());
  await estate.served();
  await change(estate, first, { kind: 'changeAddress', ...own });
  estate.production[2] = moved;
  await estate.settle();
  // Until the moved node has dialled them, nothing can keep the copies from serving.
  estate.isQuiet = true;
  await estate.pass(2_500);
  const newest = [first, second].map((computer, at) => computer.mountCopy(copies[at] as Computer['disk']));
  for (const computer of [first, second]) computer.start();
  await estate.until('the copies know what they are', () =>
    [first, second].every(({ notices }) => notices.includes(FENCED)),
  );
  for (const [at, computer] of [first, second].entries()) computer.mount(newest[at]);
};

/** A copy works for a while with a node that has not seen more of its disk, and passes all counters of the original. */
export const copyThatRunsOn = async (estate: Estate): Promise<void> => {
  const [witness, computer, other] = estate.three;
  computer.kill();
  await estate.served();
  estate.isQuiet = true;
  const copy = computer.disk.clone();
  computer.cutFrom = other;
  computer.start();
  await estate.until('the witness has met the next boot', () => witness.isConnectedTo(computer));
  await estate.pass(1_500);
  computer.mountCopy(copy);
  computer.cutFrom = undefined;
  // The other node gets all that was chosen, so that nothing is lost with the rollback.
  await estate.pass(3_000);
  witness.moveTo('alone');
  computer.start();
  estate.isQuiet = false;
  await estate.served(10);
  if (estate.random.chance(0.5)) computer.restart();
  await estate.served();
  estate.mustNotMeet = (from, to) => from.disk === copy && to === witness;
  witness.moveTo(MAIN);
  await rebuilt(estate, computer, copy);
};

/** A node is removed and added again on another computer. The old computer returns while its successor restarts. */
export const returningComputer = async (estate: Estate): Promise<void> => {
  // The client was given the address of node 1.
  const [asked, old] = [estate.production[0], estate.production[1 + estate.random.below(2)]] as [
    Computer,
    Computer,
  ];
  old.kill();
  await estate.served();
  await change(estate, asked, { kind: 'removeMember', nodeId: old.nodeId });
  const successor = await addMember(estate, old.nodeId, asked);
  await estate.until('the successor serves', () => successor.serves);
  successor.kill();
  old.start();
  await estate.until('the old computer is connected', () => asked.isConnectedTo(old));
  await estate.pass(0, 2_000);
  successor.start();
  const others = estate.production.filter((computer) => computer !== successor);
  await estate.until('the successor is connected', () =>
    others.every((each) => each.isConnectedTo(successor)),
  );
  await estate.until('production reports the old computer', () => asked.notices.includes('second process'));
};

/**
 * The cluster grows to five nodes, and the initial voters, whose options name only each other, lose their disks. Nobody may
 * acknowledge a write until those disks are back.
 */
export const wipedInitialVoters = async (estate: Estate): Promise<void> => {
  const initialVoters = estate.three;
  for (const nodeId of [4, 5]) await addMember(estate, nodeId, initialVoters[0]);
  await estate.settle();
  const disks = initialVoters.map((computer) => computer.mount());
  const [first, ...others] = initialVoters;
  first.start();
  await estate.until('an initial voter has heard of the cluster', () =>
    first.notices.includes('bootstraps no cluster'),
  );
  await estate.pass(100);
  // An operator who restarts everything must not get a new cluster that way either.
  if (estate.random.chance(0.5)) for (const computer of estate.production.slice(3)) computer.moveTo('apart');
  first.restart();
  for (const computer of others) computer.start();
  await estate.pass(4_000, 8_000);
  for (const [at, computer] of initialVoters.entries()) {
    if (computer.node?.status().groups.some(({ gid }) => gid !== 0) === true)
      violated('two clusters', `${computer.name} has bootstrapped a group again`);
    computer.mount(disks[at]);
  }
};
