/**
 * The last results of each client, by the client's own request ids. The table is part of the replicated state. If a
 * request is repeated, through any node, it gets the first result and is not executed again. The log alone decides what
 * is forgotten, so every replica forgets the same results at the same instance.
 */

/**
 * How many results are kept for each client. A client that has at most this many requests under way can get the result
 * of each by repeating it.
 */
export const CLIENT_RESULTS = 64;
/**
 * The most clients in the table. Beyond that, the least recently active client is evicted. The limit exists because the
 * table is kept in memory and is part of each checkpoint.
 */
export const CLIENTS_MAX = 10_000;
/**
 * The limit for the size of all results together, which must fit into memory and into each checkpoint. Beyond it, the
 * results of the least recently active clients are dropped. The table still remembers that their requests were
 * executed.
 */
export const RESULTS_BYTES_MAX = 256 * 1024 * 1024;
/** Once the limit is exceeded, results are dropped down to this size, so that the next requests need not drop any. */
const RESULTS_BYTES_LEFT = (7 / 8) * RESULTS_BYTES_MAX;

const ITERATOR_RECORDS_MAX = 1_000;

const lastUseOf = (row: ClientRow | undefined): number =>
  row?.results.reduce((last, { instanceId }) => Math.max(last, instanceId), 0) ?? Number.MAX_SAFE_INTEGER;

export interface ClientResult<R = unknown> {
  /** The client's own number of the request. */
  readonly number: number;
  /**
   * The state machine that the request was for. A client must not use the same number in a request for another machine.
   */
  readonly smId: number;
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly result: R;
}

export interface ClientRequest {
  readonly clientId: string;
  readonly number: number;
  /**
   * Set only if the client is a session: an instance that precedes all requests of the session. With it, the table
   * never mistakes a repeated request for a new one. If the table may have evicted the session since this instance,
   * every request that it does not know is `expired`.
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

/**
 * The mutable form of a row, as the table holds it. Each request changes the row in place, so a checkpoint gets a copy.
 */
export interface OpenRow<R> extends ClientRow<R> {
  forgottenUpTo: number;
  readonly results: ClientResult<R>[];
}

export const copyOfRow = <R, Row extends ClientRow<R>>(row: Row & ClientRow<R>): Row & OpenRow<R> => ({
  ...row,
  results: [...row.results],
});

/**
 * Inserts a result into the row, sorted by request number. The search starts at the end, where the result nearly always
 * belongs.
 */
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

/**
 * Returns the recorded result of the request with this number. Returns `expired` if the request may have been executed
 * and forgotten, and undefined if the client has not used the number.
 */
export const findInRow = <R>(row: ClientRow<R>, number: number): ClientResult<R> | 'expired' | undefined => {
  const { results } = row;
  for (let at = results.length - 1; at >= 0 && results[at]!.number >= number; at--)
    if (results[at]!.number === number) return results[at];
  return number <= row.forgottenUpTo ? 'expired' : undefined;
};

/**
 * Returns a function that tells whether a request of a batch is certainly new. It is for callers that record the
 * results only after the whole batch has run. Call the function for each request in order. It returns true only if
 * `find` would not find the request even if the earlier requests of the batch were already recorded.
 */
export let newInTurn: <R>(table: ClientTable<R>) => (request: ClientRequest) => boolean;

export class ClientTable<R = unknown> {
  /** The rows by client id, in order of last use, the oldest first. */
  readonly #rows = new Map<string, OpenRow<R | undefined>>();
  readonly #bytesOf: (result: R | undefined) => number;
  #bytes = 0;
  /**
   * An iterator over `#rows` whose next item is the oldest row. It is kept between evictions, because a new iterator
   * would first have to skip the slots of all deleted rows.
   */
  #oldest: Iterator<ClientRow<R | undefined>, undefined> | undefined;
  #recordsSinceDrop = 0;

  constructor(bytesOf: (result: R | undefined) => number = () => 0) {
    this.#bytesOf = bytesOf;
  }

  /**
   * Returns the recorded result of a request. Returns `expired` if the request may have been executed and forgotten,
   * and undefined if it was never executed.
   */
  find({ clientId, number, openedAt }: ClientRequest): ClientResult<R | undefined> | 'expired' | undefined {
    const row = this.#rows.get(clientId);
    const known = row && findInRow(row, number);
    if (known !== undefined || openedAt === undefined) return known;
    if (this.#rows.size < CLIENTS_MAX) return undefined;
    // The session may have been evicted only if it was opened before the last use of the oldest remaining row, because
    // every evicted row was last used before that.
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
      // Require the numbers of a client to increase within the batch. Recording a lower number then cannot make the
      // table forget a later request's number.
      if (number <= (lastNumbers.get(clientId) ?? -Infinity)) return false;
      lastNumbers.set(clientId, number);
      if (this.find(request) !== undefined) return false;
      if (this.#rows.size + before < CLIENTS_MAX || openedAt === undefined) return true;
      // Recording each earlier request of the batch may evict one row, so allow for that many of the oldest rows being
      // gone.
      for (; passed <= before; passed++) oldestUse = Math.max(oldestUse, lastUseOf(oldestFirst.next().value));
      return openedAt >= oldestUse;
    };
  }

  /** Returns the row of a client. It is not a copy, so the client's next request changes it. */
  rowOf(clientId: string): ClientRow<R | undefined> | undefined {
    return this.#rows.get(clientId);
  }

  /**
   * Records the result of an executed request. Returns the row that was evicted to make room, if any. If this client
   * was itself evicted before, pass its old row as `earlier`.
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
    // Drop the iterator when it has not been used for a while. An idle iterator keeps alive every backing store that
    // the Map has had since its last use.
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

  /** Whether this client may have been evicted: the table is full, and the client is not in it. */
  mayHaveForgotten({ clientId }: ClientRequest): boolean {
    return this.#rows.size >= CLIENTS_MAX && !this.#rows.has(clientId);
  }

  /** Returns copies of all rows, in order of last use. The log decides this order, so equal tables give equal lists. */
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
