/** JSON in ASCII bytes. This package has no text encoder, and its values are small and rarely written. */

import { parseJson } from '@gaios/sm-base';

export const toBytes = (value: unknown): Uint8Array => {
  const text = JSON.stringify(value).replace(
    /[\u007f-\uffff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return Uint8Array.from(text, (char) => char.charCodeAt(0));
};

/** Returns undefined if the bytes are not a JSON object. */
export const fromBytes = (bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined => {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  try {
    const value = parseJson(text);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
