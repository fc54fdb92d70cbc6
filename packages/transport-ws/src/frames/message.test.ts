import { expect, test } from '@jest/globals';
import { Sender } from 'ws';
import { frameTypes, headerBytes, sealFrame } from './frame.ts';
import { sealMessage } from './message.ts';

const lengths = [headerBytes, 125, 126, 127, 65_535];

test.each(lengths.flatMap((length) => [false, true].map((mask) => ({ length, mask }))))(
  'a message with a frame of $length bytes is what `ws` would send, with mask: $mask',
  ({ length, mask }) => {
    const fields = { type: frameTypes.payload, sequence: 5, body: Buffer.alloc(length - headerBytes, 7) };
    const generateMask = (bytes) => bytes.fill(0);
    const options = { fin: true, opcode: 2, mask, maskBuffer: Buffer.alloc(4), generateMask };
    expect(sealMessage(fields, mask)).toEqual(Buffer.concat(Sender.frame(sealFrame(fields), options)));
  },
);

test.each([
  [100, true],
  [200, false],
])('a message with %i bytes overwrites all that it uses of the given memory, if it fits', (length, fits) => {
  const fields = { type: frameTypes.payload, sequence: 5, body: Buffer.alloc(length, 7) };
  const memory = Buffer.alloc(200, 0xff);
  const message = sealMessage(fields, true, memory);
  expect(message).toEqual(sealMessage(fields, true));
  expect(message.buffer === memory.buffer).toBe(fits);
});
