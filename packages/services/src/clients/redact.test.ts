import { expect, test } from '@jest/globals';
import { redactor } from './redact.ts';

const SESSION = 's:Zx81kQp0aVb7.k9/Lm2+w=';
const cookie = `theme=dark; sid=${encodeURIComponent(SESSION)}`;

test.each([
  ['a short token', { token: 'Xy1' }, 'Xy1'],
  ['a part of a token', { token: 'head.payload-of-it.signature' }, 'payload-of-it'],
  ['a decoded cookie', { headers: { cookie } }, SESSION],
  ['the id within a signed cookie', { headers: { cookie } }, 'Zx81kQp0aVb7'],
  ['a cookie beside a broken escape', { headers: { cookie: `a=%; ${cookie}` } }, SESSION],
  ['any other header', { headers: { 'x-api-key': SESSION } }, SESSION],
  ['a password', { headers: { authorization: `Basic ${btoa('ann:pw:1')}` } }, 'pw:1'],
])('hides %s', (_, credentials, quoted) => {
  const redact = redactor({ token: undefined, ...credentials });
  expect(redact(`no "${quoted}", nor "${quoted}"`)).toBe('no "[hidden]", nor "[hidden]"');
});

test('keeps what is no credential', () => {
  const text = 'login.example.com has sent no application/json';
  const headers = { host: 'login.example.com', accept: 'application/json', cookie };
  expect(redactor({ token: undefined, headers })(text)).toBe(text);
});
