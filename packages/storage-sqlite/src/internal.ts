/** What the other packages of Gaios need of this one. Any release may change it. */

export { checkAddonVersion } from './base/addon-version.ts';
export { checkDataDir, toStorageError } from './base/errors.ts';
export { CLUSTER_NAME_FILE, exists, replaceFile, syncPath as syncPathNow } from './folder/files.ts';
export { lockFile, type LockFile } from './folder/lock-file.ts';
export { closeToOthers, FOLDER_MODE } from './folder/privacy.ts';
export { mendMarker } from './mend-marker.ts';
export { SqliteNodeFolder } from './node-folder.ts';
export { sqliteVersion } from './base/sqlite-version.ts';
export { Spool } from './spool.ts';
