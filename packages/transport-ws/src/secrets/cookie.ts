/**
 * The secret of nodes that have neither `secret` nor `tls`: a random text in a file that only their user can read. The
 * first node that needs it makes it. So the programs of one user are peers without any setup, and other users of the
 * computer are not. Erlang's cookie is the model.
 */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { GaiosError } from '@gaios/sm-base';
import { secretBytesMin } from '../options.ts';

export interface Cookie {
  readonly path: string;
  readonly secret: Buffer;
}

const name = '.gaios-cookie';

/**
 * The possible paths of the cookie, in the order in which they are tried. The temporary folder is for services and
 * containers, which often have no home folder, or a read-only one.
 */
const places: readonly (() => string)[] = [
  () => join(homedir(), name),
  () => join(tmpdir(), `${name}-${process.geteuid?.() ?? 'user'}`),
];

/** Reads or creates the cookie at the first of the paths that works. @throws GaiosError TRANSPORT_INSECURE */
export function openCookie(paths = places): Cookie {
  const problems: string[] = [];
  for (const pathOf of paths) {
    try {
      const path = pathOf();
      if (!isAbsolute(path)) throw new Error(`${path} is not an absolute path`);
      if (!fs.existsSync(path)) create(path);
      return { path, secret: read(path) };
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  const detail = `without \`secret\` or \`tls\`, nodes recognize each other by a file in the home folder or the temporary folder, but neither can be used (${problems.join('; ')}). Give all nodes the same \`secret\``;
  throw new GaiosError('TRANSPORT_INSECURE', detail);
}

/**
 * Creates the cookie by writing a draft and linking it into place. If several processes start at once, one wins, and
 * none sees a half-written file.
 */
function create(path: string): void {
  const draft = `${path}.${randomBytes(8).toString('hex')}`;
  try {
    fs.writeFileSync(draft, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600, flag: 'wx', flush: true });
    fs.linkSync(draft, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/**
 * Reads the cookie, and throws unless it belongs to this user and is private. In the temporary folder, another user may
 * have put a file, a link or a pipe in its place.
 */
function read(path: string): Buffer {
  const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;
  const file = fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  try {
    const { uid, mode } = fs.fstatSync(file);
    // Skip these checks on Windows, which has no Unix owners and modes. The home and temporary folders are private
    // there.
    const user = process.geteuid?.();
    if (user !== undefined && uid !== user) throw new Error(`${path} belongs to another user`);
    if (user !== undefined && (mode & 0o077) !== 0) throw new Error(`${path} is open to other users`);
    const secret = fs.readFileSync(file);
    if (secret.length < secretBytesMin) throw new Error(`${path} has fewer than ${secretBytesMin} bytes`);
    return secret;
  } finally {
    fs.closeSync(file);
  }
}
