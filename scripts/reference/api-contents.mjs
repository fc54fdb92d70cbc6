/**
 * What the pages of the API show, in which order. A section lists `names` that the entry `from` exports, and `nodeMembers`.
 * A name can be a pattern, or an object that chooses `members`. The texts come from the doc comments.
 * A page's `file` is its path in docs/. It must be one folder deep, because the links from comments begin with `../`.
 */

const words = (text) => text.trim().split(/\s+/);

const NOTE = 'Long types are left out of the signatures. Your editor shows them.';

export const API_PAGES = [
  {
    file: 'reference/engine',
    title: 'The engine',
    introduction: `[The \`StateMachine\` class](../state-machines.md) is the guide to these classes, and [Requests](../requests.md) to the calls of
\`Node\` that follow them. \`onMasterChange\` and \`onMembershipChange\` are [options](options.md). ${NOTE}`,
    sections: [
      {
        heading: 'State machines',
        from: 'gaios/engine',
        names: [
          ...words(
            'StateMachine ExecuteContext QueryContext StateContext CheckpointFiles OPEN_GROUP CLOSE_GROUP CHECK_VALUE',
          ),
          { name: 'KeyedStateMachine', members: words('initial apply answer alarmAt') },
          ...words(
            'ApplyContext AnswerContext KeyedHandle KeyedHandleOptions AlarmFunction AlarmContext AlarmOptions Tagged KeyedTypes KeyedSmId ResultOf KEYED KeyedValue KeyedQuery ChangesQuery KeysQuery KeysPage checkUnchanged decodeArgument',
          ),
          { name: 'SnapshotStateMachine', members: words('beginSnapshot loadSnapshot') },
          {
            name: 'FolderStateMachine',
            members: words(
              'constructor openStore closeStore applyBatch readPosition copyStore isImmutable store',
            ),
          },
          ...words(
            'Slices SMCtx SmId StateMachineHandle StateMachineHandleOptions HandleProposeOptions slotOfKey ScanOptions SlotResult SlotPage SlotPlace SlotLocation MoveOptions SpreadOptions LeftSlot SlotMove SlotReport SlotConflict',
          ),
          { name: 'SMFac', members: words('constructor add get users all') },
        ],
      },
      {
        heading: 'Proposing and reading',
        nodeMembers: words(
          'keyed listKeys stateMachine propose batchPropose outcome read flush addStateMachine',
        ),
      },
      {
        heading: 'The master',
        nodeMembers: words(
          'isMaster whileMaster onAlarm getMaster getMasterWithVersion transferMaster dropMaster setMasterLease holdsLease',
        ),
        from: 'gaios',
        names: ['MasterTaskContext'],
      },
      {
        heading: 'The log',
        nodeMembers:
          words(`readLog getInstanceValue getNowInstanceId getMinChosenInstanceId setHoldLogCount pauseLogCleaner
          continueLogCleaner pauseCheckpointReplayer continueCheckpointReplayer`),
      },
      {
        heading: 'Settings',
        nodeMembers: words(
          'getMyNodeId setTimeoutMs setMaxPending setProposeWaitTimeThresholdMs setBatchCount setBatchDelayMs',
        ),
      },
      {
        heading: 'For a transport of your own',
        from: 'gaios/engine',
        names: ['Introduction', 'Meeting', 'Verdict'],
      },
    ],
  },
  {
    file: 'typed/machines-reference',
    title: 'Writing a typed machine',
    introduction: `[Machines](machines.md) is the guide to these classes. ${NOTE}`,
    sections: [
      {
        heading: 'The class',
        from: 'gaios',
        names: [
          {
            name: 'StrictMachine',
            members: words('state command view emit feed timer effect message internal setLimits'),
          },
          ...words('reject unchecked StrictLimits'),
        ],
      },
      {
        heading: 'What a handler gets as `at`',
        from: 'gaios',
        names: words('StrictContext ViewContext CallerContext Caller'),
      },
      {
        heading: 'Timers, effects and messages',
        from: 'gaios',
        names: words('StrictTimer MachineEffect EffectOutcome MachineMessage MessageOutcome'),
      },
      {
        heading: 'On SQLite',
        from: 'gaios/sqlite',
        names: [
          { name: 'StrictSqliteMachine', members: words('constructor migrations database') },
          ...words('StrictDatabase RunResult SqlValue Migration'),
          { name: 'SqliteMachineOptions', members: words('directory safeIntegers databaseBytesMax') },
        ],
      },
      {
        heading: 'Drizzle',
        from: 'gaios/drizzle',
        names: words('drizzle migrationsOf DrizzleDatabase Prepare PreparedQuery'),
      },
    ],
  },
  {
    file: 'reference/calling',
    title: 'Handles and clients',
    introduction: `You get a handle from a [node](node.md) or from a [client](#client). \`Handle\`, watching, rejections and React are for typed
machines. A \`StateMachine\` has a [\`StateMachineHandle\`](engine.md#statemachinehandle), with the same options and errors.
${NOTE}`,
    sections: [
      {
        heading: 'Handles',
        from: 'gaios',
        names: words(
          'Handle HandleOptions KeylessMachine AllGroupsHandle GroupResult MachineCallOptions ViewOptions LiveOptions WatchOptions WatchedEvent groupOfKey',
        ),
      },
      {
        heading: 'Rejections and errors',
        from: 'gaios',
        names: [
          'isRejection',
          { name: 'Rejection', members: words('code details') },
          ...words('throwing ThrowingHandle isRejectionError'),
          { name: 'RejectionError', members: words('code details') },
          'RejectionErrorOf',
          { name: 'CallError', members: words('outcome retryable') },
          { name: 'GaiosError', members: words('code facts outcome') },
          'Outcome',
        ],
      },
      {
        heading: 'The client',
        from: 'gaios/client',
        names: words('connect Addresses ConnectOptions ClientTls Client'),
      },
      { heading: 'React', from: 'gaios/react', names: words('useLive LiveState') },
    ],
  },
  {
    file: 'reference/node',
    title: 'Running a node',
    introduction: `This page is for both layers. A node's [options](options.md) and [events](events.md) have pages of their own, and so do
[proposals, reads and masters](engine.md). ${NOTE}`,
    sections: [
      { heading: 'The class', from: 'gaios', names: [{ name: 'Node', members: [] }] },
      {
        heading: 'Starting and stopping',
        nodeMembers: words(
          'run close onClose nodeId adminAddress clientUrl status readiness readBarrier waitFor',
        ),
        from: 'gaios',
        names: [
          'NodeAddress',
          { name: 'SelfManagedOptions', members: [] },
          ...words('CallOptions AutopilotStatus DiskStatus HoldStatus Progress readOptions printable'),
        ],
      },
      {
        heading: 'Typed machines and their effects',
        nodeMembers: words('machine allGroups perform machineAdmin timing'),
        from: 'gaios',
        names: words(
          'Performer EffectContext PerformOptions giveUp performer MachineAdmin DeadLetter GivenUpHandler SkipChoices SkipResult',
        ),
      },
      {
        heading: 'The port for clients',
        from: 'gaios',
        names: words('ClientsOptions Authenticate ClientCredentials ClientIdentity ClientCall'),
      },
      {
        heading: 'Backups and checkpoints',
        nodeMembers: words('backup purge checkpoint listCheckpoints verifyCheckpoint keepState reloadState'),
        from: 'gaios',
        names: words(
          'BackupOptions BackupSchedule BackupStatus S3Settings S3Options PurgeOptions PurgeSchedule PurgeResult',
        ),
      },
      {
        heading: 'Members and groups',
        nodeMembers:
          words(`showMembership planMembership addMember addLearner promote demote removeMember leave changeMember
          changeAddress changeMembership takeBack changeAllGroups createGroup destroyGroup showGroups locateSlot scanSlots showSlots moveSlot spreadSlots`),
        from: 'gaios',
        names: words('ChangeOptions NewGroup'),
      },
    ],
  },
  {
    file: 'typed/recipes-reference',
    title: 'Recipes',
    introduction: `[Locks, elections, queues and maps](recipes.md) is the guide to these classes. A node also needs their machines, which
\`gaios/recipes\` exports. The guide also says [how late writes and wrong clocks affect \`expiresAt\`](recipes.md#dates-and-clocks).
${NOTE}`,
    sections: [
      {
        heading: 'Locks and elections',
        from: 'gaios/recipes/client',
        names: ['Locks', /Lock|Acquire|Holder/, /Election/],
      },
      {
        heading: 'Queues and jobs',
        from: 'gaios/recipes/client',
        names: [/Queue|Job|^(Add|Take|Repeat|Work)/],
      },
      { heading: 'Maps', from: 'gaios/recipes/client', names: [/Map|^(Increment|Range|Set)/] },
      { heading: 'For all recipes', from: 'gaios/recipes/client', names: [/./] },
      {
        heading: 'For data of version 1',
        from: 'gaios/migrate',
        names: words('LockMachineV1 QueueMachineV1 MapMachineV1').map((name) => ({ name, members: [] })),
      },
    ],
  },
  {
    file: 'reference/testing',
    title: 'The testkit',
    introduction: `There is a guide to these tools [for a \`StateMachine\`](../testing-state-machines.md), and one [for typed machines](../typed/testing.md).
\`simulate\` and \`TestCluster\` are for both layers. ${NOTE}`,
    sections: [
      {
        heading: 'Typed machines without a cluster',
        from: 'gaios/testkit/machines',
        names: words('TestMachines TestMachinesOptions PendingEffect'),
      },
      {
        heading: 'A `KeyedStateMachine` without a cluster',
        from: 'gaios/testkit',
        names: words('TestKeys TestKeysOptions'),
      },
      {
        heading: 'Importing SQL files',
        from: 'gaios/testkit/sql',
        names: words('sqlFiles createTransformer'),
      },
      {
        heading: 'With random faults',
        from: 'gaios/testkit/sim',
        names: [
          'simulate',
          {
            name: 'SimulateOptions',
            members:
              words(`seed stateMachine workload machines from clients performers invariant check globalInvariant globalCheck
              mayFail reset nodes groups simulatedMs operationsPerSecond faults mix majority atLeast shrink print`),
          },
          ...words(
            'Workload KeyedProposal SimulationProgress AllGroups ClientContext GlobalState runScenario',
          ),
        ],
      },
      {
        heading: 'With faults that you choose',
        from: 'gaios/testkit/cluster',
        names: [
          {
            name: 'TestCluster',
            members:
              words(`start node connect clock complete advance until crash boot restart stop loseDisk partition heal leaderOf
              deploy scale rollOut waitForRelease waitForLeaders waitForConvergence close`),
          },
          {
            name: 'TestClusterOptions',
            members: words(
              'stateMachines threads machines seed voters learners discover groupCount diskMs clients node',
            ),
          },
          { name: 'RollOutOptions', members: ['keepDisks'] },
        ],
      },
    ],
  },
];

/**
 * Each export of these entries must be on a page, in `gaios/engine`, or listed here. Listed are types that
 * TypeScript infers, results that an editor explains, and what only tools need.
 */
export const LEFT_OUT = {
  gaios: words(`
    CommandContext MachineLimits MachineTimer
    AnyMachine Callable CleanUp EffectsOf FeedOptions GiveUp MachineClass MachineFeed MachineInternal MasterTask
    NodeHandleOptions PerformerExport Schema
    BackupResult DeadLettersResult ForkStatus MachineStatus MessageInDoubt Readiness ReadinessOptions Reason
    ReleasesStatus ReleaseTarget ReleaseWait StallStatus
    Timing Violation HandlerFailures PendingUpgrade StoppedChannel StuckChannel StrictClass FrameHandlers FrameSocket
    AdminRequest ClientListener ClientsTls OptionSources PROOF_SCHEME proveRequest SettingRow settingRows`),
  'gaios/client': words('CleanUp ClientPorts FeedOptions FrameHandlers FrameSocket StrictClass Timing'),
  'gaios/sqlite': words('MachineDatabase ReadDatabase Row SettingName settingRows SqliteStateMachine'),
};
