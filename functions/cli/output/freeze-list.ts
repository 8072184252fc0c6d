import { type Freeze, type FreezePorts, readFreeze } from '../../../shared/freeze/freeze.ts';
import { freezeText } from '../../../shared/freeze/frozen.ts';
import { defaultEnvironments } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/surfaces/escape.ts';
import type { Screen } from '../model/result.ts';

/** The freezes that hold, of the environments that everybody has and of those that are listed. */
export async function freezesOf(ports: FreezePorts, repository: string, environments: readonly string[]): Promise<Freeze[]> {
  const names = [...new Set([...defaultEnvironments, ...environments])];
  return (await Promise.all(names.map((environment) => readFreeze(ports, repository, environment)))).filter((freeze) => freeze !== undefined);
}

export const freezeTexts = (freezes: readonly Freeze[], { paint }: Pick<Screen, 'paint'>): string[] =>
  freezes.length === 0 ? [] : [...freezes.map((freeze) => `${paint('open', '!')} ${plain(freezeText(freeze))}`), ''];
