/** What `AsyncLocalStorage` costs in this process. */

/** Before Node.js 24, it slows every promise of the process while it is enabled. */
export const IS_STORAGE_CHEAP: boolean = Number.parseInt(process.versions.node, 10) >= 24;
