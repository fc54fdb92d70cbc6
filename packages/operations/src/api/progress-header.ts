/**
 * The header by which a request asks for progress. With `show`, the answer to an action has lines `{"underWay": …}`.
 * With `extend`, its `timeoutMs` also limits only the time without progress.
 */
export const PROGRESS_HEADER = 'gaios-progress';
