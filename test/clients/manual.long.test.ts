/** docs/typed/recipes.md and docs/clients.md as a user follows them, in a folder that has the package `gaios`. Needs a build. */

import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { codeBlocks, Project, root } from '../install/project.ts';
import { freeDevPort, freePort } from '../support/ports.ts';

const LONG_MS = 120_000;
const folder = mkdtempSync(join(tmpdir(), 'gaios-recipes-'));
const project = new Project(folder, { TMPDIR: folder });

beforeAll(async () => {
  const gaios = join(folder, 'node_modules/gaios');
  mkdirSync(gaios, { recursive: true });
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  symlinkSync(join(root, 'packages/node/node_modules/zod'), join(folder, 'node_modules/zod'));
  for (const name of [...Object.keys(dependencies), '@esbuild', 'jose']) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(root, 'node_modules', name), link);
  }
  project.write(
    'assemble.mjs',
    `import { assembleCode } from '${root}scripts/assemble.mjs'; assembleCode('${gaios}/dist');`,
  );
  await project.run(`cp ${root}package.json ${gaios} && node assemble.mjs`);
}, LONG_MS);

afterAll(async () => {
  await Project.killAll();
  rmSync(folder, { recursive: true, force: true });
});

test(
  'its code runs against `gaios dev` without a module, prints what it says, and ends',
  async () => {
    const dev = project.start(`node node_modules/gaios/dist/bin.js dev --port ${await freeDevPort()}`);
    const [address] = /ws:\/\/\S+/.exec(await dev.prints(/ws:\/\/\S+\n/))!;
    project.write('main.mjs', codeBlocks('docs/typed/recipes.md', 'js').join('\n'));
    expect(await project.run(`node main.mjs ${address}`)).toBe(
      'true bigint\nundefined\n10.0.0.7:8080\nundefined\nann 1\nbob true\n10 set 20\nann true\n1\n2 1\n',
    );
  },
  LONG_MS,
);

test(
  'the module for JWTs lets in those with a valid token, and its performers run',
  async () => {
    const [own, other] = [await generateKeyPair('ES256'), await generateKeyPair('ES256')];
    const keys = JSON.stringify({ keys: [await exportJWK(own.publicKey)] });
    let status = 503;
    const provider = createServer((_, response) => response.writeHead(status).end(keys)).unref();
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    const issuer = `http://127.0.0.1:${provider.address().port}`;
    const sign = (claims, { privateKey } = own) =>
      new SignJWT({ iss: issuer, aud: 'notes', exp: Date.now() / 1000 + 600, ...claims })
        .setProtectedHeader({ alg: 'ES256' })
        .sign(privateKey);
    const mail = `
      export class Mail extends StrictMachine {
        static smId = 2;
        state = {};
        send = this.command(({ caller }) => void this.letter.add(caller.subject));
        letter = this.effect();
      }`;
    const performers = `
      import { performer } from 'gaios';
      import { Mail } from './notes.mjs';
      export const performers = [performer(Mail, 'letter', (to) => console.log('a letter to ' + to))];`;
    const [authenticate, module, notes] = ['docs/clients.md', 'docs/typed/clients.md']
      .flatMap((page) => codeBlocks(page, 'js'))
      .filter((block) => /^\/\/ \w+\.mjs\n/.test(block));
    project.write('authenticate.mjs', authenticate);
    project.write('server.mjs', module + performers);
    project.write('notes.mjs', notes + mail);
    const [peer, clients] = [await freePort(), await freePort()];
    const flags = `--node-id 1 --nodes 1=127.0.0.1:${peer} --data-dir notes --clients-address 127.0.0.1:${clients}`;
    const serve = `ISSUER=${issuer} node node_modules/gaios/dist/bin.js serve server.mjs ${flags}`;
    // `authenticate` takes the place of a token.
    await project.run(`${serve} --clients-address 0.0.0.0:${clients} --encrypted-network --check`);
    const server = project.start(serve);
    await server.prints(/leader/);
    const call = async (token, path, body = '') => {
      const headers = { authorization: `Bearer ${await token}` };
      const response = await fetch(`http://127.0.0.1:${clients}/machines/${path}`, {
        method: 'POST',
        headers,
        body,
      });
      return response.ok ? (await response.json()).result : response.status;
    };
    const [ann, admin] = [sign({ sub: 'ann' }), sign({ sub: 'bob', admin: true })];
    expect(await call(ann, '1/read')).toBe(503);
    status = 200;
    await call(ann, '1/write', '"hello"');
    expect([await call(ann, '1/read'), await call(admin, '1/read')]).toEqual(['hello', undefined]);
    expect([await call(ann, '1/erase', '"ann"'), await call(admin, '1/erase', '"ann"')]).toEqual([403, true]);
    const invalid = [
      sign({ sub: 'ann' }, other),
      sign({ sub: 'ann', exp: 1 }),
      sign({ sub: 'ann', aud: 'x' }),
      sign({}),
      'x',
    ];
    for (const token of invalid) expect(await call(token, '1/read')).toBe(401);
    expect(await call(ann, '2/send')).toBe(403);
    await call(admin, '2/send');
    await server.prints(/a letter to bob/);
    provider.close();
  },
  LONG_MS,
);

test('gaios/recipes/client is bundled for a browser, and loads without the globals of Node.js', async () => {
  const { outputFiles } = await build({
    stdin: { contents: "export * from 'gaios/recipes/client';", resolveDir: folder },
    bundle: true,
    platform: 'browser',
    target: 'es2022',
    globalName: 'recipes',
    write: false,
  });
  const names = runInNewContext(`${outputFiles[0].text}; Object.keys(recipes).join()`, {
    TextEncoder,
    TextDecoder,
  });
  expect(names).toBe('Election,Locks,Queue,Queues,ReplicatedMap');
});
