/** For the other packages of Gaios. It may change in any release. */

export { checkAddonVersion } from './base/addon-version.ts';
export { lockFile, type LockFile } from './folder/lock-file.ts';
export { mendMarker } from './mend-marker.ts';
export { sqliteVersion } from './base/sqlite-version.ts';
