/** Planted bugs in the handles for machines on bytes (docs/internals/invariants.md, "Handles for machines on bytes"). */

import { bug, core, oneVoter, probe, services, type ByBytes, type PlantedBug } from './bug.ts';

const alone: ByBytes = { by: 'bytes', given: oneVoter };

export const byteBugs = {
  // B1
  'bytes-repeated-under-new-id': bug('once', 'a handle repeats a value without its request id', alone, {
    file: services('bytes/byte-machine'),
    find: 'this.#machine.smId, { requestId })',
    replace: 'this.#machine.smId, {})',
  }),
  // B3
  'forgotten-session-repeats': bug(
    'once',
    'the repeat of a forgotten session is executed',
    probe('forgottenSession'),
    {
      file: core('exactly-once/client-table'),
      find: 'if (this.#rows.size < CLIENTS_MAX) return undefined;',
      replace: 'if (this.#rows.size <= CLIENTS_MAX) return undefined;',
    },
  ),
} as const satisfies Record<string, PlantedBug>;
