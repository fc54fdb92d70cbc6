/** Single calls with much to do: large arguments and results, wrong arguments, and large values in the state. */

import { equal, match, ok } from 'node:assert/strict';
import type { Serve } from '../bare.ts';
import { callRows, type Calls } from '../calls.ts';
import { interfaces, type Interface } from '../interfaces.ts';
import {
  addPeople,
  barePeople,
  FIRST_PEOPLE,
  peopleIn,
  peopleOf,
  peopleSchema,
  SqlitePeople,
  type Person,
} from '../machines/people.ts';
import { Blob } from '../machines/small.ts';
import { startNode } from '../nodes.ts';
import type { Row } from '../row.ts';
import { listOf, type Scene } from '../scene.ts';

type Feature = Omit<Calls<Interface>, 'id' | 'sizes'>;

const openPeople = async (scene: Scene, via: Interface, store: keyof typeof peopleIn, count = 0) => {
  const served = await startNode(scene, peopleIn[store]);
  await addPeople(served.node, peopleOf(scene, count));
  return {
    people: served.node.machine<SqlitePeople>(1),
    call: await interfaces[via](scene, served, SqlitePeople),
  };
};

const bareQuery = (sql: string): Feature['bare'] => ({
  name: 'better-sqlite3',
  open: (scene): Serve => {
    const { database, add } = barePeople(scene);
    add(peopleOf(scene));
    const statement = database.prepare(sql);
    return (parameter) => statement.all(parameter);
  },
});

const largeArguments = (store: keyof typeof peopleIn): Feature => ({
  itemOfCall: 'row',
  member: 'add',
  argumentOf: (scene) => peopleOf(scene),
  open: async (scene, via) => {
    const { people, call } = await openPeople(scene, via, store);
    return { call, check: async ({ length }) => equal(await people.count(), length * scene.size) };
  },
  bare: {
    name: 'better-sqlite3',
    open: (scene) => {
      const { add, commit } = barePeople(scene);
      return (people: Person[]) => {
        add(people);
        return commit();
      };
    },
  },
});

const largeResults = (member: 'first' | 'firstInReader'): Feature => ({
  itemOfCall: 'row',
  member,
  argumentOf: ({ size }) => size,
  open: async (scene, via) => {
    const { people, call } = await openPeople(scene, via, 'sqlite', scene.size);
    await people[member](1);
    return {
      call,
      check: (results) => results.forEach((rows) => equal((rows as Person[]).length, scene.size)),
    };
  },
  bare: bareQuery(FIRST_PEOPLE),
});

const wrongRows: Feature = {
  itemOfCall: 'row',
  member: 'add',
  argumentOf: ({ size }) => listOf(size, () => ({})),
  open: async (scene, via) => {
    const { people, call } = await openPeople(scene, via, 'memory');
    return {
      call: (name, argument) =>
        call(name, argument).catch((error: Error & { code?: string }) => `${error.code} ${error.message}`),
      check: async (results) => {
        for (const result of results) match(result as string, /INVALID_ARGUMENT/);
        equal(await people.count(), 0);
      },
    };
  },
  bare: { name: 'zod', open: () => (rows) => peopleSchema.safeParse(rows).success },
};

/** A command copies the bytes that it touches, so that it can be undone. */
const oneByte: Feature = {
  itemOfCall: 'kB',
  member: 'byteAt',
  argumentOf: (scene) => scene.below(1_000 * scene.size),
  open: async (scene, via) => {
    const served = await startNode(scene, () => ({ stateMachines: () => [new Blob()] }));
    await served.node.machine(Blob).fill(1_000 * scene.size);
    return {
      call: await interfaces[via](scene, served, Blob),
      check: (results) => ok(results.every((byte) => byte === 7)),
    };
  },
  bare: {
    name: 'a copy',
    open: ({ size }) => {
      const bytes = new Uint8Array(1_000 * size).fill(7);
      return (at: number) => bytes.slice()[at];
    },
  },
};

export const rows: Row[] = [
  callRows({ ...largeArguments('memory'), id: 'argument/memory', sizes: { handle: 1_000 } }),
  // An argument of a program may have 128 KiB.
  callRows({
    ...largeArguments('sqlite'),
    id: 'argument/sqlite',
    sizes: { handle: 1_000, client: 1_000, http: 1_000, command: 200 },
  }),
  callRows({
    ...largeResults('first'),
    id: 'result/sqlite',
    sizes: { handle: 1_000, client: 1_000, http: 1_000, command: 1_000 },
  }),
  callRows({ ...largeResults('firstInReader'), id: 'result/reader', sizes: { handle: 1_000 } }),
  callRows({ ...wrongRows, id: 'refusal', sizes: { handle: 2_000, client: 2_000, http: 2_000 } }),
  callRows({ ...oneByte, id: 'command/one-byte', sizes: { handle: 800 } }),
].flat();
