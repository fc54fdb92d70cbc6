/**
 * A fork: the finding that one replica differs in one machine. Its node stores the finding, and announces it to the
 * others.
 */

import { AUDIT_SM_ID, printable } from '@gaios/sm-base';
import type { ForkStatus } from '../api/fork-types.ts';
import { HISTORY, RESULTS } from './bytes/aspects.ts';

export interface Fork extends Pick<ForkStatus, 'smId' | 'instanceId' | 'cause' | 'reaction'> {
  /** The name of the machine's class. */
  readonly name: string;
  /**
   * For each aspect that differs, such as `replies` or `state`: the instance of the last round in which it differed.
   */
  readonly aspects: Readonly<Record<string, number>>;
  /**
   * Evidence that the fork does not come from a change of the class on this node. `same`: the majority got its outcomes
   * with the same source. `earlier`: a majority has had this node's source before. `release`: the code came from the
   * log.
   */
  readonly source?: 'same' | 'earlier' | 'release' | undefined;
  /** The built-ins of JavaScript that code in the replica's process has changed. */
  readonly builtIns?: string;
  /** The versions of SQLite that the compared replicas had, if there were several. */
  readonly sqliteVersions?: string;
  /** Whether the replica wants to reload, but no other node has offered it a state. */
  readonly isUnanswered?: boolean;
  /**
   * Whether the startup check of a plain `StateMachine` has detected the fork, in this process or an earlier one.
   * Absent before 0.11.0.
   */
  readonly hasFailedTrial?: boolean;
}

const CAUSES: readonly unknown[] = ['minority', 'code', 'repeated', 'replay', 'split'];
const REACTIONS: readonly unknown[] = ['serves', 'reloads', 'waits'];

export const isFork = (value: unknown): value is Fork => {
  const { smId, instanceId, cause, reaction, name, aspects } = (value ?? {}) as Partial<Fork>;
  return (
    Number.isSafeInteger(smId) &&
    Number.isSafeInteger(instanceId) &&
    CAUSES.includes(cause) &&
    REACTIONS.includes(reaction) &&
    typeof name === 'string' &&
    typeof aspects === 'object' &&
    aspects !== null &&
    Object.values(aspects).every((each) => Number.isSafeInteger(each))
  );
};

const isOfResults = ({ aspects }: Fork): boolean => Object.keys(aspects).join() === RESULTS;

const isOfHistory = ({ aspects }: Fork): boolean => HISTORY in aspects;

/**
 * Whether the fork must be stored across restarts. A fork of results alone, or of a replay's history, is not stored: no
 * round could clear it, and it is found again if it still exists.
 */
export const isLasting = (fork: Fork): boolean => !isOfResults(fork) && !isOfHistory(fork);

/** Says what differs, for example "the replies and state of Wallet (machine 1)". */
export const subjectOf = ({ smId, name, aspects }: Pick<Fork, 'smId' | 'name' | 'aspects'>): string => {
  if (smId === 0) return "the framework's state";
  // A fork of the audit machine comes from a peer that runs 0.11.0, and still has audits.
  if (smId === AUDIT_SM_ID) return 'the audited results or state';
  const all = Object.keys(aspects);
  const listed = all.length === 1 ? all[0] : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
  return printable(`the ${listed} of ${name === '' ? `machine ${smId}` : `${name} (machine ${smId})`}`);
};

/** Builds the public status of a fork. `className` is used for a plain `StateMachine`, whose forks carry no name. */
export const statusOf = (fork: Fork, nodeId: number, groupIdx: number, className = ''): ForkStatus => {
  const { smId, instanceId, cause } = fork;
  const reaction = fork.isUnanswered === true ? 'waits' : fork.reaction;
  const found = `${subjectOf({ ...fork, name: fork.name || className })} in group ${groupIdx}, since instance ${instanceId}`;
  const text = `${findingOf(fork, nodeId, found)}. ${sqliteOf(fork)}${builtInsOf(fork)}${adviceOf(fork, nodeId, groupIdx)}`;
  return { nodeId, smId, instanceId, cause, reaction, text };
};

const sqliteOf = ({ sqliteVersions }: Fork): string =>
  typeof sqliteVersions === 'string'
    ? `The replicas had different versions of SQLite, ${printable(sqliteVersions)}; give all nodes the same better-sqlite3 (docs/upgrading.md). `
    : '';

const builtInsOf = ({ builtIns }: Fork): string =>
  typeof builtIns === 'string'
    ? `Code in that process has changed ${printable(builtIns)}, which also affects old commands; if that change is new, remove it. `
    : '';

