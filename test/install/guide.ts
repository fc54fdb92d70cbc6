/** Follows docs/typed/getting-started.md in the installed project of `gaios init`, with the commands and edits of the page. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { codeBlocks, freePorts, Project, type Running } from './project.ts';

const GUIDE = 'docs/typed/getting-started.md';
const SOURCES = ['src/machines.ts', 'test/machines.test.ts'];

const linesOf = (diff: string, sign: string): string =>
  diff
    .split('\n')
    .filter((line) => line.startsWith(sign))
    .map((line) => line.slice(1))
    .join('\n');

export const followGuide = async (project: Project): Promise<void> => {
  const movePorts = await freePorts();
  const read = (file: string): string => readFileSync(join(project.folder, file), 'utf8');
  project.write('package.json', read('package.json').replace('gaios dev', 'gaios dev --port 7100'));
  for (const file of ['package.json', 'src/client.ts', 'src/page.ts', 'src/page.html'])
    project.write(file, movePorts(read(file)));
  for (const line of codeBlocks(GUIDE, 'ts')[0].split('\n')) expect(read(SOURCES[0])).toContain(line);

  const blocks = codeBlocks(GUIDE, 'sh').map(movePorts);
  expect(blocks).toHaveLength(11);
  const [, dev, client, page, test, secret, script, firstCall, check, beforeRestart, lastCall] = blocks;
  const variables = firstCall.match(/^export .*/gm)!.join('\n');
  /** Runs a block, and expects the balances that its comment shows. */
  const call = async (block: string): Promise<string> => {
    const printed = await project.run(block);
    expect(printed).toContain(/# (\{.*\})/.exec(block)![1]);
    return printed;
  };

  const developing = project.start(dev);
  await developing.prints(/ws:\/\/\S+\n/);
  await call(client);
  const [url] = /http:\S+/.exec(await project.start(page).prints(/http:\S+\n/))!;
  const [, wallet] = /const wallet = '(.+)'/.exec(await (await fetch(url)).text())!;
  const live = await fetch(`${wallet}/balance/live?argument="ann"`, {
    headers: { origin: new URL(url).origin },
  });
  const results = live.body!.pipeThrough(new TextDecoderStream()).getReader();
  const shows = async (cents: number): Promise<void> => {
    for (let text = ''; !text.includes(`{"result":${cents}}`);) {
      const { done, value } = await results.read();
      expect(done).toBe(false);
      text += value;
    }
  };
  await shows(70);
  await fetch(`${wallet}/deposit`, { method: 'POST', body: '{"to": "ann", "cents": 100}' });
  await shows(170);
  await results.cancel();
  await developing.kill();
  expect(await project.run(test)).toMatch(/pass 3\n.*fail 0\n/);

  await project.run(secret);
  project.write('node.sh', script);
  const start = (id: number): Running => project.start(`sh node.sh ${id}`);
  const nodes = [1, 2, 3].map(start);
  await Promise.all(nodes.map((node) => node.prints(/node runs/)));
  await call(firstCall);

  for (const diff of codeBlocks(GUIDE, 'diff')) {
    const file = SOURCES.find((each) => read(each).includes(linesOf(diff, '-')))!;
    project.write(file, read(file).replace(linesOf(diff, '-'), linesOf(diff, '+')));
  }
  expect(await project.run(`${variables}\n${check}`)).toContain('No new failure');
  for (const [index, node] of nodes.entries()) {
    await project.run(`${variables}\n${beforeRestart}`);
    await node.kill();
    await start(index + 1).prints(/node runs/);
  }
  const inForce = /^ +2 .* target, in force/m;
  while (!inForce.test(await project.run(`${variables}\nnpx gaios status || true`)));
  expect(await call(`${variables}\n${lastCall}`)).toMatch(inForce);
  await Project.killAll();
};
