/** The client of S3 against a mock on loopback. Waits before a retry take no time, and the test ends each silence. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Bucket } from '../../src/adapters/s3.ts';

type Step = 'head' | 'list' | 'get' | 'begin' | 'part' | 'complete' | 'delete';
type Reply = (response: ServerResponse, request: IncomingMessage) => unknown;

const OBJECT = randomBytes(600);

let server: Server;
let bucket: Bucket;
let patient: Bucket;
let stop: AbortController;
/** Each takes the place of one sound reply. */
let faults: Partial<Record<Step, Reply[]>>;
let seen: Step[];
let retries: string[];
let silences: Set<() => void>;

const stepOf = ({ method, url }: IncomingMessage): Step => {
  if (method === 'POST') return url!.includes('uploads') ? 'begin' : 'complete';
  if (method === 'GET') return url!.includes('list-type') ? 'list' : 'get';
  return ({ HEAD: 'head', PUT: 'part', DELETE: 'delete' } as const)[method!]!;
};

/** Sends `count` bytes of what was asked for. */
const sendObject = (response: ServerResponse, range: string | undefined, count = Infinity, etag = '"a"') => {
  const rest = OBJECT.subarray(Number(/\d+/.exec(range ?? '0')![0]));
  response.writeHead(range === undefined ? 200 : 206, { etag, 'content-length': rest.length });
  if (count >= rest.length) response.end(rest);
  else response.write(rest.subarray(0, count));
};

const sound: Record<Step, Reply> = {
  head: (response) => response.writeHead(404).end(),
  list: (response) => response.end('<ListBucketResult><Key>a</Key></ListBucketResult>'),
  get: (response, { headers }) => sendObject(response, headers.range),
  begin: (response) => response.end('<UploadId>u</UploadId>'),
  part: (response) => response.writeHead(200, { etag: '"e"' }).end(),
  complete: (response) => response.end('<CompleteMultipartUploadResult/>'),
  delete: (response) => response.writeHead(204).end(),
};

const refuse =
  (status: number, code: string): Reply =>
  (response) =>
    response.writeHead(status).end(`<Error><Code>${code}</Code><Message>Sorry.</Message></Error>`);
const breakAfter =
  (text: string): Reply =>
  (response) =>
    response.write(text, () => response.destroy());
const endSilences = () => [...silences].forEach((end) => end());
const hang: Reply = endSilences;
const always = (reply: Reply): Reply[] => Array.from({ length: 100 }, () => reply);

