import { setupDescription } from '../../../../infra/constructs/settings.ts';
import { codedError, problemOf } from '../../../../shared/errors/error.ts';
import type { Table } from '../../../../shared/ports/table.ts';
import { hasMoved } from '../../../../shared/store/moves/move-mark.ts';
import { everyRepository } from '../../../../shared/store/repositories/known-repository.ts';
import { occupiedScopes } from '../../../../shared/store/repositories/repository-scopes.ts';
import { type CfnStack, prefixOf } from '../../backends/remote/outputs.ts';
import type { Account } from '../account/account.ts';
import type { DataResource, FoundCfnStack } from '../account/find-installation.ts';
import type { SetupSession } from '../session/session.ts';

/** A scope that still has resources at the providers, such as the preview of an open pull request. */
export interface LiveScope {
  readonly repository: string;
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly resources: readonly string[];
}

/** What is left of an installation. */
export interface Survey {
  /** Absent once CloudFormation has deleted it. */
  readonly cfnStack: (CfnStack & FoundCfnStack) | undefined;
  readonly data: readonly DataResource[];
  /** Another CloudFormation stack that has taken over some of the data. */
  readonly dataUsedBy: string | undefined;
  readonly scopes: readonly LiveScope[];
  /** The user's own secrets. They are never deleted, because other systems may read them. */
  readonly secrets: readonly string[];
  /** Whether setup made this CloudFormation stack, and the code bucket still exists. */
  readonly hasCode: boolean;
  readonly codeUsedBy: readonly string[];
}

/** The name in a secret's ARN, without the random suffix. */
export const secretName = (arn: string): string => /:secret:(.+)-\w{6}$/.exec(arn)?.[1] ?? arn;

/**
 * Only reads. Undefined if no CloudFormation stack has or had this name. @throws LockkeeperError STACK_UNKNOWN if the
 * stack is not an installation.
 */
export async function surveyInstallation(session: SetupSession, account: Account): Promise<Survey | undefined> {
  const live = await account.cfnStacks.live();
  const cfnStack = live.find(({ name }) => name === session.installation);
  const found = cfnStack ?? (await account.cfnStacks.lastDeleted(session.installation));
  const candidates = found && (await account.cfnStacks.dataOf(found, !cfnStack));
  if (cfnStack && !candidates) {
    const message = `${session.installation} is not a Lockkeeper installation. Nothing was changed.`;
    throw codedError('STACK_UNKNOWN', message, 'Check --installation.');
  }
  if (!found || !candidates) return undefined;
  const existing = await Promise.all(candidates.map((resource) => account.data.exists(resource)));
  const data = candidates.filter((_, index) => existing[index]);
  const table = data.find(({ kind }) => kind === 'table');
  const key = candidates.find(({ kind }) => kind === 'key');
  const others = live.filter((other) => other !== cfnStack);
  return {
    cfnStack,
    data,
    dataUsedBy: others.find((other) => data.some((resource) => uses(other, resource)))?.name,
    scopes: table ? await liveScopes(session, account.table(table.id)) : [],
    secrets: key ? await planSecrets(account, prefixOf(secretName(key.id))) : [],
    hasCode:
      found.description === setupDescription &&
      (await account.data.exists({ kind: 'bucket', id: account.bucket.name })),
    codeUsedBy: codeUsers(others),
  };
}

const uses = ({ outputs }: CfnStack, { kind, id }: DataResource): boolean =>
  kind === 'key'
    ? outputs['WebhookSecretName'] === `${prefixOf(secretName(id))}/github-webhook`
    : Object.values(outputs).includes(id);

/**
 * Installations of one version share their code objects. A CDK app can upload to the bucket too, and a new
 * CloudFormation stack has no outputs yet.
 */
export const codeUsers = (cfnStacks: readonly (CfnStack & FoundCfnStack)[]): string[] =>
  cfnStacks
    .filter(({ outputs, description }) => outputs['CodeHash'] !== undefined || description.startsWith('Lockkeeper'))
    .map(({ name }) => name);

async function planSecrets(account: Account, prefix: string): Promise<string[]> {
  return (await account.secrets(prefix).names())
    .filter((name) => name.includes('/'))
    .map((name) => `${prefix}/${name}`);
}

/** A damaged ledger must not make an installation impossible to remove. */
async function liveScopes({ reporter }: SetupSession, table: Table): Promise<LiveScope[]> {
  const unreadable = (what: string) => (error: unknown) => {
    reporter.note(`The resources of ${what} cannot be listed: ${problemOf(error).message}`);
    return [];
  };
  const repositories = await everyRepository(table).catch(unreadable('this installation'));
  const scopes: LiveScope[] = [];
  for (const { id, owner, name } of new Map(repositories.map((repository) => [repository.id, repository])).values()) {
    if (await hasMoved(table, id).catch(() => false)) continue;
    const repository = `${owner}/${name}`;
    reporter.progress.show('Listing live resources', repository);
    for (const { address, lines } of await occupiedScopes(table, id).catch(unreadable(repository))) {
      const resources = lines.flatMap(({ entries }) => entries.map(({ label }) => label));
      scopes.push({
        repository,
        plan: address.plan,
        environment: address.environment,
        scope: address.scope,
        resources,
      });
    }
  }
  reporter.progress.clear();
  return scopes;
}
