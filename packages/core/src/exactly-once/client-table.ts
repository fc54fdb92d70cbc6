/**
 * The last results of each client, by the client's own request ids. The table is part of the replicated state. If a
 * request is repeated, through any node, it gets the first result and is not executed again. The log alone decides what
 * is forgotten, so every replica forgets the same results at the same instance.
 */

/** Results kept for each client. With no more requests than this under way, a client finds the result of each. */
export const CLIENT_RESULTS = 64;
/**
 * With more clients than this, the one that was silent longest drops out. The table is kept in memory and is part of
 * each checkpoint.
 */
export const CLIENTS_MAX = 10_000;
/**
 * Limit for all results together, which must fit into memory and into each checkpoint. Beyond it, the results of the
 * clients that were silent longest are dropped. The table still knows that there were results.
 */
export const RESULTS_BYTES_MAX = 256 * 1024 * 1024;
/** Results are dropped down to this size, so that not every request has to drop some. */
const RESULTS_BYTES_LEFT = (7 / 8) * RESULTS_BYTES_MAX;

const ITERATOR_RECORDS_MAX = 1_000;

const lastUseOf = (row: ClientRow | undefined): number =>
  row?.results.reduce((last, { instanceId }) => Math.max(last, instanceId), 0) ?? Number.MAX_SAFE_INTEGER;

export interface ClientResult<R = unknown> {
  /** The client's own number of the request. */
  readonly number: number;
  /** The machine that the request was for. A request for another machine cannot have the same number. */
  readonly smId: number;
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly result: R;
}

export interface ClientRequest {
  readonly clientId: string;
  readonly number: number;
  /**
   * Only of a session: an instance before all its requests. The table does not take a session's repeat for a new request.
   * Once it may have forgotten the session, all requests that it does not know are expired.
   */
  readonly openedAt?: number;
}

/** What a table remembers of one client. */
export interface ClientRow<R = unknown> {
  readonly clientId: string;
  /** Numbers up to this one may have been executed and forgotten. */
  readonly forgottenUpTo: number;
  /** Sorted by number. */
  readonly results: readonly ClientResult<R>[];
}

/** A row as a table holds it. Each request changes it in place, so a checkpoint gets a copy. */
export interface OpenRow<R> extends ClientRow<R> {
  forgottenUpTo: number;
  readonly results: ClientResult<R>[];
}

export const copyOfRow = <R, Row extends ClientRow<R>>(row: Row & ClientRow<R>): Row & OpenRow<R> => ({
  ...row,
  results: [...row.results],
});

/** Adds a result in the order of the numbers. It nearly always belongs at the end. */
export const addResult = <R>({ results }: OpenRow<R>, result: ClientResult<R>): void => {
  let at = results.push(result) - 1;
  for (; at > 0 && results[at - 1]!.number >= result.number; at--) results[at] = results[at - 1]!;
  results[at] = result;
};

/** Forgets the result with the lowest number, and returns it. */
export const forgetLowest = <R>(row: OpenRow<R>): R => {
  const { number, result } = row.results.shift()!;
  row.forgottenUpTo = Math.max(row.forgottenUpTo, number);
  return result;
};

/** The first result; `expired` if it may have been executed and forgotten; undefined if the client has not used the number. */
export const findInRow = <R>(row: ClientRow<R>, number: number): ClientResult<R> | 'expired' | undefined => {
  const { results } = row;
  for (let at = results.length - 1; at >= 0 && results[at]!.number >= number; at--)
    if (results[at]!.number === number) return results[at];
  return number <= row.forgottenUpTo ? 'expired' : undefined;
};

/**
 * Returns a test for the requests of a batch, which are recorded only after all have run. Call it for each request in
 * order. It is true only if `find` would not find the request, even with those before it recorded.
 */
export let newInTurn: <R>(table: ClientTable<R>) => (request: ClientRequest) => boolean;

export class ClientTable<R = unknown> {
  /** In order of last use, the oldest first. */
  readonly #rows = new Map<string, OpenRow<R | undefined>>();
  readonly #bytesOf: (result: R | undefined) => number;
  #bytes = 0;
  /** It stands before the oldest row. A new iterator would first pass the places of all rows that were deleted. */
  #oldest: Iterator<ClientRow<R | undefined>, undefined> | undefined;
  #recordsSinceDrop = 0;

  constructor(bytesOf: (result: R | undefined) => number = () => 0) {
    this.#bytesOf = bytesOf;
  }

