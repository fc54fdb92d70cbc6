/**
 * Every notice of the status and every refusal of a node that advises a command. list.test.ts compares this list with the
 * sources, and checks that some test calls `advised` with each name. That test reaches the state, does what the text says,
 * and checks the cluster afterwards.
 */

export interface Advice {
  /** Below `packages/`. */
  readonly file: string;
  /** Words that are both in the line of the source that names the command, and in the message. */
  readonly says: string;
}

const identity = 'engine/src/identity/notices.ts';
const binding = 'engine/src/membership/disk-binding.ts';
const health = 'operations/src/health/members.ts';
const report = 'cli-base/src/machine/report.ts';

export const ADVICE = {
  // Disks and addresses
  'unknown disk elsewhere': { file: identity, says: 'with an unknown disk tries to connect' },
  'refused for its address': { file: identity, says: 'That node may belong to another cluster' },
  'other address on record': { file: identity, says: 'on record. If this node is a clone' },
  'no quorum without a copy': { file: identity, says: 'If neither its newest folder nor another voter' },
  'own disk rolled back': { file: identity, says: 'If the others cannot get a quorum' },
  'copy that cannot rebuild': { file: identity, says: 'it then takes the place of node' },
  'voters on new disks': { file: identity, says: 'cannot get a leader, because' },
  'disk replaced': { file: identity, says: 'Do not delete them until' },
  'moved disk replaced': { file: identity, says: 'you can bring the disk back' },
  'refused as removed': { file: identity, says: 'is removed. To add it again' },
  'binding lost': { file: binding, says: 'permanently lost its binding' },
  'removed from group 0': { file: binding, says: 'If you want to add it again' },
  'disk has left a group': { file: binding, says: 'this disk has left the group before' },
  'folder moved': { file: 'storage-sqlite/src/folder/moved.ts', says: 'adopt it' },
  'marker lost': { file: 'storage-sqlite/src/folder/marker.ts', says: 'If `gaios disk check' },
  'database missing': { file: 'storage-sqlite/src/engine/recovery.ts', says: 'can do without this folder' },

  'all nodes lost': { file: 'backups/src/bootstrap/backup-sets.ts', says: 'To restore by hand' },

  // Members and groups
  'not added yet': { file: 'transport-ws/src/transport.ts', says: 'is not among the peers' },
  'added node refuses': { file: 'engine/src/peers/peers.ts', says: 'If the address is wrong' },
  'added with its old folder': {
    file: 'config-sm/src/wait-reason.ts',
    says: 'passes, and repeat the change',
  },
  'added at another address': { file: 'config-sm/src/operations.ts', says: 'is already a learner' },
  'still a member elsewhere': { file: 'engine/src/directory/all-groups.ts', says: 'gaios drain' },
  'node down': { file: 'operations/src/console/health.ts', says: 'is gone for good' },
  'node down, and others have room': { file: health, says: 'name all other nodes in --admin' },
  'node down, and none has room': { file: health, says: 'with the same id and address on an empty folder' },
  'removed by an operator': {
    file: 'autopilot/src/discovery/startup.ts',
    says: 'To let it join as a new node',
  },
  'autopilot paused': { file: 'autopilot/src/autopilot/facts.ts', says: 'To let it go on' },
  'created without voters': { file: 'engine/src/directory/calls.ts', says: 'since it lacks voters' },
  'not bootstrapped': {
    file: 'engine/src/directory/manager.ts',
    says: 'is not bootstrapped yet, and waits for',
  },
  'not bootstrapped, so no change': {
    file: 'engine/src/runtime/changes.ts',
    says: 'its members cannot change',
  },
  'not bootstrapped, so still a member': {
    file: 'engine/src/directory/all-groups.ts',
    says: 'since the group is not bootstrapped yet',
  },

  // Forks and handlers
  fork: { file: 'engine/src/audits/fork.ts', says: 'gaios fork resolve' },
  'kept node gone': { file: 'engine/src/execution/replica-condition.ts', says: 'choose the state to keep' },
  'not compared': { file: 'operations/src/health/cluster.ts', says: 'was not compared' },
  'hash too slow': {
    file: 'engine/src/audits/bytes/state-rounds.ts',
    says: 'make the hash faster',
  },
  'handler given up': { file: 'typed/serving/src/skips/skip-filter.ts', says: 'gaios machine skip' },
  'handler refused': {
    file: 'typed/machine/src/replica/skips.ts',
    says: 'an operator has refused its calls',
  },

  // Versions and releases
  'upgrade held': { file: report, says: 'is held. Release it with' },
  'never called': { file: report, says: 'might begin there with the old class' },
  'migration cannot be tried': { file: report, says: 'To go ahead without that' },
  'release held': { file: 'typed/serving/src/releases/choice.ts', says: 'the release is held' },
  'release needs a confirmation': { file: 'typed/serving/src/releases/choice.ts', says: 'To switch anyway' },
  'confirmation in the status': {
    file: 'operations/src/console/releases.ts',
    says: 'If that is safe, confirm it',
  },
  'held release in the console': { file: 'operations/src/console/releases.ts', says: 'Release it' },
  'transfer in the console': {
    file: 'operations/src/console/group-commands.ts',
    says: 'gaios master transfer',
  },
  'checkpoint in the console': { file: 'operations/src/console/group-commands.ts', says: 'Make one now' },
  'trial interrupted': {
    file: 'typed/serving/src/machines/trials/local-trial.ts',
    says: 'repeat the trial with',
  },
  'trial silent': { file: 'typed/serving/src/machines/trials/trial-requests.ts', says: 'has ended for good' },

  // Backups
  'slot in conflict': {
    file: 'sm-base/src/cluster/slot-advice.ts',
    says: 'After a repair or a partial restore',
  },
  'checkpoint ahead': { file: 'backups/src/backups/old-group.ts', says: 'make a new one' },
  'checkpoints do not fit': { file: 'backups/src/backups/back-up.ts', says: 'make new checkpoints' },
} satisfies Record<string, Advice>;

/** These commands only show something, so advising them can do no harm. */
export const ONLY_SHOW = [
  'status',
  'member list',
  'machine list',
  'machine failures',
  'machine dead-letters',
  'machine messages',
  'machine show',
  'slots show',
  'sql',
  'log dump',
  'checkpoint verify',
];

/** Parts of messages that name a command. Each line that uses one of them needs an entry, and their definitions need none. */
export const PARTS = ['emptyFolderAdvice', 'destroyAdvice', 'moveAdvice', 'REPAIR_ADVICE'];

/**
 * The first command in a message, as arguments for `gaios`. It looks from the words of the entry on, if a command follows.
 * @throws Error if the message is not that of the entry
 */
export const advised = (name: keyof typeof ADVICE, message: unknown): string[] => {
  const { says } = ADVICE[name];
  const line = String(message)
    .split('\n')
    .find((each) => each.includes(says));
  const command = /[`("]gaios ([^`)"]+)/;
  const [, words] = command.exec(line?.slice(line.indexOf(says)) ?? '') ?? command.exec(line ?? '') ?? [];
  if (words === undefined) throw new Error(`no command is advised with "${says}" in: ${String(message)}`);
  return words.split(' ');
};
