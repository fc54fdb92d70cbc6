/** All sub-commands, in the order of the help. */

import { registerCall } from './commands/call.ts';
import { registerWatch } from './commands/watch.ts';
import type { Register } from './command.ts';
import { registerBackup } from './commands/backup.ts';
import { registerBuild } from './commands/build.ts';
import { registerCheckpoint } from './commands/checkpoint/checkpoint.ts';
import { registerDev } from './commands/dev.ts';
import { registerDisk } from './commands/disk/disk.ts';
import { registerFork } from './commands/fork.ts';
import { registerLog } from './commands/log/log.ts';
import { registerMachine } from './commands/machine/machine.ts';
import { registerMaster } from './commands/master.ts';
import { registerGroup, registerMember } from './commands/member/member.ts';
import { registerPurge } from './commands/purge.ts';
import { registerReady } from './commands/ready.ts';
import { registerDrain, registerRebalance } from './commands/rebalance.ts';
import { registerRepair } from './commands/repair.ts';
import { registerServe } from './commands/serve.ts';
import { registerStatus } from './commands/status.ts';
import { registerTop } from './commands/top.ts';
import { registerExport } from './commands/export.ts';
import { registerImport } from './commands/import.ts';
import { registerInit } from './commands/init.ts';
import { registerSql } from './commands/sql.ts';
import { registerLock } from './commands/recipes/lock.ts';
import { registerMap } from './commands/recipes/map.ts';
import { registerQueue } from './commands/recipes/queue.ts';

export const commands: readonly Register[] = [
  registerInit,
  registerDev,
  registerBuild,
  registerServe,
  registerCall,
  registerWatch,
  registerMap,
  registerQueue,
  registerLock,
  registerStatus,
  registerTop,
  registerReady,
  registerMachine,
  registerSql,
  registerImport,
  registerExport,
  registerMember,
  registerGroup,
  registerMaster,
  registerRebalance,
  registerDrain,
  registerDisk,
  registerBackup,
  registerCheckpoint,
  registerPurge,
  registerLog,
  registerFork,
  registerRepair,
];
