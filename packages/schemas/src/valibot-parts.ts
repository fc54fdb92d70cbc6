/** Wraps each part of a valibot schema, so that it reports to `SchemaMemory`, and can be stopped at any point. */

import type { Schema } from './schema.ts';
import { counted, handled, isFields, passingTo, wrap } from './wrapped-parts.ts';

const guarded = new WeakSet<object>();

/** Returns whether the schema is one of valibot. */
export const guardValibot = (schema: Schema): boolean => {
  if (schema['~standard'].vendor !== 'valibot') return false;
  guard(schema);
  return guarded.has(schema);
};

const guard = (part: unknown): void => {
  if (!isFields(part) || guarded.has(part) || !('~run' in part)) return;
  guarded.add(part);
  // A run that is stopped leaves promises behind, which then reject.
  wrap(part, '~run', (run) => passingTo(handled)(counted(run)));
  if (part['type'] === 'lazy') wrap(part, 'getter', passingTo(guard));
  for (const child of [...Object.values(part).flat(), ...Object.values(part['entries'] ?? {})]) guard(child);
};
