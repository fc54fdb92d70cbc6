/**
 * The rule that a node deletes log, checkpoints, replicas, databases and set-aside folders only through the gate
 * (packages/checkpoint/src/retention/gate.ts). A method that deletes must call `mayDelete`, or be listed here.
 */

import type { SourceFile } from './source-file.ts';

/** The log's store deletes only what a write tells it to, and backups and restores have rules of their own. */
const NODE =
  /^packages\/(checkpoint|engine|autopilot|threads|transport-ws\/src\/certificates|services|sm-folder|sm-sqlite-base|typed\/(sm-sqlite|serving|plugin)|operations|backups(?!\/src\/(archive|replay|restore|backups\/(?!responder))))\//;

const DELETING = [
  'rm()',
  'rmSync()',
  'unlink()',
  'unlinkSync()',
  'removeDatabase()',
  'removeGroupFolder()',
  'loadMachine()',
  'files.remove',
  'nodeFiles.remove',
  'privateFiles.remove',
  'store.remove',
  'host.drop',
  'replica.truncate',
  'replica.install',
  'installations.install',
  'installations.start',
  '.removeGroup()',
  '.removeStates()',
  '.gatherDrop()',
  '.removeFolder()',
  'goneOf()',
  '.planRemoval()',
];

/** `mayReplaceLog` asks the gate for an installation. */
const ASKING = ['mayDelete()', '.mayReplaceLog()'];

const inFile = (file: string, ...methods: string[]): string[] => methods.map((name) => `${file} ${name}`);

/** Files, or single methods, by the reason for which they need not ask. Paths are without `packages/`, `src/` and `.ts`. */
const EXEMPT: Readonly<Record<string, readonly string[]>> = {
  'deletes only a temporary file, a note, or the second of two equal copies': [
    'checkpoint/store/fork-note',
    'checkpoint/store/writer',
    'checkpoint/transfer/staging',
    ...inFile('checkpoint/store/store', 'open', '#scan', '#adopt', '#removePartial'),
    ...inFile('sm-folder/store-folder', 'makeEmpty', 'removeCopy'),
    'backups/adapters/temporary-folders',
    'operations/repair/pending',
    'typed/serving/skips/ledger-file',
    'typed/serving/machines/trials/markers',
    'sm-sqlite-base/base/read-only',
    'sm-sqlite-base/checkpoints/copying',
    'sm-sqlite-base/checkpoints/examine-open',
    'sm-sqlite-base/checkpoints/installing',
    'sm-sqlite-base/checkpoints/pin',
    'sm-sqlite-base/purge/shrinking',
    ...inFile('sm-sqlite-base/group-state', '#removeFiles', 'shrink'),
  ],
  'carries out what its caller has asked the gate for': [
    'checkpoint/adapters/node-files',
    ...inFile('checkpoint/store/store', 'remove', 'removeGroup'),
    ...inFile('checkpoint/store/unlisted', '#removeUnwanted'),
    ...inFile('checkpoint/store/folder-moves', 'planRemoval', 'finish'),
    ...inFile('engine/checkpoints/manager', 'forget', 'removeStates'),
    ...inFile('engine/driver/guarded-replica', 'truncate', 'install'),
    ...inFile('engine/execution/installation', 'start'),
    ...inFile('engine/runtime/group-lifecycle', 'outlast', 'drop'),
    ...inFile('sm-folder/store-folder', 'replaceStore', 'removeLeftovers', 'remove'),
    ...inFile('sm-sqlite-base/group-state', '#replaceBy'),
    ...inFile('sm-sqlite-base/sqlite-state-machine', 'removeGroup'),
    'sm-sqlite-base/database/folder',
  ],
};

const exempt = new Set(Object.values(EXEMPT).flat());

export const deletionsPassTheGate = ({ files }: { readonly files: readonly SourceFile[] }): string[] =>
  files
    .filter(({ path }) => NODE.test(path))
    .flatMap(({ path, methods, outside }) => {
      const file = path.replace(/^packages\/(.+?)\/src\/(.*)\.ts$/, '$1/$2');
      return [...methods, ['(functions)', outside] as const]
        .filter(
          ([name, uses]) =>
            !ASKING.some((each) => uses.has(each)) && !exempt.has(file) && !exempt.has(`${file} ${name}`),
        )
        .flatMap(([name, uses]) =>
          DELETING.filter((each) => uses.has(each)).map(
            (each) => `${file} ${name} uses ${each} without the gate`,
          ),
        );
    });
