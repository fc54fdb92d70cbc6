/** `npm run bank`: installs, builds, and runs the example of a bank under `gaios dev`, with the arguments after `--`. */
import { build, install, runNode } from './workspace.mjs';

process.exitCode =
  (await install()) ||
  (await build()) ||
  (await runNode(['scripts/bank-processes.mjs', ...process.argv.slice(2)]));