const findingOf = (fork: Fork, nodeId: number, found: string): string => {
  const { cause, source } = fork;
  if (isOfHistory(fork))
    return `old operations now have another effect on node ${nodeId}: its replay differs from the log in ${found}`;
  if (isOfResults(fork))
    return `node ${nodeId} differs from other nodes in ${found}, and Gaios cannot compare their states`;
  if (source === 'earlier')
    return `the code on the other nodes has changed, and node ${nodeId} has not followed: it differs from them in ${found}`;
  if (source === 'same' && cause === 'replay')
    return `old commands now have other results on node ${nodeId}, although the class is unchanged: its replay differs in ${found}`;
  if (source === 'release' && cause === 'replay')
    return `old commands now have other results on node ${nodeId}, under the same release: its replay differs in ${found}`;
  return FINDINGS[cause](nodeId, found);
};

const FINDINGS: { readonly [K in Fork['cause']]: (nodeId: number, found: string) => string } = {
  minority: (nodeId, found) => `node ${nodeId} differs from the majority in ${found}`,
  code: (nodeId, found) => `node ${nodeId} runs different code from the majority, and differs in ${found}`,
  repeated: (nodeId, found) =>
    `node ${nodeId} has loaded the state of the majority, and differs again in ${found}`,
  replay: (nodeId, found) =>
    `the code on node ${nodeId} has changed what old commands do: its replay differs in ${found}`,
  split: (nodeId, found) =>
    `node ${nodeId} differs from other nodes in ${found}, and no state has a majority`,
};

/** The advice that lists everything that can differ between two runs of the same class. */
const LIKELY_CAUSES =
  'Likely causes: a changed helper function, constant or library; another version of Node.js or SQLite; ' +
  'or the clock or chance in the initial state or in a handler (docs/forks.md)';

/** The advice that lists everything that can differ between two runs of the same release. */
const CAUSES_UNDER_RELEASE =
  'Likely causes: another version of Node.js or SQLite; a handler that reads the outside world, ' +
  'or keeps data outside its state; or faulty hardware (docs/forks.md)';

const RELOADS = "It will serve again once it has loaded the other nodes' state";

const adviceOf = (fork: Fork, nodeId: number, groupIdx: number): string => {
  const { cause, reaction, source, name } = fork;
  const resolve = (keep = 'NODE'): string => `\`gaios fork resolve --group ${groupIdx} --keep ${keep}\``;
  const isReleased = source === 'release';
  // List the likely causes only for a fork with a name, which only users' typed machines have.
  const causes = name === '' ? '' : `${isReleased ? CAUSES_UNDER_RELEASE : LIKELY_CAUSES}. `;
  if (isOfHistory(fork))
    return (
      'The log is safe. Go back to the previous code, and restart the node. ' +
      'A change of `execute` or `stateHash` needs a higher `static version`. ' +
      'If the class has a store of its own, or if old operations are meant to have the new effect, see docs/forks.md, "A replay that differs"'
    );
  if (isOfResults(fork) && reaction !== 'reloads')
    return (
      'If the results are meant to differ between nodes, give the class a `stateHash`. ' +
      `Otherwise remove the cause, and restart the node. If the class has checkpoints, also choose a state: ${resolve()}`
    );
  if (reaction === 'reloads' && !isReleased) return RELOADS;
  if (reaction === 'reloads' && cause !== 'replay') return `${causes}${RELOADS}`;
  if (cause === 'split') return `${causes}Choose the node whose state is right, and run ${resolve()}`;
  if (source === 'earlier')
    return (
      `To keep their change, restart node ${nodeId} with their code. ` +
      `To undo it, restart them with the code of node ${nodeId}, and run ${resolve(`${nodeId} --overrule-majority`)}`
    );
  if (fork.hasFailedTrial === true)
    return (
      'The node has started with this state. If its code has changed, go back to the previous code; ' +
      'a change of `execute` or `stateHash` needs a higher `static version`. ' +
      `If going back does not help, run ${resolve()} with a node of the majority`
    );
  if (name === '' && reaction === 'waits' && fork.aspects['files'] !== undefined)
    return (
      'If equal states can have different results and different files, give the class a `stateHash`. ' +
      `Otherwise remove the cause. Then restart the node, or run ${resolve()} with a node of the majority`
    );
  if (cause === 'minority' && reaction === 'waits')
    return 'It cannot load the state of another node without checkpoints. Remove the cause, and restart the node (docs/forks.md)';
  if (cause === 'minority')
    return `${causes}Remove the cause, and run ${resolve()} with a node of the majority`;
  const override = `To override this, give all nodes the state of one node: ${resolve()}`;
  if (reaction === 'reloads')
    return `${causes}It loads the state of a node that agrees with the log. If no node does, remove the cause, and restart the nodes. ${override}`;
  if (source === 'same' || isReleased || cause === 'repeated')
    return `${causes}Remove the cause, and restart the node. ${override}`;
  return `Restart it with the previous code, and put the change into a new version of the class. ${override}`;
};
