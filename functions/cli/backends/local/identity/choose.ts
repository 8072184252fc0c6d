/** Decides which of a database's repositories a checkout is. A pull request can edit `state.id`, so that counts last. */

import { codedError, type LockkeeperError } from '../../../../../shared/errors/error.ts';
import { sha256 } from '../../../../../shared/json/sha256.ts';
import type { Names } from '../../../checkout/git/repository.ts';
import { hasId, type RepositoryRecord } from './records.ts';

/** Whether anything was applied under an id and, if so, whether the checkout has one of those commits. `planned`: it has scopes, but no commits. */
export type History = 'none' | 'planned' | 'shared' | 'unrelated';

export interface Choice {
  readonly id: string;
  /** `unconfirmed`: the checkout may be a renamed repository or a fork, so it may only read. */
  readonly is: 'known' | 'new' | 'unconfirmed';
}

/** @throws LockkeeperError STATE_IDENTITY if the names lead to another repository's state. */
export async function chooseRepository(
  names: Names,
  records: readonly RepositoryRecord[],
  historyOf: (id: string) => Promise<History>,
): Promise<Choice> {
  const { address, declared, host } = names;
  const mayBeOwn = (one: RepositoryRecord): boolean => !host || !one.host || one.host === host;
  const atAddress = records.filter((one) => mayBeOwn(one) && [one.id, ...one.addresses].includes(address));
  const own =
    records.find((one) => host && one.host === host) ?? atAddress.find((one) => hasId(one, declared)) ?? atAddress[0];
  if (own) return { id: own.id, is: 'known' };
  // Versions up to 0.2.0 stored the state under the address, without a record.
  const isAddressTaken = records.some(({ id }) => id === address);
  if (!isAddressTaken && (await historyOf(address)) !== 'none') return { id: address, is: 'known' };
  const refusal = (id: string): LockkeeperError => belongsToOther(names, id, id === address);
  if (declared === undefined) {
    if (isAddressTaken) throw refusal(address);
    return { id: address, is: 'new' };
  }
  const named = records.find((one) => hasId(one, declared));
  const id = named?.id ?? declared;
  const history = await historyOf(id);
  if (!named && history === 'none') return { id: isAddressTaken ? declared : address, is: 'new' };
  if (named?.host && !host) return { id, is: 'unconfirmed' };
  if (named?.host || history === 'unrelated') throw refusal(id);
  return { id, is: 'known' };
}

const ownIdAdvice = ({ host, address }: Names): string =>
  `If this is a copy or a fork, give it its own id on the default branch: \`state: { store: postgres, id: '${sha256(`copy ${host ?? address}`).slice(0, 32)}' }\`.`;

const sinceRelease =
  ' 0.2.0 went by the address alone, but a repository that was created again looks like one that took a renamed one’s name.';

const belongsToOther = (names: Names, id: string, hasItsAddress: boolean): LockkeeperError =>
  codedError(
    'STATE_IDENTITY',
    `The state under this repository’s ${names.declared ? '`state.id`' : 'address'} was written by another repository. Nothing was changed.`,
    `${ownIdAdvice(names)} If it replaces that repository, set LOCKKEEPER_STATE_REPOSITORY=id:${id}.${hasItsAddress ? sinceRelease : ''}`,
  );

export const unconfirmedError = (names: Names, id: string): LockkeeperError =>
  codedError(
    'STATE_IDENTITY',
    'The state with this repository’s `state.id` has never been used from this clone’s remote address. Nothing was changed.',
    `After a rename, the next CI job records the new address. To go on now, set LOCKKEEPER_STATE_REPOSITORY=id:${id}. ${ownIdAdvice(names)}`,
  );
