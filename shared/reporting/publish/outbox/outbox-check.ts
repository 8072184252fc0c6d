import type { Problem } from '../../../errors/error.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { CheckRun, Repository } from '../../../ports/code-host.ts';
import { present } from '../../../ports/table.ts';
import { linkedCheck } from '../../../render/github/console-links.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import { checkOutboxKey, checkOutboxPrefix, commitChecks } from '../../../table/outbox-keys.ts';
import { write } from '../../../table/write.ts';
import type { Origin } from './origin.ts';
import { isShown, type OutboxItem, type OutboxPorts, submit } from './outbox.ts';

export interface CheckItem extends OutboxItem {
  readonly check: CheckRun;
  readonly origin?: Origin;
  /** GitHub cannot reopen the check run `hostId`. */
  readonly completed?: boolean;
}

/** What to store with a check, given what is stored. Undefined leaves the check alone. */
export type CheckUpdate = (
  known: CheckItem | undefined,
) => Promise<Pick<CheckItem, 'origin' | 'hostId' | 'unsure'> | undefined>;

type CheckResult = Omit<CheckRun, 'commit' | 'externalId' | 'status'>;

export const completedCheck = (check: CheckResult, commit: string, externalId: string): CheckRun => ({
  ...check,
  commit,
  externalId,
  status: 'completed',
});

/** Publishes a check that belongs to no run. Unchanged content costs no request, and a refused write is repeated. */
export async function postCheck(ports: OutboxPorts, repository: Repository, check: CheckRun): Promise<void> {
  await submitCheck(ports, repository, check, check.externalId, async () => ({}));
}

/**
 * @param owner checks with the same commit, name and owner update one check run.
 * @returns why GitHub refused the write, which will be repeated.
 */
export async function submitCheck(
  ports: OutboxPorts,
  repository: Repository,
  check: CheckRun,
  owner: string,
  update: CheckUpdate,
): Promise<Problem | undefined> {
  if (!ports.codeHost.channels) return undefined;
  const key = checkOutboxKey(repository.id, check.commit, check.name, owner);
  const requestFor = async (known: CheckItem | undefined) => {
    const more = await update(known);
    if (!more || (isShown(known, hashOf(check)) && !(await isHidden(ports, known as CheckItem)))) return undefined;
    return { type: 'check' as const, repository, check, ...more };
  };
  return submit(ports, key, requestFor, sendCheck);
}

/** Makes the next write of these checks reach GitHub even if their content is unchanged, as a user who asks for a re-run expects. */
export async function forgetSentChecks(
  ports: OutboxPorts,
  repository: Repository,
  commit: string,
  externalId: string,
): Promise<void> {
  const { pk, prefix } = commitChecks(repository.id, commit);
  const items = (await ports.table.query(pk, prefix)) as unknown as CheckItem[];
  for (const { sk } of items.filter(({ check }) => check.externalId === externalId))
    await write(ports, { pk, sk }, { set: {}, remove: ['sent'] }, present);
}

/** The checks of a commit that this run wrote last. */
export async function readChecksOf(
  { table }: Pick<OutboxPorts, 'table'>,
  repository: string,
  commit: string,
  run: string,
): Promise<CheckItem[]> {
  const { pk, prefix } = commitChecks(repository, commit);
  return ((await table.query(pk, prefix)) as unknown as CheckItem[]).filter(({ origin }) => origin?.run === run);
}

/** Completes a stored check, unless another run has written it since. Its origin stays, so its own run can still replace the result. */
export async function replaceCheck(
  ports: OutboxPorts,
  { pk, sk, repository, check: { name, commit, externalId }, origin }: CheckItem,
  result: Omit<CheckResult, 'name'>,
): Promise<void> {
  const check = completedCheck({ ...result, name }, commit, externalId);
  const requestFor = async (known: CheckItem | undefined) =>
    known?.origin?.run !== origin?.run || isShown(known, hashOf(check))
      ? undefined
      : { type: 'check' as const, repository, check };
  await submit(ports, { pk, sk }, requestFor, sendCheck);
}

/** Repeats a write. GitHub counts the check run that was created last, so none is created behind a later result of another owner. */
export async function resendCheck(ports: OutboxPorts, item: CheckItem): Promise<Partial<CheckItem>> {
  if (!(await isHidden(ports, item))) return sendCheck(ports, item);
  return item.hostId === undefined || reopens(item) ? {} : sendCheck(ports, item);
}

async function sendCheck(ports: OutboxPorts, item: CheckItem): Promise<Partial<CheckItem>> {
  const { repository, check, unsure, origin } = item;
  const shown = linkedCheck(check, consolePage(inConsole(ports, repository), origin?.run));
  const known = reopens(item) && !unsure ? undefined : item.hostId;
  const hostId = await ports.codeHost.channels?.upsertCheck(repository, shown, known, { exact: !unsure });
  return hostId === undefined ? {} : { hostId, sent: hashOf(check), completed: check.status === 'completed' };
}

const reopens = ({ completed, check }: CheckItem): boolean => completed === true && check.status !== 'completed';

/** Whether another owner has since reported under the same name on this commit. */
async function isHidden({ table }: OutboxPorts, { pk, check, changedAt }: CheckItem): Promise<boolean> {
  return (await table.query(pk, checkOutboxPrefix(check.name))).some(
    (other) => (other['changedAt'] as number) > changedAt,
  );
}

/** The table does not keep the order of keys. */
const hashOf = ({ externalId, status, conclusion, title, summary, text, actions = [] }: CheckRun): string =>
  sha256(
    JSON.stringify([externalId, status, conclusion, title, summary, text, actions.map(({ identifier }) => identifier)]),
  );
