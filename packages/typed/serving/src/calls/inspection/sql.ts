/** `gaios sql`: an operator's query as the job of a reader. */

import { encodeValue } from '@gaios/codec';
import { sharedFileOf, type SqlQuery, type SqlResult, type SqlValue } from '@gaios/sm-base/internal';
import { GaiosError } from '@gaios/sm-base';
import type { TimeLeft } from '@gaios/engine/internal';
import { decodeError, encodeError } from '@gaios/services/internal';
import type { MachineEndpoint } from '../endpoint.ts';

/** The most bytes that a result holds, in each group. */
export const SQL_BYTES_MAX = 8 * 1024 * 1024;
/** How far a query may make its reader grow. SQLite sorts in memory, and is built without a limit on its heap. */
const SQL_MEMORY_BYTES_MAX = 512 * 1024 * 1024;

export interface SqlJob {
  /** The `source` of the `SharedFile` to query. */
  readonly source: unknown;
  readonly sql: SqlQuery;
}

/** The result or the error of a query. Both are encoded, so that the node has no work with the rows. */
type SqlAnswer = { readonly result: Uint8Array } | { readonly error: Uint8Array };

/** Runs in the reader. */
export const answerSqlJob = (
  { source, sql }: SqlJob,
  query: (source: unknown, sql: SqlQuery) => SqlResult,
  limitMemory: (bytes: number) => void,
): SqlAnswer => {
  limitMemory(SQL_MEMORY_BYTES_MAX);
  try {
    return { result: encodeValue(query(source, sql), { name: 'result', bytesMax: 2 * SQL_BYTES_MAX }) };
  } catch (error) {
    return { error: encodeError(error) };
  }
};

/** A linearizable read, as that of a view in a reader. Resolves with the encoded `SqlResult`. */
export const runSql = async (
  machine: MachineEndpoint,
  { sql, parameters, limit }: { sql: string; parameters: readonly SqlValue[]; limit: number },
  left: TimeLeft,
): Promise<Uint8Array> => {
  const { replica, facts } = machine;
  const { pool } = machine.views;
  const refusal = (why: string): GaiosError => new GaiosError('NOT_QUERYABLE', why, { facts });
  if (!replica.hasFiles)
    throw refusal(`${replica.name} keeps its state in memory: use \`gaios machine show\``);
  const query: SqlQuery = { sql, parameters, rowsMax: limit, bytesMax: SQL_BYTES_MAX };
  for (;;) {
    machine.check();
    // Before the barrier, since a file that is loaded later may have an earlier state.
    const file = sharedFileOf(replica.definition.machine, facts.groupIdx);
    if (pool === undefined || file === undefined)
      throw refusal(
        `node ${machine.shared.nodeId} has no readers for ${replica.name}. ` +
          'It needs an adminAddress, a readersMax above 0, and gaios outside its bundle',
      );
    await machine.read(left());
    if (machine.inForce() === undefined)
      throw new GaiosError('NOT_DEPLOYED', `${replica.name} has no tables before its first call`, {
        facts: { ...facts, isNew: true },
      });
    const job: SqlJob = { source: file.source, sql: query };
    const end = await pool.run(file, job, left()).catch((error: unknown) => {
      if (!(error instanceof GaiosError) || error.code !== 'TIMEOUT') throw error;
      const what = error.facts['isInReader'] === true ? 'was stopped at' : 'got no reader within';
      throw new GaiosError('TIMEOUT', `the query ${what} its time limit. Raise --timeout`, { facts });
    });
    // The replica may have been found to differ from the others meanwhile.
    machine.check();
    if (file.isReplaced || end.kind === 'evicted') continue;
    if (end.kind === 'died')
      throw new GaiosError(
        'MACHINE_QUERY_FAILED',
        `the reader has died (${end.reason}). The query probably needs more than ${SQL_MEMORY_BYTES_MAX / 2 ** 20} MiB of memory`,
        { facts: { ...facts, reason: 'READER_DIED' } },
      );
    const answer = end.answer as SqlAnswer;
    if ('result' in answer) return answer.result;
    const error = decodeError(answer.error);
    if (error instanceof GaiosError) file.failed(error.facts);
    throw error;
  }
};
