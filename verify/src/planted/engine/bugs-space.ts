/** Bugs in what a node does when its disk fills up. */

import type { Filling } from '../../trouble/filling.ts';
import { bug, engine, type PlantedBug } from '../bug.ts';

const by = (given: Partial<Filling>, does: string, file: string, find: string, replace: string): PlantedBug =>
  bug('trouble', does, { by: 'trouble', cause: 'filling', given }, { file: engine(file), find, replace });

export const spaceBugs = {
  'short-disk-keeps-its-reserve': by(
    { filler: 'log' },
    'a node whose room is short keeps the usual reserve of log',
    'checkpoints/cleaning',
    'if (this.#shared.shortage() !== undefined) return 0;',
    '',
  ),
  'full-disk-takes-commands': by(
    { filler: 'log without checkpoints' },
    'a group takes commands until its disks are full',
    'space/disk-space',
    'if (!this.#isAllowed(command.smId, name))',
    'if (this.#isAllowed(command.smId, name))',
  ),
  'one-full-disk-refuses': by(
    { filler: 'program on one disk', isOneDown: false },
    'a group refuses commands although a quorum has room',
    'space/disk-space',
    ' || isQuorumWithout(nodeIds)',
    '',
  ),
  'full-peer-is-not-heard': by(
    { filler: 'program on one disk', isOneDown: true, writer: 1 },
    'a node takes commands that would fill the disk of a voter which it needs',
    'space/disk-space',
    'if (isFull) this.#reports.set(nodeId, { atMs: this.#nowMs, freeBytes });',
    'if (isFull) return;',
  ),
  'full-disk-refuses-a-repeat': by(
    { filler: 'program on all disks' },
    'a node says of an executed request that it was not executed',
    'requests/first-result',
    'if (known?.smId !== smId) throw refusal;',
    'if (known?.smId !== smId || refusal.code === "NO_SPACE") throw refusal;',
  ),
} satisfies Record<string, PlantedBug>;
