/** Gathers from the checkout, the CI job and the database what identifies the repository. */

import type { Table } from '../../../../../shared/ports/table.ts';
import { listEveryHead } from '../../../../../shared/store/ledger/head.ts';
import { hostRepositoryId } from '../../../checkout/git/ci-variables.ts';
import { git } from '../../../checkout/git/git.ts';
import { localGit } from '../../../checkout/git/local-git.ts';
import { localRepository, type Names } from '../../../checkout/git/repository.ts';
import { stateHome } from '../../../checkout/project/state-home.ts';
import { idInDatabase } from '../../../checkout/release.ts';
import type { Context } from '../../../model/context.ts';
import { type Choice, chooseRepository, type History, unconfirmedError } from './choose.ts';
import { hasId, readRecords } from './records.ts';

export interface Identified extends Choice {
  readonly names: Names;
  /** Whether the names may lead to this id from now on. */
  readonly mayRecord: boolean;
  /** The host's id of this repository, if the state was first used by another. */
  readonly newHost?: string | undefined;
}

/**
 * @param tables the sides that the caller can read, production's first.
 * @throws LockkeeperError STATE_IDENTITY, USAGE
 */
export async function identifyRepository(
  tables: readonly Table[],
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<Identified> {
  const [names, ofSides] = await Promise.all([namesOf(cwd, environment), Promise.all(tables.map(readRecords))]);
  const records = ofSides.flat();
  const given = idInDatabase(undefined, environment);
  if (given !== undefined) {
    const own = records.find(({ id }) => id === given);
    const is = own || (await historyOf(tables, given, cwd)) !== 'none' ? 'known' : 'new';
    const newHost = own?.host && own.host !== names.host ? names.host : undefined;
    return { id: given, is, names, newHost, mayRecord: own ? hasId(own, names.declared) : names.declared === given };
  }
  const choice = await chooseRepository(names, records, (id) => historyOf(tables, id, cwd));
  return { ...choice, names, mayRecord: choice.is !== 'unconfirmed' };
}

/** Like `identifyRepository`, for a command that changes the state. @throws LockkeeperError STATE_IDENTITY, USAGE */
export async function confirmRepository(...given: Parameters<typeof identifyRepository>): Promise<Identified> {
  const found = await identifyRepository(...given);
  if (found.is === 'unconfirmed') throw unconfirmedError(found.names, found.id);
  return found;
}

async function namesOf(cwd: string, environment: Context['environment']): Promise<Names> {
  const [clone, home] = await Promise.all([localGit(cwd), stateHome(cwd, environment)]);
  return {
    address: idInDatabase(clone?.remote, {}) ?? localRepository(clone ?? { root: cwd }).id,
    declared: home.store === 'postgres' ? home.id : undefined,
    host: hostRepositoryId(environment, clone?.remote),
  };
}

/** Keeps git's command line within the limit of every system. */
const maxCommits = 500;

export async function historyOf(tables: readonly Table[], id: string, cwd: string): Promise<History> {
  const heads = (await Promise.all(tables.map((table) => listEveryHead(table, id)))).flat();
  if (heads.length === 0) return 'none';
  const commits = heads.flatMap(({ history }) => JSON.stringify(history ?? []).match(/\b[0-9a-f]{40,64}\b/g) ?? []);
  if (commits.length === 0) return 'planned';
  const found = await git(cwd, 'rev-list', '--ignore-missing', '--no-walk', ...commits.slice(0, maxCommits));
  return found.ok && found.text !== '' ? 'shared' : 'unrelated';
}
