/** The project of `gaios init --template sqlite`, with the assembled package and this workspace's tools. Needs a build. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { launchBrowser } from '../support/browser.ts';
import { needs } from '../support/needs.ts';
import { codeBlocks, freePorts, Project, root } from './project.ts';

const LONG_MS = 300_000;
const GUIDE = 'packages/typed/commands/templates/sqlite/README.md.template';
let scratch, project, moved;
const read = (file) => readFileSync(join(project.folder, file), 'utf8');

beforeAll(async () => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-template-')));
  // One folder up, so that nothing is written into the workspace.
  symlinkSync(join(root, 'node_modules'), join(scratch, 'node_modules'));
  const modules = join(scratch, 'shop/node_modules');
  const PATH = `${modules}/.bin:${root}node_modules/.bin:${process.env['PATH']}`;
  project = new Project(join(scratch, 'shop'), { PATH });
  await project.run(`node ${root}packages/cli/dist/main.js init . --template sqlite --gaios unused
    node -e "import('${root}scripts/assemble.mjs').then(({ assemble }) => assemble('${modules}/gaios/dist'))"`);
  cpSync(join(root, 'package.json'), join(modules, 'gaios/package.json'));
  mkdirSync(join(modules, '.bin'));
  symlinkSync('../gaios/dist/bin.js', join(modules, '.bin/gaios'));
  symlinkSync(join(root, 'packages/typed/testkit/node_modules/zod'), join(modules, 'zod'));
  moved = await freePorts();
  for (const file of ['src/page.html', 'src/page.ts', 'src/client.ts', 'src/server.ts'])
    project.write(file, moved(read(file)));
}, LONG_MS);
afterEach(async () => {
  await Project.killAll();
  // Each test has a cluster of its own, and `gaios import` refuses to continue what it began on another.
  rmSync(join(project.folder, 'products.csv.addProducts.progress'), { force: true });
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

test(
  'its types and tests pass, it builds, and its migrations are current',
  async () => {
    expect(await project.run('npm test')).toMatch(/pass 5\b/);
    expect(await project.run('gaios build src/machines.ts')).toContain('Shop');
    expect(await project.run('npm run generate')).toContain('No schema changes');
    const [own, tested] = [read('package.json'), read('node_modules/gaios/package.json')].map((text) =>
      JSON.parse(text),
    );
    for (const name of ['drizzle-orm', 'hono', '@hono/node-server'])
      expect(own.dependencies[name]).toBe(`^${tested.tools[name]}`);
    expect(own.devDependencies['drizzle-kit']).toBe(`^${tested.tools['drizzle-kit']}`);
  },
  LONG_MS,
);

needs('chromium')(
  'its page shows what the client, an import and its buttons do',
  async () => {
    const flags = `--development --node-id 1 --nodes 1=127.0.0.1:7101 --data-dir data \
    --clients-address 127.0.0.1:7301 --clients-token-file token --clients-origins http://127.0.0.1:7600`;
    const token = 'ab12'.repeat(16);
    project.write('token', token);
    await project.start(moved(`npm start -- ${flags} 2>&1`)).prints(/master|leader|started/);
    await project.start('npm run page').prints(/The page is at/);
    const browser = await launchBrowser();
    try {
      const page = await browser.newPage();
      page.setDefaultTimeout(90_000);
      const row = (hasText) => page.getByRole('listitem').filter({ hasText });
      await page.goto(`${moved('http://127.0.0.1:7600/')}#${token}`);
      await project.run(`GAIOS_TOKEN=${token} npm run client`);
      await row('2 × Green tea: paid').waitFor();
      await project.run(
        `GAIOS_TOKEN=${token} ${moved(/^npx (gaios import .*)/m.exec(read('README.md'))[1])}`,
      );
      await row('Mug, blue at 9.00: 25 left').getByRole('button').click();
      await row('1 × Mug, blue: paid').getByRole('button').click();
      await row('1 × Mug, blue: shipped').waitFor();
      await row('24 left').waitFor();
    } finally {
      await browser.close();
    }
  },
  LONG_MS,
);

needs('curl')(
  'the routes answer as its README says, refuse bad requests, and finish a request when the node stops',
  async () => {
    const dev = project.start(moved('exec gaios dev src/server.ts --port 7100'));
    await dev.prints(/ws:\/\/\S+\n/);
    const script = moved(
      codeBlocks(GUIDE, 'sh')
        .filter((block) => block.includes('curl -s'))
        .join(''),
    ).replace('npx gaios', 'gaios');
    const shown = [...script.matchAll(/^# (.*)/gm)].map(([, line]) =>
      line.replaceAll(/[[\]{}.]/g, '\\$&').replace('…', '[^}]*'),
    );
    expect(await project.run(script)).toMatch(new RegExp(`${shown.join('')}$`));

    const base = moved('http://127.0.0.1:7401');
    const send = async (method, path, body?, headers = {}) => {
      const response = await fetch(base + path, { method, body, headers, duplex: 'half' });
      return [response.status, response.status === 204 ? undefined : await response.json()];
    };
    const bob = (password, email = 'bob@example.com') => JSON.stringify({ email, password });
    const streamed = (text) => new Blob([text]).stream();
    expect(await send('POST', '/accounts', streamed(bob('battery staple')))).toEqual([201, { id: 2 }]);
    const [, { token }] = await send('POST', '/session', bob('battery staple', ' Bob@example.com'));
    const headers = { authorization: `Bearer ${token}` };
    expect(await send('GET', '/orders', undefined, headers)).toEqual([200, { orders: [], next: null }]);
    // The log and the backups have the hash, so it must not work as a token.
    const tokenHash = createHash('sha256').update(token).digest('hex');
    expect(await send('GET', `/orders?tokenHash=${tokenHash}`)).toEqual([401, { code: 'NOT_SIGNED_IN' }]);
    const mug = (quantity) => JSON.stringify({ sku: 'mug', quantity });
    const keyed = { ...headers, 'idempotency-key': 'cart-7' };
    expect(await send('POST', '/orders', mug(1), keyed)).toEqual([201, { id: 3 }]);
    for (const [status, answer, ...asked] of [
      [409, { code: 'EMAIL_TAKEN' }, 'POST', '/accounts', bob('another one')],
      [400, { fields: { password: expect.any(String) } }, 'POST', '/accounts', bob('short')],
      [401, { code: 'WRONG_CREDENTIALS' }, 'POST', '/session', bob('not his own')],
      [401, { code: 'WRONG_CREDENTIALS' }, 'POST', '/session', bob('battery staple', 'cy@example.com')],
      [400, { code: 'INVALID_JSON' }, 'POST', '/orders', '{', headers],
      [400, { code: 'INVALID_JSON' }, 'POST', '/session', Buffer.from(bob('äöüäöüäöü'), 'latin1')],
      [409, { code: 'EMAIL_TAKEN' }, 'POST', '/accounts', `\ufeff${bob('saved with a BOM')}`],
      [400, { fields: { before: expect.any(String) } }, 'GET', '/orders?before=', undefined, headers],
      [400, {}, 'POST', '/orders', '['.repeat(200) + ']'.repeat(200), headers],
      [413, { code: 'BODY_TOO_LARGE' }, 'POST', '/orders', ' '.repeat(66_000), headers],
      [413, { code: 'BODY_TOO_LARGE' }, 'POST', '/orders', streamed(' '.repeat(200_000)), headers],
      [409, { code: 'IDEMPOTENCY_KEY_REUSED' }, 'POST', '/orders', mug(2), keyed],
      [400, {}, 'POST', '/orders', mug(2), { ...headers, 'idempotency-key': 'k'.repeat(300) }],
      [400, { fields: { limit: expect.any(String) } }, 'GET', '/orders?limit=101', undefined, headers],
    ])
      expect(await send(...asked)).toMatchObject([status, answer]);
    const broken = request(`${base}/accounts`, { method: 'POST', headers: { expect: '100-continue' } });
    await once(broken, 'continue');
    await once(broken.destroy(), 'error');
    expect(await send('DELETE', '/session', undefined, headers)).toEqual([204, undefined]);
    expect(await send('GET', '/orders', undefined, headers)).toEqual([401, { code: 'NOT_SIGNED_IN' }]);
    await dev.kill();
    expect(dev.stdout + dev.stderr).not.toContain('Error: aborted');

    const node = project.start(
      moved(`echo $$; exec gaios serve src/server.ts --development --node-id 1 --nodes 1=127.0.0.1:7101 \
        --data-dir stopping --tuning-close-drain-ms 60000`),
    );
    const pid = Number.parseInt(await node.prints(/node runs/));
    const isListening = () => send('GET', '/products').then(Boolean, () => false);
    while (!(await isListening()));
    const slow = request(`${base}/accounts`, { method: 'POST', headers: { expect: '100-continue' } });
    await once(slow, 'continue');
    process.kill(pid, 'SIGTERM');
    while (await isListening());
    const [response] = await once(slow.end(bob('battery staple')), 'response');
    expect(response.resume().statusCode).toBe(201);
    expect(await node.exitCode).toBe(0);
  },
  LONG_MS,
);

test(
  'deleted rows come back as the manual says, while the shop serves',
  async () => {
    const page = 'docs/typed/data.md';
    const blockWith = (language, words) => codeBlocks(page, language).find((block) => block.includes(words));
    const [dump, exporting, importing, correcting] = [
      'log dump',
      'export Shop',
      'import Shop correct',
      'call Shop correct',
    ].map((words) => blockWith('sh', `gaios ${words}`));
    expect(read('src/corrections.ts').replaceAll(/^ {2}/gm, '')).toContain(blockWith('ts', 'correct = '));
    for (const name of ['secret', 'staff', 'operator']) project.write(name, name.repeat(8));
    const node = project.start(
      moved(`OPERATOR_TOKEN_FILE=operator exec gaios serve src/server.ts --node-id 1 --nodes 1=127.0.0.1:7101 \
        --data-dir rows --secret-file secret --admin-address 127.0.0.1:7201 --backups-to backups --backups-log-every-ms 1s \
        --clients-address 127.0.0.1:7301 --clients-token-file staff`),
    );
    await node.prints(/node runs/);
    const run = (script) =>
      project.run(`${moved('export GAIOS_ADMIN=127.0.0.1:7201 GAIOS_CLIENTS=127.0.0.1:7301')} GAIOS_SECRET_FILE=secret
        BACKUPS=backups OPERATOR=operator
        ${script}`);
    const archived = async (atMs) => {
      const status = async () => (await fetch(moved('http://127.0.0.1:7201/status'))).json();
      for (
        let { backups } = await status();
        !(backups.last && backups.log.restorable?.atMs > atMs);
        await sleep(100)
      )
        ({ backups } = await status());
    };
    await archived(0);
    const products = (...stocks) =>
      JSON.stringify(stocks.map(([sku, stock]) => ({ sku, name: `O'${sku}`, priceCents: 100, stock })));
    await run(
      `gaios call Shop addProducts --token-file staff ${JSON.stringify(products(['mug', 25], ['pot', 2], ['tea', 40]))}`,
    );
    const deleting = `gaios call Shop correct '[{ "sql": "DELETE FROM products WHERE stock < 30" }]' --token-file`;
    await expect(run(`${deleting} staff 2>&1`)).rejects.toThrow('NOT_AN_OPERATOR');
    await run(`${deleting} operator`);
    await run(
      `gaios call Shop addProducts --token-file staff ${JSON.stringify(products(['pot', 7], ['tea', 41]))}`,
    );
    await archived(Date.now());

    const dumped = await run(dump.replace(/--since.*/, '--since 20m'));
    const [, time] = / (\S+Z) .*DELETE FROM products.*\(called by "operator"\)/.exec(dumped);
    await run(exporting.replace(/2026\S+/, new Date(Date.parse(time) - 1).toISOString()));
    expect(await run(importing)).toMatch(/mug +25\npot +7\ntea +41\n$/);
    expect(await run(correcting)).toMatch(/\[\s*1\s*\]/);
    rmSync(join(project.folder, 'operator'));
    await expect(run(`echo ${'operator'.repeat(8)} > copy; ${deleting} copy`)).rejects.toThrow(
      'UNAUTHENTICATED',
    );
  },
  LONG_MS,
);

