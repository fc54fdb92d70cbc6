/** `npm run web`: installs, builds, and runs the example of a web application, with the arguments after `--`. */
import { build, install, run } from './workspace.mjs';

process.exitCode =
  (await install()) ||
  (await build()) ||
  (await run(process.execPath, ['examples/web/dist/main.js', ...process.argv.slice(2)]));
