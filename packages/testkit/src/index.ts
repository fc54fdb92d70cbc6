/**
 * `@gaios/testkit`: deterministic ports, a cluster in one thread, and conformance suites for implementations of ports.
 */
export {
  checkDeterminism,
  contextAt,
  type DeterminismFacts,
  type DeterminismOptions,
} from './conformance/determinism.ts';
export {
  Lab,
  labAddress,
  labMembers,
  labTuning,
  lifeOf,
  storageIdOf,
  type Executed,
  type LabNode,
  type LabOptions,
  type Letter,
} from './lab/lab.ts';
export { runChaos, type ChaosOptions, type ChaosReport, type ChaosStep } from './lab/chaos.ts';
export {
  checkNothingFollows,
  LabViolation,
  LabWatch,
  textOf,
  type LabDisk,
  type Watched,
} from './lab/checker.ts';
export type { LabObserver } from './lab/observer.ts';
export { fileSystemConformance, type FileSystemFixture } from './conformance/file-system.ts';
export { MemoryFiles, MemoryVolume, type FileFault, type MemoryVolumeOptions } from './ports/memory-files.ts';
export { MemoryDisk, type CommitFault, type DamagedPart, type UnderWay } from './ports/memory-disk.ts';
export { MemoryLogStorage, type MemoryStorageOptions } from './ports/memory-storage.ts';
export {
  MemoryNetwork,
  MemoryTransport,
  type LinkBehaviour,
  type PayloadSeen,
} from './ports/memory-transport.ts';
export {
  parseTranscript,
  printTranscript,
  runTranscript,
  type TranscriptItem,
  type TranscriptRun,
} from './transcript/index.ts';
export { SeededRandom } from './ports/seeded-random.ts';
export { stateMachineConformance, type StateMachineFixture } from './conformance/state-machine.ts';
export { storageConformance, type StorageFixture, type TestFramework } from './conformance/storage.ts';
export { transportConformance, type TransportFixture } from './conformance/transport.ts';
export { ClockView, VirtualClock, type VirtualClockOptions } from './ports/virtual-clock.ts';