test('Node.js imports the generated migrations without tsx, too', async () => {
  const script = "import('./src/drizzle/migrations.js').then((each) => console.log(each.default.migrations))";
  expect(await project.run(`node --import gaios/register -e "${script}"`)).toContain('CREATE TABLE');
});

const SPREAD = `import { Shop } from './src/machines.ts';
export class Spread extends Shop {
  static readonly groups = 2;
  #stock = this.db.prepare((sku: string) => this.db.query.products.findFirst({ where: (it, { eq }) => eq(it.sku, sku) }));
  stock = this.view(() => this.#stock.get('tea')?.stock, { reader: true });
}`;

const RESTARTS = `import { Node } from 'gaios';
const nodes = [{ nodeId: 1, address: '127.0.0.1:7101' }];
for (const _ of [1, 2]) {
  const node = await Node.run({ nodeId: 1, nodes, dataDir: 'spread', machines: new URL('spread.ts', import.meta.url) });
  for (const groupIdx of [0, 1]) {
    const [shop, patient] = [node.machine(1, { groupIdx }), { timeoutMs: 120_000 }];
    const stock = ((await shop.stock(patient)) ?? 0) + groupIdx + 1;
    await shop.addProducts([{ sku: 'tea', name: 'Tea', priceCents: 1, stock }], patient);
    console.log(String(await shop.stock(patient)));
  }
  await node.close();
}`;

