import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { checkMounted } from './mounted.ts';

const at = (name: string): string => join(directory, name);

const check = (to: string, fstab = '', dataDir = at('data')): void => {
  writeFileSync(at('fstab'), fstab);
  checkMounted(to, { dataDir, fstab: at('fstab') });
};

test('a missing folder is refused until it is created', () => {
  mkdirSync(at('volume'));
  expect(() => check(at('volume/backups'))).toThrow(/backups is missing.*create the folder/);
  mkdirSync(at('volume/backups'));
  expect(() => check(at('volume/backups'))).not.toThrow();
});

test('an empty mount point of the file fstab is refused, and so is a folder below it', () => {
  mkdirSync(at('my volume/backups'), { recursive: true });
  const point = at('my volume').replace(' ', '\\040');
  for (const to of ['my volume', 'my volume/backups'])
    expect(() => check(at(to), `nas:/backups\t${point}/  nfs nofail 0 0\n`)).toThrow('has a volume for');
  const others = `#nas:/b ${point} nfs\n/dev/a / ext4\n/srv ${point} none bind\n/dev/b ${at('my')} ext4\n/swap none swap`;
  expect(() => check(at('my volume'), others)).not.toThrow();
});

// Linux mounts a volume at /dev/shm. Nothing is written there.
if (process.platform === 'linux')
  test('a mounted volume need not have the folder yet', () => {
    const to = '/dev/shm/gaios-no-such-folder/shop';
    expect(() => check(to, 'tmpfs /dev/shm tmpfs defaults', '/var/lib/gaios')).not.toThrow();
    expect(() => check(to, '', '/dev/shm/data')).toThrow('is missing');
  });

// Root may write anywhere.
if (process.getuid?.())
  test('an empty mount point that the node cannot write is refused', () => {
    mkdirSync(at('volume'));
    chmodSync(at('volume'), 0o555);
    expect(() => check(at('volume'))).toThrow('cannot write');
  });
