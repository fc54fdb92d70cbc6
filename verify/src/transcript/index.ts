/** Transcripts: fixed schedules of real replicas, recorded with everything that happens (scenarios/README.md). */

export { runTranscript, type TranscriptRun } from './run.ts';
export { parseTranscript, printTranscript, type TranscriptItem } from './transcript.ts';
