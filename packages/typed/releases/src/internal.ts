/** `@gaios/releases/internal`: wiring for the other packages of Gaios. It may change in any release. */
export { API_LEVEL, type ReleaseModules } from './api.ts';
export { buildRelease, isSource, type BuildOptions } from './build.ts';
export { earlierVersionsOf } from './classes.ts';
export { changedBuiltIns } from './globals/built-ins.ts';
export { releaseLoader } from './loader.ts';
export { buildOwnRelease, ownRelease, warningsOf, type LabelledRelease } from './own-release.ts';
export { describeRelease, packRelease, type ReleaseDescription } from './pack.ts';
export { bundleServer, SERVER_BANNER, type ServerBundle } from './server-bundle.ts';
export { readSqlFile } from './sql-files.ts';
