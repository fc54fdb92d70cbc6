/** Planted bugs in the versions of machines on bytes (verify/README.md, "Versions of a StateMachine"). */

import { bug, engine, probe, services, type ByVersions, type PlantedBug } from '../bug.ts';

const deployment: ByVersions = { by: 'versions', given: { voters: 3, learners: 0, spares: 0, groups: 1 } };
const upgrade: ByVersions = { ...deployment, name: 'upgrade' };
const steps = probe('stepsThatChangeRows');
const integers = probe('largeIntegers');
const GROUP_STATE = 'packages/sm-sqlite-base/src/group-state.ts';
const GROUP_STEPS = 'packages/sm-sqlite-base/src/database/group-steps.ts';

export const versionBugs = {
  'other-sqlite-acknowledges-alone': bug(
    'versions',
    'a node acknowledges its own result while the voters have different versions of SQLite',
    probe('mixedSqlite'),
    {
      file: 'packages/engine/src/audits/mixed-sqlite.ts',
      find: 'if (isSame === false) return true;',
      replace: 'if (isSame === false) return false;',
    },
  ),
  'context-skips-confirmation': bug(
    'versions',
    'a call with an SMCtx is not confirmed while the voters have different versions of SQLite',
    probe('mixedSqlite'),
    {
      file: 'packages/engine/src/audits/mixed-sqlite.ts',
      find: 'const isNeeded = (): boolean => mayDiffer(group, peers);',
      replace: 'const isNeeded = (): boolean => !call.contexts.some(Boolean) && mayDiffer(group, peers);',
    },
  ),
  'old-rejection-is-marked': bug(
    'versions',
    'a thrown rejection gets its new reply before all nodes know that',
    probe('thrownRejections'),
    {
      file: 'packages/typed/machine/src/strict/transactions.ts',
      find: ' && operation.clusterVersion !== 1',
      replace: '',
    },
  ),
  'old-code-goes-on': bug(
    'versions',
    'a node with older code executes what follows a new version',
    deployment,
    {
      file: engine('execution/declarations'),
      find: 'if (own >= inForce) return undefined;',
      replace: 'if (own >= 1) return undefined;',
    },
  ),
  'checkpoint-forgets-version': bug(
    'versions',
    'a node that loads a checkpoint goes back to version 1',
    deployment,
    {
      file: engine('execution/replay-state'),
      find: 'this.#declare(snapshot.declarations);',
      replace: 'this.#declare(NONE);',
    },
  ),
  'snapshot-told-old-version': bug(
    'versions',
    'a machine that loads a snapshot is told version 1',
    deployment,
    {
      file: engine('execution/restore'),
      find: 'machineLoad.load?.(slices, { version })',
      replace: 'machineLoad.load?.(slices, { version: 1 })',
    },
  ),
  'version-without-all-members': bug(
    'versions',
    'a version takes effect while a member lacks it',
    deployment,
    {
      file: services('bytes/deployments'),
      find: 'const version = Math.min(',
      replace: 'const version = Math.max(',
    },
  ),
  'value-before-its-version': bug(
    'versions',
    'a value is proposed before the version that it needs',
    deployment,
    {
      file: services('bytes/deployments'),
      find: 'if (lacking.length === 0 && isInForce()) return;',
      replace: 'if (lacking.length > 0 || isInForce()) return;',
    },
  ),
  'step-before-its-version': bug('versions', 'a step with a version runs when the node restarts', steps, {
    file: GROUP_STEPS,
    find: 'stepsUnder(this.#versions.slice(done), 1)',
    replace: 'stepsUnder(this.#versions.slice(done), Infinity)',
  }),
  'row-step-on-new-database': bug(
    'versions',
    'a node without a database serves with a step that the others refuse',
    steps,
    { file: GROUP_STEPS, find: 'steps > 0 && isUnsafeAfter(', replace: 'steps < 0 && isUnsafeAfter(' },
  ),
  'unique-index-without-a-version': bug('versions', 'a plain step may add a unique index', steps, {
    file: 'packages/sm-sqlite-base/src/tables/constraint-steps.ts',
    find: "keywordAt(tokens, 1) !== 'unique'",
    replace: "keywordAt(tokens, 1) !== ''",
  }),
  'cluster-version-without-all-members': bug(
    'versions',
    'the cluster version rises while a member runs the last release',
    upgrade,
    {
      file: engine('group/cluster-versions'),
      find: 'this.#awaited(group).length === 0 ? CLUSTER_VERSION',
      replace: 'this.#awaited(group).length <= 1 ? CLUSTER_VERSION',
    },
  ),
  'old-value-changes-type': bug(
    'versions',
    'a thread gets an old value as a plain Uint8Array',
    probe('valueTypes'),
    {
      file: 'packages/checkpoint/src/creation/value-type.ts',
      find: 'clusterVersion === 1 && RUNS_ON_THREADS in machine',
      replace: 'clusterVersion === 0 && RUNS_ON_THREADS in machine',
    },
  ),
  'new-value-keeps-old-type': bug(
    'versions',
    'a machine gets a new value as a plain Uint8Array',
    probe('valueTypes'),
    {
      file: 'packages/checkpoint/src/creation/value-type.ts',
      find: 'asPlain(value) : asBuffer(value);',
      replace: 'asPlain(value) : asPlain(value);',
    },
  ),
  'old-value-gets-new-type': bug(
    'versions',
    'a value of cluster version 2 replays as a Buffer',
    probe('valueTypes'),
    {
      file: 'packages/checkpoint/src/creation/value-type.ts',
      find: 'if (clusterVersion >= 3)',
      replace: 'if (clusterVersion >= 2)',
    },
  ),
  'old-integer-keeps-digits': bug('versions', 'an old entry reads a large INTEGER as a bigint', integers, {
    file: GROUP_STATE,
    find: 'context.clusterVersion === 1',
    replace: 'false',
  }),
  'new-integer-is-rounded': bug('versions', 'a new entry reads a large INTEGER as a number', integers, {
    file: GROUP_STATE,
    find: 'context.clusterVersion === 1',
    replace: 'true',
  }),
  'old-read-keeps-digits': bug('versions', 'in an old entry, `read` gives a bigint', integers, {
    file: 'packages/sm-sqlite-base/src/database/statements.ts',
    find: 'read(this.#isInStep, this.#rounds)',
    replace: 'read(this.#isInStep, false)',
  }),
} as const satisfies Readonly<Record<string, PlantedBug>>;
