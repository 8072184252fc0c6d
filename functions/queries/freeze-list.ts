import type { Freeze } from '../../shared/model/approval/freeze.ts';
import { defaultEnvironments } from '../../shared/policy/policy.ts';
import { plain } from '../../shared/render/text/escape.ts';
import { freezeText } from '../../shared/store/freezes/active-freeze.ts';
import { type FreezePorts, readFreeze } from '../../shared/store/freezes/freeze.ts';
import type { Screen } from './result.ts';

/** Reads the active freezes of the default environments and of `environments`. */
export async function listFreezes(
  ports: FreezePorts,
  repository: string,
  environments: readonly string[],
): Promise<Freeze[]> {
  const names = [...new Set([...defaultEnvironments, ...environments])];
  return (await Promise.all(names.map((environment) => readFreeze(ports, repository, environment)))).filter(
    (freeze) => freeze !== undefined,
  );
}

export const freezeRows = (freezes: readonly Freeze[], { paint }: Pick<Screen, 'paint'>): string[] =>
  freezes.length === 0 ? [] : [...freezes.map((freeze) => `${paint('open', '!')} ${plain(freezeText(freeze))}`), ''];
