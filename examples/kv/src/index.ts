/** The parts of the example that other programs use. */

export { FormatMachine } from './machine/format-machine.ts';
export { KV_SM_ID, type KvQuery } from './machine/kv-logic.ts';
export { KvMachine } from './machine/kv-machine.ts';
export { encodeOperation, OPERATIONS } from './machine/operations.ts';
export { ErrorReply, type Reply } from './resp/reply.ts';
export { groupOf } from './resp/slots.ts';
export { SqliteKvMachine } from './machine/sqlite-kv-machine.ts';
export { startService, type Service, type ServiceOptions } from './server/service.ts';
