/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Checkpoints and backups
  /**
   * The target of a backup, export or import already exists, or is not a usable name. Gaios overwrites nothing. It
   * also writes no plain text into the destination of encrypted backups.
   *
   * What to do: Name a new or empty folder, or a new object in S3. For an encrypted destination, give the public key.
   */
  CHECKPOINT_TARGET: 'the target already exists',
  /**
   * A backup or a piece of the log archive is encrypted, and the command has no private key that fits.
   * `facts.encryptedTo` has the public keys.
   *
   * What to do: Give the file with one of their private keys to `--decrypt-with` (docs/backups.md, "Encryption").
   */
  CHECKPOINT_ENCRYPTED: 'the backup is encrypted, and no key fits',
  /**
   * All nodes are empty, but the destination of the backups has data of the cluster. An empty cluster would hide that
   * loss, so none is bootstrapped.
   *
   * What to do: Check `dataDir`, and that its volume is mounted. If a data folder is left, start its node. Otherwise restore
   * by hand, or set `backups.restore` if the nodes have `discover`. To begin
   * without the data, name another destination (docs/backups.md, "When all nodes are lost").
   */
  BACKUPS_EXIST: 'all nodes are empty, but the cluster has backups',
  /**
   * The backup has no checkpoint of some groups, or the log archive does not lead to the time that you asked for.
   *
   * What to do: Make the backup again, and name nodes that together run all groups. To go on without these groups, add
   * `--partial` (docs/backups.md, "Partial backups"). For the log archive, choose a time up to `facts.restorableMs`.
   */
  CHECKPOINT_INCOMPLETE: 'checkpoints of some groups are missing',
  /**
   * The S3 server could not be reached, or refused a request. `facts.s3Code` is the server's code, if it sent one.
   *
   * What to do: Check the endpoint, the region, the bucket and the credentials (docs/backups.md, "In S3").
   */
  S3_FAILED: 'a request to the S3 storage failed',
} as const;
