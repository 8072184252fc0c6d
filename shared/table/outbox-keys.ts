import { sha256 } from '../json/sha256.ts';
import type { Key } from '../ports/table.ts';

/** Names in these keys come from plans and policies, and may hold a lone surrogate. */
const parts = (...names: readonly (string | number)[]): string =>
  names.map((name) => encodeURIComponent(String(name).toWellFormed())).join('#');

const partition = (...names: readonly (string | number)[]): string => `OUTBOX#${parts(...names)}`;

export const commitChecks = (repository: string, commit: string) => ({
  pk: partition(repository, commit),
  prefix: 'CHECK#',
});
export const checkOutboxPrefix = (name: string): string => `CHECK#${parts(name)}#`;
export const checkOutboxKey = (repository: string, commit: string, name: string, owner: string): Key => ({
  pk: partition(repository, commit),
  sk: `${checkOutboxPrefix(name)}${parts(owner)}`,
});
export const policyOutboxKey = (repository: string, commit: string): Key => ({
  pk: partition(repository, commit),
  sk: 'POLICY',
});

export const eventOutboxKey = (repository: string, id: string): Key => ({ pk: partition(repository, id), sk: 'EVENT' });

export const notificationSortKey = 'NOTIFY';
export const notificationOutboxKey = (repository: string, id: string): Key => ({
  pk: partition(repository, id),
  sk: notificationSortKey,
});
export const undeliveredPrefix = 'UNDELIVERED#';
export const undeliveredKey = (repository: string, ...names: readonly string[]): Key => ({
  pk: partition(repository, 'undelivered'),
  sk: `${undeliveredPrefix}${sha256(JSON.stringify(names)).slice(0, 32)}`,
});

export const noticeOutboxKey = (repository: string, id: string): Key => ({
  pk: partition(repository, id),
  sk: 'NOTICE',
});

export const deploymentsOutboxKey = (repository: string, plan: string, environment: string, scope: string): Key => ({
  pk: partition(repository, plan, environment, scope),
  sk: 'DEPLOYMENTS',
});

export const commentOutboxKey = (repository: string, issue: number, marker: string): Key => ({
  pk: partition(repository, issue, marker),
  sk: 'COMMENT',
});
/** The comments that show a commit's merge previews, one for each pull request. */
export const commitComments = (repository: string, commit: string) => ({
  pk: partition(repository, commit),
  prefix: 'PULL#',
});
export const commentPlaceKey = (repository: string, commit: string, pullRequest: number): Key => ({
  pk: partition(repository, commit),
  sk: `PULL#${parts(pullRequest)}`,
});
/** Older versions would take a merge preview under `sectionPrefix` for a preview. */
export const mergeSectionPrefix = 'MERGE#';
export const mergeSectionKey = ({ pk }: Key, plan: string, environment: string): Key => ({
  pk,
  sk: `${mergeSectionPrefix}${parts(plan, environment)}`,
});
export const sectionPrefix = 'SECTION#';
export const sectionKey = ({ pk }: Key, plan: string): Key => ({ pk, sk: `${sectionPrefix}${parts(plan)}` });