beforeEach(async () => {
  [faults, seen, retries, silences, stop] = [{}, [], [], new Set(), new AbortController()];
  server = createServer((request, response) => {
    const step = stepOf(request);
    seen.push(step);
    request.resume().on('end', () => (faults[step]?.shift() ?? sound[step])(response, request));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const setTimer = (delayMs: number, callback: () => void) => {
    if (delayMs > 5_000) silences.add(callback);
    else setImmediate(callback);
    return { cancel: () => void silences.delete(callback) };
  };
  const options = { endpoint, accessKeyId: 'id', secretAccessKey: 'key' };
  const onS3Retry = ({ message }) => void retries.push(message);
  const ports = { signal: stop.signal, clock: { setTimer }, onS3Retry };
  bucket = new Bucket('bucket', options, ports);
  patient = new Bucket('bucket', options, { ...ports, isPatient: true });
});

afterEach(() => server.close().closeAllConnections());

const upload = () =>
  bucket.upload(
    'x',
    () => OBJECT.length,
    (write) => write(OBJECT),
  );

test.each<[Step, string, Reply]>([
  ['begin', 'a bare 502', (response) => response.writeHead(502).end()],
  ['begin', 'silence', hang],
  ['part', 'a bare 408', (response) => response.writeHead(408).end()],
  ['part', '400 RequestTimeout', refuse(400, 'RequestTimeout')],
  ['part', '400 BadDigest', refuse(400, 'BadDigest')],
  ['part', '409 OperationAborted', refuse(409, 'OperationAborted')],
  ['part', 'silence', hang],
  ['complete', '200 InternalError', refuse(200, 'InternalError')],
  ['complete', '200 SlowDown', refuse(200, 'SlowDown')],
  ['complete', 'a broken answer', breakAfter('  ')],
  ['complete', 'only spaces', (response) => response.end('<?xml version="1.0"?>\n  ')],
])('an upload repeats the step %s after %s', async (step, _, fault) => {
  faults[step] = [fault];
  await upload();
  expect(seen).toEqual(
    ['begin', 'part', 'complete'].flatMap((each) => (each === step ? [each, each] : each)),
  );
  expect([retries.length, silences.size]).toEqual([1, 0]);
});

test('a final error is not repeated, a temporary one three times, and the upload is then aborted', async () => {
  faults.part = [refuse(403, 'AccessDenied')];
  await expect(upload()).rejects.toMatchObject({ code: 'S3_FAILED', facts: { s3Code: 'AccessDenied' } });
  expect(seen.splice(0)).toEqual(['begin', 'part', 'delete']);
  faults.part = always((response) => response.writeHead(503).end());
  await expect(upload()).rejects.toThrow('the server is unavailable (status 503)');
  expect(seen).toEqual(['begin', 'part', 'part', 'part', 'part', 'delete']);
});

test.each([
  [200, OBJECT.length, 'done'],
  [200, 7, 'NoSuchUpload'],
  [404, OBJECT.length, 'NoSuchUpload'],
])(
  'an upload that is gone counts only if the object is there: %i with %i bytes',
  async (status, bytes, end) => {
    faults.complete = [breakAfter(' '), refuse(404, 'NoSuchUpload')];
    faults.head = [(response) => response.writeHead(status, { 'content-length': bytes }).end()];
    const outcome = await upload().then(
      () => 'done',
      ({ facts }) => facts.s3Code,
    );
    expect(outcome).toBe(end);
  },
);

test('a listing that breaks off is not taken for the whole', async () => {
  faults.list = [breakAfter('<ListBucketResult><Key>b</Key>')];
  expect(await bucket.list('')).toEqual(['a']);
});

test.each([
  '<ListBucketRes',
  '<ListBucketResult><IsTruncated>false</IsTruncated><Key>b</Key>',
  '<ListBucketResult><IsTruncated>true</IsTruncated><Key>b</Key></ListBucketResult>',
])('the listing %s is repeated, although its answer has ended in order', async (text) => {
  faults.list = [(response) => response.end(text)];
  expect(await bucket.list('')).toEqual(['a']);
});

test('a patient caller waits out an outage, but not for ever, and not for a server that has never answered', async () => {
  faults.list = always((response) => response.destroy());
  await expect(patient.list('')).rejects.toThrow('cannot reach');
  expect(seen.splice(0)).toHaveLength(4);
  faults.list = always(refuse(503, 'SlowDown')).slice(0, 20);
  expect(await patient.list('')).toEqual(['a']);
  faults.list = always(refuse(503, 'SlowDown'));
  await expect(patient.list('')).rejects.toThrow('SlowDown');
});

test('an expired token is named, although the answer to HEAD has no body', async () => {
  faults = { head: [refuse(400, 'ExpiredToken')], get: [refuse(400, 'ExpiredToken')] };
  await expect(bucket.has('x')).rejects.toThrow('ExpiredToken: Sorry; get new credentials');
  faults = { head: [refuse(400, 'RequestTimeout')] };
  expect(await bucket.has('x')).toBe(true);
});

test('a server that hangs is reported at each attempt, and then fails the request', async () => {
  faults.list = always(hang);
  await expect(bucket.list('')).rejects.toThrow('the server was silent for 20 s');
  expect(retries).toEqual(Array.from({ length: 3 }, () => expect.stringContaining('silent for 20 s')));
});

test('the signal ends a request that hangs', async () => {
  const reason = new Error('closing');
  faults.list = [() => stop.abort(reason)];
  await expect(bucket.list('')).rejects.toBe(reason);
  expect([seen, retries]).toEqual([['list'], []]);
});

/** Calls `interrupt` each time that the reader has taken a piece. */
const download = (interrupt: () => void) =>
  buffer(
    (async function* () {
      for await (const piece of bucket.download('x')) {
        yield piece;
        setImmediate(interrupt);
      }
    })(),
  );
const cutOff = () => server.closeAllConnections();
const hundred: Reply = (response, { headers }) => sendObject(response, headers.range, 100);

test.each([
  ['breaks', cutOff],
  ['hangs', endSilences],
])('a download that %s goes on where it was, as long as it makes progress', async (_, interrupt) => {
  faults.get = [refuse(503, 'SlowDown'), ...always(hundred)];
  expect((await download(interrupt)).equals(OBJECT)).toBe(true);
  expect(seen).toHaveLength(7);
});

test('a download skips what it has, if the server ignores the range', async () => {
  faults.get = [hundred, (response) => sendObject(response, undefined)];
  expect((await download(() => seen.length === 1 && cutOff())).equals(OBJECT)).toBe(true);
});

test('a download does not join two objects, and gives up without progress', async () => {
  faults.get = [hundred, (response, { headers }) => sendObject(response, headers.range, Infinity, '"b"')];
  await expect(download(cutOff)).rejects.toThrow('the object was replaced during the download');
  seen = [];
  faults.get = [hundred, ...always((response) => response.destroy())];
  await expect(download(cutOff)).rejects.toMatchObject({ code: 'S3_FAILED' });
  expect(seen).toHaveLength(4);
});
