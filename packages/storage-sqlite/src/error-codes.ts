/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Storage
  /**
   * The native addon better-sqlite3 is missing, or was compiled for another version of Node.js.
   *
   * What to do: Install version 13 on Node.js 22.14 and later. On Node.js 20, install version 12 and let it compile. If you
   * bundle your service, keep the addon out of the bundle (docs/reference/installing.md, "If the installation fails").
   */
  STORAGE_NOT_COMPILED: 'SQLite is not compiled for this version of Node.js',
  /**
   * A node cannot run on Windows, because Windows offers no way to sync a folder to disk.
   *
   * What to do: Run the node in WSL 2, or in a Linux container.
   */
  STORAGE_UNSUPPORTED: 'Gaios does not run on Windows, which cannot sync a folder: use WSL 2',
  /**
   * Another process, or another node or state machine in this process, is using the folder.
   *
   * What to do: Stop that process, or give each node a folder of its own. Do not delete the lock file: the lock ends
   * with its process.
   */
  STORAGE_LOCKED: 'the data folder is in use by another process',
  /**
   * The data folder belongs to a node with another id, or to a cluster with another `clusterName`.
   *
   * What to do: Correct `nodeId`, `clusterName` or `dataDir`. A folder cannot be passed on to another node. To rename a
   * cluster, set `formerClusterName`.
   */
  STORAGE_WRONG_NODE: 'the data folder belongs to another node',
  /**
   * An unreleased version of Gaios wrote the data folder, which no release can convert.
   *
   * What to do: Read the data with the version that wrote it, and load it into a new cluster.
   */
  STORAGE_OLDER_FORMAT: 'the data folder was written by a version of Gaios from before the first release',
  /**
   * The data folder is a copy, or was moved to another file system. An outdated copy could lose acknowledged writes.
   *
   * What to do: If this is the latest copy and no other will be used, run `gaios disk adopt` on it (docs/recovery.md,
   * "Moving a data folder").
   */
  STORAGE_MOVED: 'the data folder was moved or copied',

  // Adopting a data folder
  /**
   * There is nothing to adopt. The folder was not moved or copied, and it holds no old disk that can come back.
   *
   * What to do: Check the path with `gaios disk show`. If the path is right, start the node on the folder as it is.
   */
  DISK_NOT_MOVED: 'the data folder was not moved or copied: there is nothing to adopt',
  /**
   * The node had not closed the folder when it was copied, so the copy may lack votes.
   *
   * What to do: Stop the node, and copy the folder again. Use `--force` only if the node had already ended when you
   * made the copy.
   */
  DISK_NOT_CLOSED:
    'the data folder was not closed properly, and may lack votes; if its node had ended before it was copied, use --force',
} as const;
