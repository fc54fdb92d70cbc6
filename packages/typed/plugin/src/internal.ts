/** `@gaios/plugin/internal`: what `gaios` and its tools need to run typed machines. It may change in any release. */
export { plugin } from './plugin.ts';
export { nodeLoader } from './release-loader.ts';
