/**
 * The machine of the workload `slots`, in memory and on SQLite. Each key has a list, and a write appends its id. So a result
 * shows the whole history of its key. A page has one key, and a drop deletes one, so that a move has many steps.
 */

import { createHash } from 'node:crypto';
import { slotOfKey } from '@gaios/handles/internal';
import { SnapshotStateMachine } from '@gaios/sm-base';
import type { ExecuteContext, QueryContext, SlotPage, Snapshot } from '@gaios/sm-base';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite-base';

export const LISTS = 1;
export const GROUPS = 2;

/** The query for a group's `Contents`. Any other query is a key. */
export const ALL = '*';

export interface Contents {
  readonly lists: [key: string, list: string][];
  /** The writes that this group has executed. They stay counted here when their slot moves. */
  writes: number;
}

export const slotOf = (key: string): number => slotOfKey(key, GROUPS);

const keysIn = (slot: number, count: number): string[] => {
  const keys: string[] = [];
  for (let number = 0; keys.length < count; number++)
    if (slotOf(`k${number}`) === slot) keys.push(`k${number}`);
  return keys;
};

/** Three slots with two keys each. */
export const KEYS: readonly string[] = [0, 1, 2].flatMap((slot) => keysIn(slot, 2));
/** A key for each of some further slots. It is first written while the empty slots move. */
export const LATE_KEYS: readonly string[] = [3, 4, 5, 6, 7, 8, 9, 10].flatMap((slot) => keysIn(slot, 1));

/** A write is a key and an id, and a page is a key and its list. */
export const encode = (key: string, text: string): Uint8Array => Buffer.from(`${key}=${text}`);
export const decode = (bytes: Uint8Array): [key: string, text: string] =>
  Buffer.from(bytes).toString().split('=') as [string, string];

export const idsIn = (list: string): string[] => list.split(',').slice(0, -1);

export const listIn = ({ lists }: Contents, key: string): string =>
  lists.find(([each]) => each === key)?.[1] ?? '';

/** Returns the list of the key after a write. An import appends, so that a page that arrives twice shows. */
export const applyTo = (
  contents: Contents,
  value: Uint8Array,
  { slot, move }: { readonly slot?: number | undefined; readonly move?: string | undefined },
): string => {
  const { lists } = contents;
  if (move === 'drop') {
    const at = lists.findIndex(([key]) => slotOf(key) === slot);
    if (at >= 0) lists.splice(at, 1);
    return '';
  }
  const [key, text] = decode(value);
  if (slot !== undefined && slot !== slotOf(key))
    throw new Error(`${key} is written as a key of slot ${slot}`);
  const list = listIn(contents, key) + (move === 'import' ? text : `${text},`);
  const others = lists.filter(([each]) => each !== key);
  lists.splice(
    0,
    Infinity,
    ...[...others, [key, list] as [string, string]].toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );
  if (move === undefined) contents.writes++;
  return list;
};

const answerOf = (contents: Contents, query: string): Contents | string =>
  query === ALL ? contents : listIn(contents, query);

const pageOf = ({ lists }: Contents, slot: number, after = ''): SlotPage | undefined => {
  const entry = lists.find(([key]) => key > after && slotOf(key) === slot);
  return entry && { bytes: encode(...entry), last: entry[0] };
};

export class Lists extends SnapshotStateMachine<string> {
  static readonly groups = GROUPS;
  readonly smId = LISTS;
  /** Lets the fault `throwingMachine` strike this class. */
  readonly mayThrow = true;
  #contents: Contents = { lists: [], writes: 0 };

  execute(value: Uint8Array, context: ExecuteContext): string | Promise<string> {
    return applyTo(this.#contents, value, context);
  }

  override query(query: string): Contents | string {
    return answerOf(this.#contents, query);
  }

  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    return pageOf(this.#contents, slot, after);
  }

  override stateHash(): Uint8Array {
    return createHash('sha256').update(JSON.stringify(this.#contents)).digest();
  }

  beginSnapshot(): Snapshot {
    const bytes = Buffer.from(JSON.stringify(this.#contents));
    return { bytes: ReadableStream.from([bytes]), abort() {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.#contents = JSON.parse(Buffer.concat(pieces).toString()) as Contents;
  }
}

/** A second version, whose `exportSlot` finds keys only by an index that this version builds. */
export class IndexedLists extends Lists {
  static readonly version = 2;

  override exportSlot(slot: number, after: string | undefined, at?: QueryContext): SlotPage | undefined {
    return at?.version === 2 ? super.exportSlot(slot, after) : undefined;
  }
}

/** After a restart, its database is ahead of the group's table of slots. */
export class SqliteLists extends SqliteStateMachine<string> {
  static readonly groups = GROUPS;
  readonly smId = LISTS;
  readonly migrations = [
    `CREATE TABLE contents (json TEXT); INSERT INTO contents VALUES ('{"lists":[],"writes":0}')`,
  ];

  protected apply(database: MachineDatabase, value: Uint8Array, context: ExecuteContext): string {
    const contents = contentsIn(database);
    const list = applyTo(contents, value, context);
    database.run('UPDATE contents SET json = ?', JSON.stringify(contents));
    return list;
  }

  override query(query: string, { groupIdx }: QueryContext): Contents | string {
    return answerOf(this.read(groupIdx, contentsIn), query);
  }

  override exportSlot(
    slot: number,
    after: string | undefined,
    { groupIdx }: QueryContext,
  ): SlotPage | undefined {
    return pageOf(this.read(groupIdx, contentsIn), slot, after);
  }
}

const contentsIn = (database: Pick<MachineDatabase, 'value'>): Contents =>
  JSON.parse(database.value('SELECT json FROM contents') as string) as Contents;
