/** Helps to check decoded values, whose types are not known yet. */

export type Fields = Readonly<Record<string, unknown>>;

/** Returns an object as a record of unknown properties, or an empty record if the value is not an object. */
export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};

export const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;
