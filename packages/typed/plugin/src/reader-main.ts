/** The program of a reader: a process that runs views and operators' SQL beside its node (docs/typed/sqlite.md). */

import { systemClock } from '@gaios/engine/internal';
import { answerSqlJob, answerViewJob, serveJobs, type SqlJob, type ViewJob } from '@gaios/serving/internal';
import { querySnapshot, snapshotViews } from '@gaios/sm-sqlite/internal';
import { nodeLoader } from './release-loader.ts';

const view = snapshotViews(nodeLoader());

await serveJobs((given, limitMemory) => {
  const job = given as ViewJob | SqlJob;
  return 'sql' in job ? answerSqlJob(job, querySnapshot, limitMemory) : answerViewJob(job, view, systemClock);
});
