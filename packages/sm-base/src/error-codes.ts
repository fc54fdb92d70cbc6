/** The error codes that several layers share, such as those of the ports. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Options and arguments
  /**
   * An option is missing, unknown or out of range.
   *
   * What to do: Correct the options that the message names. `facts.violations` lists all the problems at once.
   */
  INVALID_OPTIONS: 'one or more options are invalid',
  /**
   * This process cannot execute commands as the other nodes do, or cannot sync files. Bun and Deno cannot run a node, and
   * neither can Node.js with `--permission`, or a version of it that is too old.
   *
   * What to do: Run the node with Node.js, in the version or without the flag that the message names. A client runs on Bun
   * and Deno, too.
   */
  UNSUPPORTED_RUNTIME: 'this runtime cannot run a node',
  /**
   * An argument has the wrong type or value, or does not pass the schema of the command or view.
   *
   * What to do: Correct the argument that the message names. Repeating the same call will not help.
   */
  INVALID_ARGUMENT: 'an argument is invalid',
  /**
   * A value is larger than the limit: 1 MiB for the argument of a typed machine, and `tuning.valueBytesMax` for `propose`.
   *
   * What to do: Split the value, or store it elsewhere and pass a reference to it.
   */
  VALUE_TOO_LARGE: 'the value is too large',

  // Calls
  /**
   * The call did not finish within its `timeoutMs`. A command may still be executed later.
   *
   * What to do: Look at `outcome`. If it is `unknown`, repeat the call only with the same `idempotencyKey` or
   * `requestId`. If many calls time out, run `gaios status`.
   */
  TIMEOUT: 'the operation timed out',
  /**
   * The `signal` of the call was aborted. That ends the wait, but does not undo a command that was already sent.
   *
   * What to do: Look at `outcome` if you need to know whether the command ran.
   */
  ABORTED: 'the operation was aborted',
  /**
   * The node or the client is closing, or is already closed.
   *
   * What to do: Call another node, or connect a new client. For a call that was under way, look at `outcome` first.
   */
  CLOSED: 'the node is closed',
  /**
   * The slot is moving, or has moved since its place was found. No copy of this request has run here, or ever will.
   *
   * What to do: Call `locateSlot` again. A handle does that by itself.
   */
  SLOT_MOVED: 'the group does not own the slot in this epoch',
  /**
   * Too many calls are waiting on this node or client, or the client has too many watchers. If the call has waited behind
   * others until its time was nearly up, `facts.expectedWaitMs` says how long it would have taken at least.
   *
   * What to do: Try again after a pause, and keep fewer calls or watchers open at once. With `waitForRoom`, `propose`
   * waits instead of failing.
   */
  OVERLOADED: 'too many calls are waiting on this node',
  /**
   * Two state machines in one group have the same `smId`.
   *
   * What to do: Give the new class an id of its own. Keep the id of a class that already has data.
   */
  DUPLICATE_STATE_MACHINE: 'the group already has a state machine with this id',
  /**
   * A state machine cannot execute the next log entry on this node. Gaios never skips an entry, so the group
   * waits. Nothing is lost. A typed machine also refuses calls with this code while its replicas differ, and no state has a majority.
   *
   * What to do: Call another node. `gaios status` shows the nodes that are affected, and their logs have the cause (docs/recovery.md, "A
   * group is stalled").
   */
  GROUP_STALLED: 'the group is stalled',
  /**
   * The operation was executed, but its result could not be stored or is no longer remembered.
   *
   * What to do: Do not send the operation again. Read the state to learn what it did. If the result was not plain data,
   * change your class: return `{ error: 'sold out' }`, for example, and not an `Error`.
   */
  RESULT_LOST: 'the operation was executed, but its result is not available',
  /**
   * This node cannot tell whether the operation was executed, because it loaded a checkpoint instead of executing that
   * part of the log.
   *
   * What to do: Repeat the call with the same `requestId` or `idempotencyKey`. If the call had neither, read the state
   * before you repeat it.
   */
  OUTCOME_UNKNOWN: 'it is not known whether the operation was executed',
  /**
   * A state machine did something that would let its replicas differ, such as reading a clock of its own or keeping data
   * outside its state.
   *
   * What to do: Correct the code or the SQL that the message names
   * (docs/typed/determinism.md, "Mistakes that a transaction cannot undo").
   */
  NOT_DETERMINISTIC: 'the state machine is not deterministic',

  // Membership
  /**
   * Gaios cannot read the address.
   *
   * What to do: Write it as `host:port`, and put an IPv6 address in brackets. A client also accepts a URL.
   */
  INVALID_ADDRESS: 'an address must have the form host:port, ipv4:port or [ipv6]:port',

  // Handles, typed machines and recipes
  /**
   * The handle spreads its keys over a different number of groups than the machine does.
   *
   * What to do: Use the number in `facts.registered` everywhere. Keys never move, so that number cannot change.
   */
  GROUP_COUNT_DIFFERS: 'the keys of the machine are spread over a different number of groups',
  /**
   * No node that runs the group could be reached in time, or the connection was lost.
   *
   * What to do: Check the addresses, and that the nodes are up and have a port for clients. Look at `outcome` before
   * you repeat a command.
   */
  UNAVAILABLE: 'no node could be reached',
  /**
   * A log entry or a checkpoint needs a newer version of the class, or of Gaios, than this node has.
   *
   * What to do: Deploy the newer code to this node. You cannot go back from a version that is in force.
   */
  MACHINE_VERSION_NEWER: 'the data was written by a newer version of the machine',
  /**
   * The call needs code that some nodes do not run yet. Nothing was executed.
   *
   * What to do: Finish the deployment, and call again. If the upgrade waits for an operator, approve it with `gaios machine upgrade`.
   */
  NOT_DEPLOYED: 'not all nodes have this code yet',
  /**
   * Code kept a part of the state after its handler had returned, for example in a field or a closure, and used it
   * later. Or it wrote to the state or the database while no handler was running, for example after an `await`.
   *
   * What to do: Read the part that `facts.path` names from `this.state` in each handler. If you need it for longer,
   * copy it with `structuredClone`. For work that waits, use an effect or a timer.
   */
  TRANSACTION_ENDED: 'a part of the state was used outside of the handler that read it',

  // Clients
  /**
   * The caller may not make this call. `clients.authorize` refused it, the page's origin is not allowed, the machine
   * offers its events only through feeds, the request came from another computer in plain text, or the call
   * would bypass a member that a subclass of the map overrides.
   *
   * What to do: Use a token that has the right, add the origin to `clients.origins`, watch a feed, use TLS, or override
   * the call, too. The message says which applies.
   */
  FORBIDDEN: 'this client may not make the call',

  // Failures inside a state machine
  /**
   * A state machine threw an error that Gaios cannot turn into a failed call. The group stalls on this node, and tries the
   * entry again.
   *
   * What to do: Read `cause`. Remove the cause, or deploy corrected code (docs/recovery.md, "A group is stalled").
   */
  MACHINE_APPLY_FAILED: 'the state machine failed to execute an operation',
  /**
   * A view, a feed or a query threw. Only this call failed.
   *
   * What to do: Read `cause` or the log of the node, and correct the code. A `StateMachine` needs no new `static version`
   * for that.
   */
  MACHINE_QUERY_FAILED: 'the state machine failed to answer a query',
  /**
   * A state machine on SQLite, or a `FolderStateMachine`, cannot load a checkpoint, because the files are wrong, damaged or
   * of another instance. Its state is unchanged.
   *
   * What to do: Make a new checkpoint with `gaios checkpoint create`. If `facts.reason` is `files`, check that all
   * nodes run the same kind of class under this `smId`.
   */
  MACHINE_CHECKPOINT_REFUSED: 'the checkpoint cannot be loaded',

  // Storage
  /**
   * A newer version of Gaios wrote the data folder, checkpoint or backup.
   *
   * What to do: Use that version or a later one (docs/upgrading.md).
   */
  STORAGE_NEWER_FORMAT: 'the data folder was written by a newer version of Gaios',
  /**
   * The folder has no database. Either it is not a data folder, or its database was deleted. Or empty nodes with
   * `discover` find that the folder of the backups may not be mounted.
   *
   * What to do: Check the path, and that the volume is mounted. If the database is gone, see docs/recovery.md, "A disk
   * is damaged".
   */
  STORAGE_MISSING: 'the database is missing from the data folder',
  /**
   * Stored data does not match its checksum, or a part of it is missing.
   *
   * What to do: Keep the folder, and follow docs/recovery.md, "A disk is damaged".
   */
  STORAGE_DAMAGED: 'stored data is damaged',
  /**
   * The disk is full, or has too little room for a checkpoint. Nothing that was acknowledged is lost.
   *
   * What to do: Enlarge the disk, or free space outside the data folder. Restart the node if it has stopped
   * (docs/recovery.md, "A disk is full or fails").
   */
  STORAGE_FULL: 'the disk is full',
  /**
   * The operating system could not open, read or write a file.
   *
   * What to do: Check the permissions of the path in the message, the limit on open files, and the health of the disk.
   * Restart the node if it has stopped.
   */
  STORAGE_IO: 'an operation on the disk failed',
  /**
   * A store, or the database of a state machine, was used after it had been closed.
   *
   * What to do: Close the node before you close its state machines or its store. Make new state machines for each `Node.run`.
   */
  STORAGE_CLOSED: 'the store is closed',

  // Checkpoints and backups
  /**
   * A file of the checkpoint or backup is missing, cut off, or does not match its hash.
   *
   * What to do: Copy the backup again, or use another one. A running node replaces a damaged checkpoint of its own by
   * itself.
   */
  CHECKPOINT_DAMAGED: 'the checkpoint is damaged',
  /**
   * The checkpoint is beyond a fixed limit, such as 20,000 files, or the heap has no room to make it. `facts` has the
   * numbers.
   *
   * What to do: Keep the state in fewer files, or spread it over more groups. If the message names the heap, raise
   * `--max-old-space-size` or delete data.
   */
  CHECKPOINT_TOO_LARGE: 'the checkpoint is too large',
} as const;
