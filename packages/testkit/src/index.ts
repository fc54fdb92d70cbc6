/**
 * `@gaios/testkit`: deterministic ports, a cluster in one thread, and conformance suites for implementations of ports.
 */
export {
  checkDeterminism,
  contextAt,
  type DeterminismFacts,
  type DeterminismOptions,
} from './determinism.ts';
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
} from './lab.ts';
export { runChaos, type ChaosOptions, type ChaosReport, type ChaosStep } from './lab-chaos.ts';
export {
  checkNothingFollows,
  LabViolation,
  LabWatch,
  textOf,
  type LabDisk,
  type Watched,
} from './lab-watch.ts';
export type { LabObserver } from './lab-observer.ts';
export { fileSystemConformance, type FileSystemFixture } from './file-system-conformance.ts';
export { MemoryFiles, MemoryVolume, type FileFault, type MemoryVolumeOptions } from './memory-files.ts';
export { MemoryDisk, type CommitFault, type DamagedPart, type UnderWay } from './memory-disk.ts';
export { MemoryLogStorage, type MemoryStorageOptions } from './memory-storage.ts';
export { MemoryNetwork, MemoryTransport, type LinkBehaviour, type PayloadSeen } from './memory-transport.ts';
export {
  parseTranscript,
  printTranscript,
  runTranscript,
  type TranscriptItem,
  type TranscriptRun,
} from './scenario/index.ts';
export { SeededRandom } from './seeded-random.ts';
export { stateMachineConformance, type StateMachineFixture } from './state-machine-conformance.ts';
export { storageConformance, type StorageFixture, type TestFramework } from './storage-conformance.ts';
export { transportConformance, type TransportFixture } from './transport-conformance.ts';
export { ClockView, VirtualClock, type VirtualClockOptions } from './virtual-clock.ts';
