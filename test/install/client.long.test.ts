/** The client as users get it: from the one-command installation in a browser, and from an archive of its own. */

import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, stateMachines, TOKEN } from '@gaios/test-harness/journal';
import { Authority } from '@gaios/test-harness/certificates';
import { launchBrowser } from '../support/browser.ts';
import { needs } from '../support/needs.ts';
import { codeBlocks, Project, root, typeCheck } from './project.ts';

const LONG_MS = 240_000;
const scratch = mkdtempSync(join(tmpdir(), 'gaios-client-'));

afterEach(async () => {
  await Project.killAll();
  await closeAll();
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const serve = () => runAlone({ stateMachines, clients: { address: '127.0.0.1:0', token: TOKEN } });

let installing: Promise<Project> | undefined;
const withArchive = () =>
  (installing ??= (async () => {
    const project = new Project(join(scratch, 'alone'), { DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' });
    project.write('package.json', '{ "type": "module" }');
    await project.run(`npm install --no-audit "$(node ${root}scripts/pack-client.mjs)"`);
    return project;
  })());

test(
  'its archive installs without SQLite, and holds a process only while it has work',
  async () => {
    const node = await serve();
    const project = await withArchive();
    const installed = readdirSync(join(project.folder, 'node_modules')).filter(
      (name) => !name.startsWith('.'),
    );
    expect(installed).toEqual(['@gaios', 'long', 'protobufjs', 'ws']);
    project.write(
      'main.mjs',
      `import { connect } from '@gaios/client';
      const [idle, closed] = await Promise.all([1, 2].map(() => connect('${node.clientUrl}', { token: '${TOKEN}' })));
      console.log(await closed.machine(1).append('first'));
      closed.timing.clock.setTimer(1e9, () => {});
      await closed.close();
      const watcher = idle.machine(1).watch();
      console.log(await idle.machine(1).entries());
      console.log((await watcher.next()).value.event);`,
    );
    const running = project.start('node main.mjs');
    await running.prints(/first/);
    await node.machine(Journal).append('second');
    expect([await running.exitCode, running.stdout]).toEqual([0, "1\n[ 'first' ]\nsecond\n"]);
  },
  LONG_MS,
);

test(
  'its archive has the types of each entry',
  async () => {
    const project = await withArchive();
    project.write(
      'typed.ts',
      `import { connect } from '@gaios/client';
      export * as browser from '@gaios/client/browser';
      export * as react from '@gaios/client/react';
      // @ts-expect-error the types are not any
      await connect(7);`,
    );
    expect(await project.run(typeCheck('typed.ts'))).toBe('');
  },
  LONG_MS,
);

for (const [runtime, command, refusal] of [
  // Bun 1.3 does not tell why a handshake has failed.
  ['bun', 'bun --no-install', /CONNECTION_REFUSED|UNAVAILABLE/],
  ['deno', 'deno run --cached-only --allow-net --allow-env', /CONNECTION_REFUSED/],
] as const)
  needs(runtime)(
    `works on ${runtime}, with TLS and certificates of clients`,
    async () => {
      const project = await withArchive();
      const authority = new Authority();
      const { ca, cert, key } = authority.node(1, ['DNS:localhost']);
      const urlOf = async (tls?: { cert: string; key: string; ca?: string }) =>
        (await runAlone({ stateMachines, clients: { address: 'localhost:0', token: TOKEN, tls } }))
          .clientUrl!;
      const [plain, secure, mutual] = [
        await urlOf(),
        await urlOf({ cert, key }),
        await urlOf({ ca, cert, key }),
      ];
      const cases = {
        plain: [plain, {}],
        secure: [secure, { tls: { ca } }],
        mutual: [mutual, { tls: authority.node(2, ['app://worker']) }],
        wrongToken: [secure, { tls: { ca }, token: 'wrong' }],
        wrongAuthority: [secure, { tls: { ca: new Authority('another').pem }, timeoutMs: 1_500 }],
        noCertificate: [mutual, { tls: { ca }, timeoutMs: 1_500 }],
      };
      project.write(
        'smoke.mjs',
        `import { connect } from '@gaios/client';
        const ends = {};
        for (const [name, [url, options]] of Object.entries(${JSON.stringify(cases)})) {
          try {
            const client = await connect(url, { token: '${TOKEN}', ...options });
            const watcher = client.machine(1).watch();
            await client.machine(1).append(new Map([['key', new Uint8Array(200_000)]]));
            ends[name] = (await watcher.next()).value.event.get('key').length;
            await client.close();
          } catch (error) {
            ends[name] = error.code;
          }
        }
        console.log(JSON.stringify(ends));`,
      );
      const refused = expect.stringMatching(refusal);
      expect(JSON.parse(await project.run(`${command} smoke.mjs`))).toEqual({
        plain: 200_000,
        secure: 200_000,
        mutual: 200_000,
        wrongToken: 'UNAUTHENTICATED',
        wrongAuthority: refused,
        noCertificate: refused,
      });
    },
    LONG_MS,
  );

needs('chromium')(
  'gaios/client is bundled for a browser, and works on pages of its own origin only',
  async () => {
    const project = new Project(join(scratch, 'page'));
    const gaios = join(project.folder, 'node_modules/gaios');
    mkdirSync(gaios, { recursive: true });
    for (const name of ['protobufjs', 'long'])
      symlinkSync(join(root, 'node_modules', name), join(project.folder, 'node_modules', name));
    project.write(
      'assemble.mjs',
      `import { assembleCode } from '${root}scripts/assemble.mjs';
      import { build } from '${root}scripts/workspace.mjs';
      process.exitCode = await build();
      assembleCode('${gaios}/dist');`,
    );
    await project.run(`cp ${root}package.json ${gaios} && node assemble.mjs`);
    const contents = `import { connect, isRejection } from 'gaios/client';
      globalThis.run = async (address) => {
        await using client = await connect(address, { token: '${TOKEN}', timeoutMs: 5000 });
        const journal = client.machine(1);
        const watcher = journal.watch();
        const length = await journal.append(new Map([['key', 5n]]));
        return [length, String((await watcher.next()).value.event.get('key')), isRejection(await journal.refuse())];
      };`;
    const stdin = { contents, resolveDir: project.folder };
    const { outputFiles } = await build({
      stdin,
      bundle: true,
      platform: 'browser',
      target: 'es2022',
      write: false,
    });

    const server = createServer((request, response) =>
      request.url === '/app.js'
        ? response.end(outputFiles[0].text)
        : response.setHeader('content-type', 'text/html').end('<script src="/app.js"></script>'),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    closesLater(() => void server.close());
    const node = await runAlone({ stateMachines, clients: { server, token: TOKEN } });
    const { port } = new URL(node.clientUrl!);
    const browser = await launchBrowser();
    closesLater(() => browser.close());
    const page = await browser.newPage();
    await page.goto(`http://localhost:${port}/`);
    expect(await page.evaluate("run('/gaios')")).toEqual([1, '5', true]);
    await expect(page.evaluate(`run('127.0.0.1:${port}/gaios')`)).rejects.toThrow('clients.origins');
  },
  LONG_MS,
);

needs('curl')('the curl lines of the manual answer as it says', async () => {
  const node = await serve();
  const project = new Project(join(scratch, 'curl'), { TOKEN, no_proxy: '*' });
  const block = codeBlocks('docs/typed/clients.md', 'sh').find((each) =>
    each.includes('/machines/1/append'),
  )!;
  const running = project.start(block.replaceAll('localhost:7300', new URL(node.clientUrl!).host));
  const answers = block.match(/^# .*\n/gm)!.map((line) => line.slice(2));
  expect((await running.prints(/^id: /m)).split('id: ')[0]).toBe(answers.join(''));
  await node.machine(Journal).append('again');
  expect(await running.prints(/^data: .*\n/m)).toContain('data: "again"\n');
});
