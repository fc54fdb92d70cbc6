packages:
  - packages/*
  - packages/typed/*
  - proto
  - examples/*
  - bench
  - verify
  - verify/runners
  - scripts/better-sqlite3
  - test/harness

# Packages that these depend on use them in their tests. As development dependencies they would
# form cycles, so they are linked into the root's node_modules, where every test finds them.
publicHoistPattern:
  - '@gaios/proto'
  - '@gaios/test-harness'
  - '@gaios/testkit'
disallowWorkspaceCycles: true

# No dependency runs its install script, and pnpm 12 fails on any script that is not listed. These ship their binaries,
# except for the SQLite of Node.js 20, which scripts/workspace.mjs compiles.
allowBuilds:
  better-sqlite3: false
  '@parcel/watcher': false
  '@swc/core': false
  classic-level: false
  esbuild: false
  lmdb: false
  msgpackr-extract: false
  protobufjs: false
  unrs-resolver: false

overrides:
  # The suite never imports it, and it would bring a compiler's tools with it.
  '@keyv/test-suite>sqlite3': '-'
  '@types/node': ^20.19.43
  better-sqlite3: link:scripts/better-sqlite3

# openapi-typescript needs the compiler's JavaScript API, which TypeScript 7 does not have. So `packages/typed/serving` has
# TypeScript 6 for its tests. rolldown-plugin-dts only joins declarations here, for which it loads no compiler.
peerDependencyRules:
  allowedVersions:
    openapi-typescript>typescript: '6'
    rolldown-plugin-dts>typescript: '7'

catalog:
  '@exodus/bytes': ^1.16.0
  '@scure/base': ^2.4.0
  age-encryption: ^0.3.1
  aws4fetch: ^1.0.20
  # npm chooses by `engines`. Version 13 needs no compiler, but Node.js 22.
  better-sqlite3: ^12.11.1 || ^13.2.0
  commander: 14.0.3
  # Handlers use it, so another version may change what a log means (packages/typed/recipes/src/machines/parts/cron.ts).
  croner: 11.2.0
  csv-parse: ^7.0.3
  # Another version may bundle the same code differently, which makes it another release.
  esbuild: 0.28.2
  eventemitter3: ^5.0.4
  long: ^5.3.2
  modern-tar: ^0.8.7
  protobufjs: ^8.8.1
  protobufjs-cli: ^2.7.1
  stream-json: ^3.9.1
  tsx: ^4.23.15
  ws: ^8.23.0
  yaml: ^2.9.1
permissions:
  arktype:
    skills: false
