/** The exports that only other packages of Gaios use. Any release may change them. */

export {
  addResult,
  copyOfRow,
  findInRow,
  forgetLowest,
  newInTurn,
  type OpenRow,
} from './exactly-once/client-table.ts';
export { isOnlyVoter } from './protocol/configuration.ts';
export type { GroupLinks, LinkedOptions } from './protocol/links.ts';
export { RESTORED_PLAN } from './protocol/generations.ts';
export { admitRun } from './exactly-once/admission.ts';
