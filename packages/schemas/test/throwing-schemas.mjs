/** Checks arguments with schemas whose checks throw for the text "bad", and prints how each has ended. */

import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import * as mini from 'zod/mini';
import { z as z3 } from 'zod/v3';
import { z as z4 } from 'zod/v4';
import { encodeValue } from '../../codec/dist/index.js';
import { validate } from '../dist/validate.js';

const atOnce = (text) => {
  if (text === 'bad') throw new Error('the lookup has failed');
  return text;
};
const soon = (text) => Promise.resolve(text).then(atOnce);
const late = (text) => sleep(2).then(() => atOnce(text));
const pair = (text) => ({ a: text, b: text });

const casesOf = (name, z) => {
  const checked = (check) => z.string().refine(check);
  const tree = () => z.object({ name: checked(late), child: z.lazy(tree).optional() });
  const cases = {
    refine: [checked(late)],
    superRefine: [z.string().superRefine(late)],
    transform: [z.string().transform(late)],
    'two checks': [checked(late).refine(soon)],
    'a synchronous check behind': [checked(late).refine(atOnce)],
    'two fields': [z.object({ a: checked(late), b: checked(soon) }), pair],
    'a synchronous field behind': [z.object({ a: checked(late), b: z.string().transform(atOnce) }), pair],
    'a checked array': [z.array(checked(late)).min(1), (text) => [text, text]],
    union: [z.union([z.number(), checked(late)])],
    record: [z.record(z.string(), checked(late)), pair],
    recursion: [tree(), (text) => ({ name: 'good', child: { name: text, child: { name: text } } })],
  };
  return Object.entries(cases).map(([title, each]) => [`${name}: ${title}`, ...each]);
};

const cases = [
  ...casesOf('zod 3', z3),
  ...casesOf('zod 4', z4),
  ['zod 4: preprocess', z4.preprocess(late, z4.string())],
  ['zod 4: codec', z4.codec(z4.string(), z4.string(), { decode: late, encode: late })],
  ['zod mini', mini.string().check(mini.refine(late), mini.refine(soon))],
  ['valibot', v.pipeAsync(v.string(), v.checkAsync(late), v.checkAsync(soon))],
];

let unhandled = 0;
process.on('unhandledRejection', () => unhandled++);
const ends = {};
for (const [name, schema, argumentOf = (text) => text] of cases) {
  const call = async (text) => {
    try {
      await validate('add', schema, encodeValue(argumentOf(text)));
      return 'accepted';
    } catch (error) {
      return error.code;
    }
  };
  unhandled = 0;
  const [bad, good] = [await call('bad'), await call('good')];
  await sleep(5);
  ends[name] = { bad, good, unhandled };
}
console.log(JSON.stringify(ends));
