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
