/** The `gaios` command as a function, for tests and other programs. */
import { plugIn } from './typed-link.ts';

plugIn();

export { CliError, exitCodes, run, type CliIo } from '@gaios/cli-base/internal';
