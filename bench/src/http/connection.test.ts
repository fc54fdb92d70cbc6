import { expect, test } from '@jest/globals';
import { answerOf } from './connection.ts';

test.each([
  [200, '{"result":1}'],
  [503, 'busy'],
])('an answer with the status %d is there only once all of it has arrived', (status, body) => {
  const text = `HTTP/1.1 ${status} Any\r\nContent-Length: ${body.length}\r\ndate: today\r\n\r\n${body}`;
  for (let end = 0; end < text.length; end++) expect(answerOf(text.slice(0, end))).toBeUndefined();
  expect(answerOf(text)).toEqual({ status, body });
});

test('an answer without a length is an error', () => {
  const text = 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n1\r\n1\r\n0\r\n\r\n';
  expect(() => answerOf(text)).toThrow(JSON.stringify(text));
});
