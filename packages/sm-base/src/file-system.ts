/**
 * The port through which checkpoints access files. It is small so that the effect of a crash on each
 * call can be specified and simulated. Paths are separated by `/`. A symbolic link at the end of a path is not
 * followed.
 */

export interface FileStat {
  readonly kind: 'file' | 'folder' | 'link' | 'other';
  /** The size of a file in bytes; meaningless for other kinds. */
  readonly size: number;
}

/** `read` and `update` (read and write) need an existing file. `create` fails if the file exists. */
export type OpenMode = 'read' | 'create' | 'update';

/**
 * All methods reject with STORAGE_FULL or STORAGE_IO, `facts: { path, operation, systemCode }`. Written data is durable
 * only after `sync` of the file. A created, renamed or removed name is durable only after `syncFolder` of each folder
 * that changed.
 */
export interface FileSystem {
  /** Creates the folder and its missing parents. Does nothing if the folder exists. */
  makeFolder(path: string): Promise<void>;
  /** Returns the names in a folder, sorted. Returns none if the folder does not exist. */
  list(path: string): Promise<readonly string[]>;
  /** Returns undefined if the path does not exist. Describes a link itself, not its target. */
  stat(path: string): Promise<FileStat | undefined>;
  open(path: string, mode: OpenMode): Promise<OpenFile>;
  /** Atomic: after a crash, exactly one of the names exists. Replaces an existing file, but not a folder. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file, a link (not its target), or a folder with its contents. Not atomic. Ignores a missing path. */
  remove(path: string): Promise<void>;
  syncFolder(path: string): Promise<void>;
  /**
   * Returns the free bytes on the folder's volume. If the method is absent or returns Infinity, the free space is
   * unknown.
   */
  freeBytes?(path: string): Promise<number>;
  /** Gives a file a second name, which must be new. Resolves with false if that is impossible, for whatever reason. */
  link?(from: string, to: string): Promise<boolean>;
  /** Whether both paths are names of the same file. False if either does not exist. */
  isSameFile?(one: string, other: string): Promise<boolean>;
}

export interface OpenFile {
  /** Reads into `buffer` and returns the number of bytes. It may be less than requested, and is 0 only at the end. */
  read(buffer: Uint8Array, position: number): Promise<number>;
  /** Writes all of `bytes`, also beyond the end of the file. `bytes` must not change until the promise resolves. */
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** Cuts the file off, or extends it with zeros. */
  truncate(size: number): Promise<void>;
  size(): Promise<number>;
  sync(): Promise<void>;
  /** Closes the file. It may be called more than once. */
  close(): Promise<void>;
}