test(
  'prepared queries use the database of their group, in a reader and after a restart',
  async () => {
    project.write('spread.ts', SPREAD);
    project.write('restarts.js', moved(RESTARTS));
    expect(await project.run('node restarts.js')).toBe('1\n2\n2\n4\n');
  },
  LONG_MS,
);

const TAXED = `import { Shop } from './src/machines.ts';
import { tax } from './tax.js';
export class Taxed extends Shop {
  called = this.command((): number => {
    return tax();
  });
  uncalled = this.command((): number => {
    return 0;
  });
}
`;

const TEST = `import assert from 'node:assert/strict';
import { TestMachines } from 'gaios/testkit/machines';
const { Taxed } = await import('./taxed.ts');
test('the shop', async () => {
  const machines = new TestMachines([Taxed]);
  const shop = machines.machine(Taxed);
  assert.equal(await shop.called(), 7);
  assert.equal(tax.mock.calls.length, 1);
  await shop.addProducts([{ sku: 'a', name: 'A', priceCents: 5, stock: 1 }]);
  await shop.place({ sku: 'a', quantity: 1 });
  assert.throws(() => machines.effects(Taxed, 'charge')[0].answer(null), /NOT NULL/);
  assert.deepEqual(await shop.latestOrders(), [{ id: 1, name: 'A', quantity: 1, status: 'placed' }]);
  machines.close();
});`;

