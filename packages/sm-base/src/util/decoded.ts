/** Helps to check decoded values, whose types are not known yet. */

export type Fields = Readonly<Record<string, unknown>>;

/** The properties of an object. Any other value has none. */
export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};

export const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;
