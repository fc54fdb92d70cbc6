/** What only machines on bytes can differ in. round.ts has the other aspects. */

/** What a machine has returned (result-checks.ts). */
export const RESULTS = 'results';
/** A row without a hash. It says that the machine had a proposer's `smCtx`, which may explain other results. */
export const CONTEXT = 'context';
/** The state of a machine after it has loaded its own snapshot (snapshot-check.ts). No round has this aspect. */
export const SNAPSHOT = 'snapshot';

/** Whether this aspect says nothing about the state, whether the replicas agree in it or not. */
export const isHintOnly = ({ aspect }: { readonly aspect: string }): boolean =>
  aspect === RESULTS || aspect === CONTEXT;
