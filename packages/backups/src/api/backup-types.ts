/** The types of backups that users see (docs/backups.md). */

import type { Writable } from 'node:stream';

/** Give either the keys or `credentials`. With keys, Gaios uses no others, and asks no metadata service. */
export interface S3Settings {
  /** Such as `https://s3.example.com`. Default: Amazon S3 in `region`. */
  readonly endpoint?: string | undefined;
  /** The region of the bucket. With `endpoint`, the default is `us-east-1`. */
  readonly region?: string | undefined;
  /**
   * `'aws-sdk'`: gets temporary credentials as the AWS SDK does, such as those of a role on EKS, ECS or EC2, and renews
   * them. Needs the package `@aws-sdk/credential-provider-node`.
   */
  readonly credentials?: 'aws-sdk' | undefined;
  readonly accessKeyId?: string | undefined;
  readonly secretAccessKey?: string | undefined;
  readonly sessionToken?: string | undefined;
}

/** `S3Settings` with keys. */
export interface S3Options extends S3Settings {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

export interface BackupOptions {
  /** A new or empty folder, `s3://bucket/name.tar`, or a stream that takes the backup as tar and is then ended. */
  readonly to: string | Writable;
  readonly s3?: S3Settings | undefined;
  /**
   * Encrypts the backup to one or more public keys of age, such as `age1ql3z…` (docs/backups.md, "Encryption"). Default:
   * the keys in the node's option `backups`, if it has any.
   */
  readonly encryptTo?: string | readonly string[] | undefined;
  /**
   * If some groups cannot be backed up, back up the others. Of a group without a quorum, take what its replicas have.
   * Default false: reject.
   */
  readonly partial?: boolean | undefined;
  /** The time limit for making each checkpoint, in ms. Default: five minutes without progress. */
  readonly checkpointTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface BackupSchedule extends Pick<BackupOptions, 's3' | 'partial' | 'checkpointTimeoutMs'> {
  /** A folder or `s3://bucket/prefix`, below which each backup gets a name of its own. Nodes may share it. */
  readonly to: string;
  /**
   * The time between two backups, in ms. Default: a day. Intervals count from 1970 in UTC, so a daily backup is due at
   * midnight UTC.
   */
  readonly everyMs?: number | undefined;
  /**
   * Encrypts all backups and the log archive to one or more public keys of age, such as `age1ql3z…`. The private key of
   * any of them can restore (docs/backups.md, "Encryption"). Default: plain text.
   */
  readonly encryptTo?: string | readonly string[] | undefined;
  /** How many whole backups stay. Default 7. */
  readonly keep?: number | undefined;
  /**
   * Also copies the log to the destination at this interval, in ms, so that any time since the oldest backup can be
   * restored. Default: off.
   */
  readonly logEveryMs?: number | undefined;
  /**
   * With `discover`: if all nodes are empty, and the destination has backups of this cluster, the nodes restore the newest
   * state in it. Later writes are lost (docs/backups.md, "When all nodes are lost"). Default false: they refuse to start.
   */
  readonly restore?: boolean | undefined;
}

export interface BackupResult {
  /** The folder or the S3 address. Absent for a stream. */
  readonly to?: string;
  readonly checkpoints: readonly {
    readonly groupIdx: number;
    readonly id: string;
    readonly instanceId: number;
    readonly bytes: number;
    /** Where it came from, for people. */
    readonly from: string;
  }[];
  /** The groups that the backup lacks, or has only an older checkpoint (`id`) of. Empty without `partial`. */
  readonly lacks: readonly {
    readonly groupIdx: number;
    readonly id?: string | undefined;
    readonly problem?: string | undefined;
  }[];
}

/** What a node knows of its scheduled backups. It looks at the destination at least every five minutes. */
export interface BackupStatus {
  readonly to: string;
  readonly everyMs: number;
  /** The public keys to which this node encrypts. Absent without `encryptTo`. */
  readonly encryptTo?: readonly string[];
  /** The destination is encrypted, but this node lacks `encryptTo`. So it writes nothing there. */
  readonly lacksEncryption?: boolean;
  /** The nodes have restored this cluster by themselves, with the writes up to this time, in ms since 1970. */
  readonly restoredUpToMs?: number;
  /** The newest complete backup at the destination, whichever node made it. Absent if this node has seen none. */
  readonly last?: {
    /** The folder or the S3 address. */
    readonly to: string;
    readonly nodeId: number;
    /** When it was begun, in ms since 1970. */
    readonly atMs: number;
    readonly ageMs: number;
  };
  /** Why this node's last attempt failed. Absent again once the current interval has a complete backup. */
  readonly failure?: string;
  /** The log archive. Absent without `logEveryMs`. */
  readonly log?: {
    readonly everyMs: number;
    /** The newest time whose data can be restored. Absent if this node knows of none. */
    readonly restorable?: {
      /** In ms since 1970. */
      readonly atMs: number;
      readonly ageMs: number;
      /**
       * The time to give to a restore. It is earlier than `atMs` if the cluster was idle in between, since an idle cluster
       * writes nothing. Absent while the archive has a gap.
       */
      readonly archivedMs?: number;
    };
    /** No backup leads to the end of the archive, for example because log is lost. Later times can be restored once a new backup is complete. */
    readonly hasGap?: boolean;
    /** Why this node's last attempt to read or write the archive failed. */
    readonly failure?: string;
  };
}

/** Part of `NodeEvents`. */
export interface BackupEvents {
  /** This node has made a scheduled backup, and it is whole. */
  backupMade: [event: { to: string; bytes: number; durationMs: number }];
  /** A scheduled backup has failed or is partial, or old ones could not be deleted. */
  backupFailed: [event: { to: string; reason: string; error?: unknown }];
}
