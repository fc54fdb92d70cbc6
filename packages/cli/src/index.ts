/** The `gaios` command as a function, for tests and other programs. */
import './typed-link.ts';

export { CliError, exitCodes, run, type CliIo } from '@gaios/cli-base/internal';
