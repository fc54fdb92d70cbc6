/** `@gaios/serving/internal`: wiring for the other packages of Gaios. It may change in any release. */
export { TypedServices } from './calls/typed-services.ts';
export * as skipProtocol from './skips/protocol.ts';
export { checkPerformers } from './calls/performers.ts';
export { openLedger, decodeSkips } from './skips/ledger-file.ts';
export { answerSqlJob, type SqlJob } from './calls/inspection/sql.ts';
export { answerViewJob, type ViewJob } from './machines/views/view-job.ts';
export { serveJobs, readerStarter } from './adapters/reader-process.ts';
export {
  ReleasedMachines,
  type OwnRelease,
  type ReleasedMachinesParts,
  hasMoved,
  makeReleased,
} from './releases/released-machines.ts';
export { MachineNames } from './catalog/names.ts';
export { performer } from './performer.ts';
export type { Excerpt, Container as ExcerptContainer } from './calls/inspection/excerpt.ts';
export { hasManualUpgrade } from './machines/upgrader.ts';
