/** What must hold in a history whose policy limits previews. */
import type { Repository as HostedRepository } from '../../../../infra/simulator/github/state.ts';
import type { Item } from '../../../../shared/ports/table.ts';
import { scopeAddress } from '../../../../shared/table/keys.ts';
import { type PreviewRules, previewLabel } from '../model/repository.ts';

export function withPreviewRules(
  files: Record<string, string>,
  rules: PreviewRules | undefined,
): Record<string, string> {
  if (!rules) return files;
  const policy = JSON.parse(files['lockkeeper.yaml'] ?? '');
  policy.environments.preview.previews = { ...rules, label: previewLabel };
  return { ...files, 'lockkeeper.yaml': JSON.stringify(policy) };
}

/** The scopes of the pull requests that have resources. */
function previewsOf({ id }: HostedRepository, items: readonly Item[]): string[] {
  const scopes = items
    .filter(({ sk, entries }) => sk.startsWith('LEDGER#') && (entries as unknown[]).length > 0)
    .map(({ pk }) => scopeAddress(pk.slice('SCOPE#'.length)))
    .filter(({ repository, scope }) => repository === String(id) && scope.startsWith('pr-'));
  return [...new Set(scopes.map(({ scope }) => scope))];
}

/** Holds after every piece of work. */
export function overLimit(place: HostedRepository, items: readonly Item[], { max }: PreviewRules): string[] {
  const previews = previewsOf(place, items);
  return previews.length > max ? [`${place.name} has the previews ${previews.join(', ')}, over its limit`] : [];
}

/** Holds after two sweeps: no pull request waits while a place is free, or keeps its preview without the label. */
export function untended(place: HostedRepository, items: readonly Item[], { max }: PreviewRules): string[] {
  const previews = previewsOf(place, items);
  const isBusy = items.some(({ item, phase }) => item === 'run' && phase !== 'done');
  const recordsOf = (scope: string): { state: string; reason?: string }[] =>
    items
      .filter(({ pk, sk }) => pk === `REPO#${place.id}` && sk.startsWith(`PREVIEW#${scope}#`))
      .map(({ preview }) => preview as { state: string; reason?: string });
  return place.pulls.flatMap(({ number, open, labels = [] }) => {
    const [scope, name] = [`pr-${number}`, `${place.name} pull request ${number}`];
    const records = recordsOf(scope);
    const hasFailedRemoval = items.some(
      (item) => item['kind'] === 'destroy' && item['scope'] === scope && item['outcome'] === 'failed',
    );
    if (records.some(({ state }) => state === 'queued') && (!open || (previews.length < max && !isBusy)))
      return [`${name} still waits`];
    if (!open) return [];
    if (labels.includes(previewLabel))
      return records.some(({ reason }) => reason === 'label') ? [`${name} is skipped despite its label`] : [];
    return previews.includes(scope) && !hasFailedRemoval ? [`${name} has a preview without the label`] : [];
  });
}
