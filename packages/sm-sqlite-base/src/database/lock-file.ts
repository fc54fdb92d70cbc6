/**
 * Keeps a second node away from a database that readers share, where SQLite's exclusive lock cannot.
 *
 * A process that knows no lock file needs SQLite's exclusive lock. It cannot get that, since
 * a connection in WAL mode holds a shared lock for as long as it is open.
 */

export { lockFile, type LockFile } from '@gaios/storage-sqlite/internal';
