/** `@gaios/core/internal`: what only other packages of Gaios need. It may change in any release. */

export { clientIdSince, sinceOf } from './exactly-once/client-table.ts';
