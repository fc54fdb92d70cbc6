/** The ways to call a typed machine. Each gives the same function, so that a feature declares its work once. */

import { HttpConnection } from '../http/connection.ts';
import { AUTHORIZATION } from '../harness/work-dir.ts';
import { clientOf, type Served } from './nodes.ts';
import type { Row } from './row.ts';
import type { Scene } from './scene.ts';

export interface MachineClass {
  readonly smId: number;
}

/** Resolves with the result of a command or view, and rejects if the call fails. */
export type Call = (name: string, argument: unknown, idempotencyKey?: string) => Promise<unknown>;
type Open = (scene: Scene, served: Served, machine: MachineClass) => Call | Promise<Call>;
type AnyHandle = Record<string, (argument: unknown, options?: object) => Promise<unknown>>;

const callOf =
  (handle: unknown): Call =>
  (name, argument, idempotencyKey) =>
    (handle as AnyHandle)[name]!(argument, idempotencyKey === undefined ? undefined : { idempotencyKey });

const resultOf = (body: string): unknown => (JSON.parse(body) as { result?: unknown }).result;

/** Each call that is under way has a connection, which later calls use again. */
export const httpCallOf = (scene: Scene, address: string, smId: number): Call => {
  const idle: HttpConnection[] = [];
  scene.defer(() => idle.forEach((connection) => connection.close()));
  return async (name, argument, key) => {
    const connection = idle.pop() ?? new HttpConnection(address);
    const header = key === undefined ? AUTHORIZATION : `${AUTHORIZATION}\r\nidempotency-key: ${key}`;
    const { status, body } = await connection.request(
      `/machines/${smId}/${name}`,
      JSON.stringify(argument),
      header,
    );
    idle.push(connection);
    if (status !== 200) throw new Error(`the answer is ${status} ${body}`);
    return resultOf(body);
  };
};

export const interfaces = {
  handle: (_, { node }, machine) => callOf(node.machine(machine as never)),
  client: async (scene, { address }, machine) =>
    callOf((await clientOf(scene, address)).machine(machine as never)),
  http: (scene, { address }, { smId }) => httpCallOf(scene, address, smId),
  command:
    (scene, { variables }, { smId }) =>
    async (name, argument, key) => {
      const args = ['call', String(smId), name, JSON.stringify(argument), '--json'];
      return resultOf(
        await scene.gaios(key === undefined ? args : [...args, '--idempotency-key', key], variables),
      );
    },
} satisfies Record<string, Open>;

export type Interface = keyof typeof interfaces;

/** One row for each interface that has a size. The name of the interface ends its id. */
export const throughEach = <Via extends string>(
  sizes: Readonly<Partial<Record<Via, number>>>,
  rowOf: (via: Via) => Omit<Row, 'size'>,
): Row[] =>
  (Object.entries(sizes) as [Via, number][]).map(([via, size]) => {
    const row = rowOf(via);
    return { ...row, id: `${row.id}/${via}`, size };
  });
