/**
 * Long texts in many scripts, and binary values, for workloads and tests to send along with their calls. Each follows
 * from a number alone. So it takes nothing from a run's random numbers, and a checker knows what was sent.
 */

import { crc32 } from 'node:zlib';

export interface Attachment {
  readonly number: number;
  readonly text: string;
  readonly bytes: Uint8Array;
}

/** Characters of two, three and four bytes, among ASCII. V8 stores the last phrase with one byte for each character. */
const PHRASES = [
  'Узел хранит каждое слово',
  'تحفظ العقدة كُلَّ كلمة',
  '节点保存每一个字。ノードも',
  'नोड हर शब्द रखता है',
  'ok 🙂 𐌰𐌱 👩‍🔬',
  '\uFEFFe\u0301 n\u0303 Κόμβος\u2028λέξη',
  'Grüße à Zoë, ¿qué año',
];

/**
 * In bytes, and close to where encoders change their ways: at heads of another size, and at 8 KiB, where the codec's buffer
 * grows. For the longest, it grows to fit exactly. Their count shares no factor with that of the phrases.
 */
const LENGTHS = [250, 16_400, 100, 385, 1_020, 130, 8_170, 60];

/** After this many numbers, each phrase has had each length. */
export const ATTACHMENT_KINDS = PHRASES.length * LENGTHS.length;

/** The bytes begin with a value that UTF-8 never has. */
export const attachmentOf = (number: number): Attachment => {
  const phrase = PHRASES[number % PHRASES.length] as string;
  const length = (LENGTHS[number % LENGTHS.length] as number) + (number % 11);
  const body = phrase.repeat(length / Buffer.byteLength(phrase));
  // The padding is within the text, since encoders fail at its ends.
  const padding = '.'.repeat(length - Buffer.byteLength(body));
  const bytes = new Uint8Array(LENGTHS[(number + 1) % LENGTHS.length] as number);
  for (let at = 0; at < bytes.length; at++) bytes[at] = 255 + at * (2 * number + 1);
  return { number, text: phrase + padding + body.slice(phrase.length), bytes };
};

/** One call in this many has an attachment, which keeps runs fast. */
const CALLS_PER_ATTACHMENT = 5;

/** The field to add to the argument of the call with this number. */
export const attachedTo = (call: number): { readonly attachment?: Attachment } =>
  call % CALLS_PER_ATTACHMENT === 0 ? { attachment: attachmentOf(call / CALLS_PER_ATTACHMENT) } : {};

/** What a journal notes in place of an attachment: its number and checksums. */
export type Digest = readonly [number: number, text: number, bytes: number];

export const digestOf = ({ number, text, bytes }: Attachment): Digest => [number, crc32(text), crc32(bytes)];