test.each([
  {
    name: 'jest',
    config: `export default { extensionsToTreatAsEsm: ['.ts'], moduleNameMapper: { '^(\\\\./\\\\w+)\\\\.js$': '$1' },
      transform: { '\\\\.ts$': '@swc/jest', '\\\\.sql$': 'gaios/testkit/sql' } };`,
    head: `import { jest, test } from '@jest/globals';
      const tax = jest.fn(() => 7);
      jest.unstable_mockModule('./tax.js', () => ({ tax }));`,
    command: 'NODE_OPTIONS=--experimental-vm-modules jest --cacheDirectory .cache --coverage',
  },
  {
    name: 'vitest',
    config: `import { sqlFiles } from 'gaios/testkit/sql'; export default { plugins: [sqlFiles()] };`,
    head: `import { test, vi } from 'vitest';
      import { tax } from './tax.js';
      vi.mock('./tax.js', () => ({ tax: vi.fn(() => 7) }));`,
    command: 'vitest run --coverage --coverage.reporter lcov',
  },
  {
    name: 'node',
    // Once a module is mocked, Node.js 20 resolves packages as `require` does. So Gaios comes first.
    head: `import { mock, test } from 'node:test';
      import 'gaios';
      const tax = mock.fn(() => 7);
      mock.module('./tax.js', { namedExports: { tax } });`,
    command: `tsx --import gaios/register --enable-source-maps --experimental-test-module-mocks --experimental-test-coverage \
      --test-reporter lcov --test-reporter-destination coverage/lcov.info --test-reporter tap --test-reporter-destination stdout --test`,
  },
])(
  'coverage, mocks and the generated migrations work in $name',
  async ({ name, config, head, command }) => {
    project.write('taxed.ts', TAXED);
    project.write('tax.js', 'export const tax = () => 19;');
    project.write(`${name}.test.js`, `${head}\n${TEST}`);
    if (config !== undefined) project.write(`${name}.config.js`, config);
    const timeout = name === 'node' ? '' : `--testTimeout ${LONG_MS}`;
    await project.run(`rm -rf coverage && mkdir coverage && ${command} ${timeout} ${name}.test.js`);
    const lines = /SF:taxed\.ts\n(.*?)end_of_record/s.exec(read('coverage/lcov.info'))[1].split('\n');
    expect(lines).toEqual(expect.arrayContaining(['DA:5,1', 'DA:8,0']));
  },
  LONG_MS,
);

test(
  "the server that its Dockerfile builds has the release of the sources, and serves the sources' data",
  async () => {
    const dockerfile = read('Dockerfile');
    await project.run(/^RUN (\S*gaios build .*)$/m.exec(dockerfile)[1]);
    const url = moved('http://127.0.0.1:7401');
    const body = JSON.stringify({ email: 'ann@example.com', password: 'correct horse' });
    const hashes = [];
    for (const [command, path] of [
      ['serve src/server.ts', '/accounts'],
      [JSON.parse(/^CMD (.*)$/m.exec(dockerfile)[1]).join(' '), '/session'],
    ]) {
      const node = project.start(
        moved(
          `exec gaios ${command} --node-id 1 --nodes 1=127.0.0.1:7101 --admin-address 127.0.0.1:7201 --data-dir built`,
        ),
      );
      await node.prints(/node runs/);
      while (!(await fetch(`${url}/products`).catch(() => {}))?.ok) await sleep(50);
      expect((await fetch(url + path, { method: 'POST', body })).status).toBe(201);
      const status = await (await fetch(moved('http://127.0.0.1:7201/status'))).json();
      hashes.push(status.releases.own.hash);
      await node.kill();
    }
    expect(hashes).toEqual([expect.stringMatching(/^[0-9a-f]{12}/), hashes[0]]);
    expect(read('dist/server.mjs')).not.toMatch(/from "(gaios\/drizzle|drizzle-orm|hono|zod)/);
  },
  LONG_MS,
);