  /** The first result; `expired` if it may have been executed and forgotten; undefined if it was never executed. */
  find({ clientId, number, openedAt }: ClientRequest): ClientResult<R | undefined> | 'expired' | undefined {
    const row = this.#rows.get(clientId);
    const known = row && findInRow(row, number);
    if (known !== undefined || openedAt === undefined) return known;
    if (this.#rows.size < CLIENTS_MAX) return undefined;
    // Every row that was dropped had its last use before the oldest row that is left.
    return openedAt < lastUseOf(this.#rows.values().next().value) ? 'expired' : undefined;
  }

  static {
    newInTurn = (table) => table.#newInTurn();
  }

  #newInTurn(): (request: ClientRequest) => boolean {
    const lastNumbers = new Map<string, number>();
    const oldestFirst = this.#rows.values();
    let [before, passed, oldestUse] = [-1, 0, 0];
    return (request) => {
      const { clientId, number, openedAt } = request;
      before++;
      // Recording a number lets the table forget none that is higher.
      if (number <= (lastNumbers.get(clientId) ?? -Infinity)) return false;
      lastNumbers.set(clientId, number);
      if (this.find(request) !== undefined) return false;
      if (this.#rows.size + before < CLIENTS_MAX || openedAt === undefined) return true;
      // Each request before this one may take one row from the old end of the table.
      for (; passed <= before; passed++) oldestUse = Math.max(oldestUse, lastUseOf(oldestFirst.next().value));
      return openedAt >= oldestUse;
    };
  }

  /** What the table has of a client. The client's next request changes it. */
  rowOf(clientId: string): ClientRow<R | undefined> | undefined {
    return this.#rows.get(clientId);
  }

  /**
   * Records the result of a request that was executed, and returns the row that has dropped out for it, if any. `earlier` is the
   * row of this client, if that has dropped out before.
   */
  record(
    clientId: string,
    result: ClientResult<R | undefined>,
    earlier?: ClientRow<R | undefined>,
  ): ClientRow<R | undefined> | undefined {
    if (earlier !== undefined) this.#bytes += this.#bytesOfRow(earlier);
    const known = earlier === undefined ? this.#rows.get(clientId) : copyOfRow(earlier);
    const row = known ?? { clientId, forgottenUpTo: 0, results: [result] };
    if (known !== undefined) addResult(known, result);
    this.#bytes += this.#bytesOf(result.result);
    if (row.results.length > CLIENT_RESULTS) this.#bytes -= this.#bytesOf(forgetLowest(row));
    this.#rows.delete(clientId);
    this.#rows.set(row.clientId, row);
    const silent =
      this.#rows.size > CLIENTS_MAX ? (this.#oldest ??= this.#rows.values()).next().value : undefined;
    this.#recordsSinceDrop = silent === undefined ? this.#recordsSinceDrop + 1 : 0;
    // An iterator that is not used keeps each storage that the map has had since.
    if (this.#recordsSinceDrop > ITERATOR_RECORDS_MAX) this.#oldest = undefined;
    if (silent !== undefined) {
      this.#bytes -= this.#bytesOfRow(silent);
      this.#rows.delete(silent.clientId);
    }
    if (this.#bytes > RESULTS_BYTES_MAX) this.#loseResults();
    return silent;
  }

  #loseResults(): void {
    for (const row of this.#rows.values()) {
      if (this.#bytes <= RESULTS_BYTES_LEFT) return;
      this.#bytes -= this.#bytesOfRow(row);
      const results = row.results.map((each) => ({ ...each, result: undefined }));
      this.#rows.set(row.clientId, { ...row, results });
    }
  }

  #bytesOfRow({ results }: ClientRow<R | undefined>): number {
    return results.reduce((sum, { result }) => sum + this.#bytesOf(result), 0);
  }

  get size(): number {
    return this.#rows.size;
  }

  /** Whether there were too many clients, and this one is not among those that are left. */
  mayHaveForgotten({ clientId }: ClientRequest): boolean {
    return this.#rows.size >= CLIENTS_MAX && !this.#rows.has(clientId);
  }

  /** In order of last use. The log decides this order, so equal tables give equal rows. */
  state(): ClientRow<R | undefined>[] {
    return Array.from(this.#rows.values(), copyOfRow);
  }

  /** Replaces everything that was recorded so far. */
  restore(rows: readonly ClientRow<R | undefined>[]): void {
    this.#rows.clear();
    this.#oldest = undefined;
    this.#bytes = 0;
    for (const row of rows) {
      this.#rows.set(row.clientId, copyOfRow(row));
      this.#bytes += this.#bytesOfRow(row);
    }
  }
}
