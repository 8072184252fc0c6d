/** The notification `job.failed`: a CI job has failed, and no run will say so. */
import { everyProblem } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Run } from '../../../model/run/run.ts';
import { jobNotice } from '../../../render/notice.ts';
import type { BasePorts } from '../../../runtime/ports.ts';
import { notificationOutboxKey } from '../../../table/outbox-keys.ts';
import { deferWith, queueSend } from '../outbox/outbox.ts';
import { eventIdOf } from './announce.ts';

export interface FailedJob extends Pick<Run, 'repository' | 'environment' | 'scope' | 'commit' | 'pullRequest'> {
  readonly plan: string;
  /** The run that the job left unfinished. */
  readonly run?: string;
  readonly title: string;
  /** Masked. */
  readonly problem: Problem;
}

/** A repeated job only retries what its predecessor could not deliver. @param url the job's page. */
export async function notifyJobFailed(ports: BasePorts, job: FailedJob, url: string | undefined): Promise<void> {
  const { repository, plan, environment, scope, commit, run, title, problem } = job;
  const eventType = 'job.failed';
  const id = eventIdOf(eventType, [repository.id, plan, environment, scope, commit, run ?? '']);
  const { owner, name } = repository;
  const about = { id, repository: { id: repository.id, owner, name }, plan, environment, scope, commit };
  const item = {
    type: 'notification' as const,
    topic: 'failed',
    repository,
    environment,
    ...definedFields({ run }),
    eventType,
    detail: JSON.stringify({ ...about, run, url, code: problem.code }),
    notice: jobNotice(
      job,
      title,
      everyProblem(problem).map(({ message }) => message),
    ),
  };
  const key = notificationOutboxKey(repository.id, id);
  if (!(await deferWith(ports, key, undefined, item, true))) await queueSend(ports, key, repository.id, 0);
}
