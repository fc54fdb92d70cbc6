/** The project of `gaios init --template engine`, installed from an archive, with the commands of its README. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { env, fromArchive, LONG_MS, scratch } from './installation.ts';
import { freePorts, Project } from './project.ts';

let project, moved;
const read = (file) => readFileSync(join(project.folder, file), 'utf8');

beforeAll(async () => {
  await (await fromArchive()).run('npx --no -- gaios init ../chat --template engine --install');
  project = new Project(join(scratch, 'chat'), env);
  moved = await freePorts();
  for (const file of ['README.md', 'gaios.yaml', 'src/client.ts', 'src/server.ts'])
    project.write(file, moved(read(file)));
}, LONG_MS);

/** Asks the routes of a node, once they listen. */
const ask = async (nodeId, path, method = 'GET') => {
  for (;;) {
    const response = await fetch(moved(`http://127.0.0.1:740${nodeId}${path}`), { method }).catch(() => {});
    if (response !== undefined) return [response.status, await response.json()];
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
};

/** The client greets once in each of its rooms, and prints all their messages. */
const expectGreeting = async (number, inLobby = number) =>
  expect(await project.run('npm run client')).toMatch(
    new RegExp(
      `lobby: ann.*\n[^]*${inLobby}\\. ann: Hello, lobby\nin the kitchen[^]*${number}\\. ann: Hello, kitchen\n$`,
    ),
  );

test(
  'its types and tests pass',
  async () => {
    expect(await project.run('npm test')).toMatch(/pass [1-9]\d+\n.*fail 0\n/);
  },
  LONG_MS,
);

test(
  '`npm run dev` serves the client and the routes, and both callbacks report',
  async () => {
    const dev = project.start(moved('npm run dev -- --port 7100'));
    await dev.prints(/ws:\/\/\S+\n/);
    await expectGreeting(1);
    // The routes find the group that the client's handle has chosen.
    expect(await ask(2, '/rooms/lobby?user=bob&text=Hi', 'POST')).toEqual([201, { number: 2 }]);
    expect(await ask(3, '/rooms/lobby')).toMatchObject([
      200,
      { users: ['ann', 'bob'], messages: [{ user: 'ann' }, { user: 'bob', text: 'Hi' }] },
    ]);
    expect(await ask(1, '/rooms/lobby?user=bob', 'POST')).toMatchObject([400, { outcome: 'not-executed' }]);
    expect(await ask(1, '/banner?text=Welcome', 'PUT')).toEqual([200, { before: '' }]);
    await project.run(/^npx gaios slots spread.*/m.exec(read('README.md'))[0]);
    await expectGreeting(2, 3);
    expect(await ask(2, '/rooms/kitchen')).toMatchObject([200, { banner: 'Welcome', users: ['ann'] }]);
    await dev.prints(/"new master","groupIdx":3,"master":[123],"version":\d/);
    await dev.prints(/"new members","groupIdx":3,"members":\[1,2,3\],"version":\d/);
  },
  LONG_MS,
);

test(
  'the three nodes of the README go on after a kill, and the killed node catches up',
  async () => {
    const [script] = /^node_modules\/.bin\/gaios serve[^`]*/m.exec(read('README.md'));
    const start = (nodeId) => project.start(moved(script.replaceAll('$N', nodeId)));
    await project.run('node_modules/.bin/tsx src/token.ts');
    const nodes = [1, 2, 3].map(start);
    await Promise.all(nodes.map((node) => node.prints(/node runs/)));
    await expectGreeting(1);
    await nodes[0].kill();
    await expectGreeting(2);
    await start(1).prints(/node runs/);
    expect(await ask(1, '/rooms/lobby')).toMatchObject([200, { messages: [{ number: 1 }, { number: 2 }] }]);
  },
  LONG_MS,
);

test(
  'the server that its Dockerfile builds has all groups, and serves the data of `npm start`',
  async () => {
    await project.run('node_modules/.bin/tsx src/token.ts');
    const dockerfile = read('Dockerfile');
    await project.run(/^RUN (\S*gaios build .*)$/m.exec(dockerfile)[1]);
    const built = `${/GAIOS_GROUP_COUNT=\d+/.exec(dockerfile)[0]} node_modules/.bin/gaios \
      ${JSON.parse(/^CMD (.*)$/m.exec(dockerfile)[1]).join(' ')} \
      --node-id 1 --nodes 1=127.0.0.1:7101 --clients-address 127.0.0.1:7301 --clients-token-file .gaios-token --data-dir .gaios-start`;
    for (const [at, command] of [moved(built), 'npm start', moved(built)].entries()) {
      const node = project.start(command);
      expect(await node.prints(/node runs.*\n/)).toContain('"groups":4');
      await expectGreeting(at + 1);
      await node.kill();
    }
  },
  LONG_MS,
);
