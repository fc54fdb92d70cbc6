/** `@gaios/cli-base/internal`: what `@gaios/cli` needs to run the command, and the interface of its plug-in. */
export { loadCommands } from './commands.ts';
export { CliError, exitCodes } from './failure.ts';
export { processIo, type CliIo } from './io.ts';
export { enableTypeScript } from './module/typescript.ts';
export { plugged, type CommandPlugin } from './plugin.ts';
export { run } from './program.ts';
