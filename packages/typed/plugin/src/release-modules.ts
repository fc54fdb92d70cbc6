/**
 * The entries of Gaios that a release may import. Logs keep releases for good, so each name here is a part of the stored
 * format: it stays, with its meaning, even after its entry has stopped exporting it.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { StrictMachine, unchecked } from '@gaios/machine';
import { CallError, groupOfKey, isRejection, reject } from '@gaios/handles/internal';
import { Machine } from '@gaios/machine/internal';
import { Election, LockMachine, Locks, MapMachine, Queue } from '@gaios/recipes';
import { QueueMachine, Queues, ReplicatedMap } from '@gaios/recipes';
import { LockMachineV1, MapMachineV1, QueueMachineV1 } from '@gaios/recipes/internal';
import type { ReleaseModules } from '@gaios/releases/internal';
import { errorCodes, GaiosError, printable } from '@gaios/sm-base';
import { settingRows, SqliteStateMachine, StrictSqliteMachine } from '@gaios/sm-sqlite';
import { SqliteMachine } from '@gaios/sm-sqlite/internal';

/** For `releaseLoader`. */
export const releaseModules = (): ReleaseModules => ({
  gaios: {
    CallError,
    decodeValue,
    encodeValue,
    errorCodes,
    GaiosError,
    groupOfKey,
    isRejection,
    Machine,
    printable,
    reject,
    StrictMachine,
    unchecked,
  },
  'gaios/sqlite': { settingRows, SqliteMachine, SqliteStateMachine, StrictSqliteMachine },
  'gaios/recipes': {
    Election,
    Locks,
    Queue,
    Queues,
    ReplicatedMap,
    // A stored release may extend these three as version 1. No release serves a recipe, so the others need only their ids.
    LockMachine: LockMachineV1,
    MapMachine: MapMachineV1,
    QueueMachine: QueueMachineV1,
    StrictLockMachine: LockMachine,
    StrictMapMachine: MapMachine,
    StrictQueueMachine: QueueMachine,
  },
  'gaios/migrate': { LockMachineV1, Machine, MapMachineV1, QueueMachineV1, SqliteMachine },
});
