/** Writes and checks the archives of `heirs.mjs`, whose release holds classes of 0.2.0. */

// The strict functions compare prototypes, which differ under Jest.
import { deepEqual, equal } from 'node:assert';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SECRET } from './ledgers-service.ts';
import { alone, gaios, Service, thisCheckout, until } from './processes.ts';

const NOTES = [12, 13];

const start = (checkout: string, project: string, more: object): Promise<Service> => {
  const options = { ...alone(join(project, 'node')), secret: SECRET, timeoutMs: 60_000, checkpoints: false };
  return Service.start(checkout, { ...options, ...more }, 'classes.mjs');
};

const notesOf = (service: Service): Promise<string[][]> =>
  Promise.all(NOTES.map((smId) => service.call('ask', smId, 'all')));

/** The old classes run, then their typed copies, and then a release of those. The log keeps everything. */
export const writeHeirs = async (checkout: string, project: string) => {
  const source = readFileSync(new URL('heirs.mjs', import.meta.url), 'utf8');
  const [old, typed] = ['old', 'typed'].map((name) => join(`${project}-source`, `${name}.mjs`));
  for (const folder of [project, `${project}-source`]) mkdirSync(folder);
  symlinkSync(join(checkout, 'packages/cli/node_modules'), join(`${project}-source`, 'node_modules'));
  writeFileSync(old, source.replace('IS_TYPED = true', 'IS_TYPED = false'));
  writeFileSync(typed, source);
  const machines = join(project, 'heirs.release');
  await gaios(checkout, 'build', typed, '--out', machines);

  let notes: string[][] = [];
  for (const [at, code] of [{ classes: old }, { classes: typed }, { machines }].entries()) {
    const service = await start(checkout, project, code);
    await notesOf(service);
    await until(`version ${at + 1} is in force`, async () => {
      const statuses: { smId: number; version?: number }[] = (await service.call('status')).groups[0]
        .machines;
      return statuses.every(({ smId, version = 1 }) => !NOTES.includes(smId) || version === at + 1);
    });
    for (const smId of NOTES) equal(await service.call('ask', smId, 'add', `note ${at + 1}`), at + 1);
    notes = await notesOf(service);
    await service.close();
  }
  return { kind: 'heirs', notes };
};

/** Only the stored release has the old classes, which replay the first note. */
export const expectHeirs = async (project: string, { notes }: { notes: string[][] }): Promise<void> => {
  // Without its database, the machine on SQLite executes the old entries, too.
  rmSync(join(project, 'node', 'machines'), { recursive: true });
  const service = await start(thisCheckout, project, { machines: join(project, 'heirs.release') });
  deepEqual(await notesOf(service), notes);
  for (const [at, smId] of NOTES.entries())
    equal(await service.call('ask', smId, 'add', 'new'), notes[at].length + 1);
  deepEqual(service.faults, []);
};
