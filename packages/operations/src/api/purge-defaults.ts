/** The defaults of a purge and of its schedule. */
export const PURGE_DEFAULTS = { everyMs: 24 * 3_600_000, timeoutMs: 600_000 } as const;
