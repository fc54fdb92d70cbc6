/** What the commands that move votes have to heed in a cluster that manages itself. */

import type { NodeStatus } from 'gaios/engine';
import { CliError } from '../failure.ts';
import { answersOf, askEach } from './ask.ts';
import type { AdminClient } from './client.ts';
import { STATUS_MS } from './names.ts';

/** Takes the result of `clientsOf`, which has asked the nodes if there are several. A node that does not answer is left out. */
export const statusesOf = async (clients: readonly AdminClient[]): Promise<readonly NodeStatus[]> =>
  clients.length === 1
    ? answersOf(await askEach(clients, (client) => client.status({ timeout: STATUS_MS })))
    : clients.flatMap(({ knownStatus }) => knownStatus ?? []);

/** The nodes that have gone and have no vote, according to all of these. */
export const absentLearnersIn = (statuses: readonly NodeStatus[]): readonly number[] =>
  (statuses[0]?.absentLearners ?? []).filter((nodeId) =>
    statuses.every(({ absentLearners }) => absentLearners?.includes(nodeId)),
  );

/**
 * Keeps an operator from moving votes that the autopilot would move back. `drained`: the nodes from which the command only
 * takes replicas. The autopilot gives none back to a node that is absent. @throws CliError
 */
export const refuseIfManaged = (statuses: readonly NodeStatus[], drained?: readonly number[]): void => {
  // One node without `discover` keeps the autopilot idle. A node may hear of a pause late.
  const wouldUndo = ({ autopilot }: NodeStatus): boolean =>
    autopilot !== undefined &&
    autopilot.state !== 'paused' &&
    drained?.every((nodeId) => autopilot.absent.some((each) => each.nodeId === nodeId)) !== true;
  if (statuses.length === 0 || !statuses.every(wouldUndo)) return;
  throw new CliError(
    'nothing was changed, because this cluster manages its own members, and its autopilot might undo the change. ' +
      'To add or remove a node, start or stop it. To change the members by hand, run `gaios autopilot pause` first',
  );
};
