/** `npm run jobs`: installs, builds, and runs the example of a job queue, with the arguments after `--`. */
import { build, install, run } from './workspace.mjs';

process.exitCode =
  (await install()) ||
  (await build()) ||
  (await run(process.execPath, ['examples/jobs/dist/main.js', ...process.argv.slice(2)]));
