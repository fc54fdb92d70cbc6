/** Where a node keeps the keys: in memory (kv-machine.ts), or in SQLite (sqlite-kv-machine.ts). */

export const MACHINE_KINDS = ['memory', 'sqlite'] as const;

export type MachineKind = (typeof MACHINE_KINDS)[number];
