/** How the adapter `gaios/drizzle` reports the queries that it builds. Every database of a machine passes `noteQuery` to it. */

/** What the adapter reports. Releases contain the adapter, so this form must never change. */
export interface BuiltQuery {
  /** A `subquery` may be meant as a part of another query, which the handler need not build in every call. */
  readonly kind: 'write' | 'read' | 'subquery';
  /** Drizzle's object. One that the handler returns is no subquery. */
  readonly built?: object;
  /** Names the line, and says what to write there. */
  explain(): string;
}

/** The queries of the running handler that it has not used yet. Undefined while no handler runs. */
export const running: { handler: { unused?: Set<BuiltQuery> } | undefined } = { handler: undefined };

/** Returns the function to call when the query runs, or becomes a part of another. */
export const noteQuery = (query: BuiltQuery): (() => void) => {
  const unused = running.handler && (running.handler.unused ??= new Set());
  unused?.add(query);
  return () => void unused?.delete(query);
};

/** Tells the adapter that the running entry is from before cluster version 2, so its prepared queries must run as they did then. */
noteQuery.isOldEntry = false;

/** Tells the adapter to keep the digits of large integers, as it does from cluster version 3. Gaios 0.12.0 lacks this property. */
noteQuery.keepsDigits = true;
