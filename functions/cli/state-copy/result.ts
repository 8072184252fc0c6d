/** What `state copy` prints. */

import { bundledOps } from '../../../shared/adapters/registry.ts';
import { countManaged } from '../../../shared/model/ledger/entry.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import { everyRepository } from '../../../shared/store/repositories/known-repository.ts';
import { scopePath } from '../../../shared/table/keys.ts';
import { shellQuote } from '../../../shared/text/shell-quote.ts';
import { type CommandResult, textResult } from '../../queries/result.ts';
import type { StateHome } from '../checkout/project/state-home.ts';
import type { CopyOutcome } from './copy-state.ts';
import { hasEntries, labelOf, type StoredScope } from './read-scopes.ts';
import type { Route } from './transfer.ts';

const receiptsIn = ({ at, receipts }: StoredScope): number =>
  receipts.filter(({ key }) => key === latestKey(scopePath(at))).length;

const contentsOf = (scope: StoredScope): string =>
  `${count(countManaged(scope.ledger), 'resource')}, ${count(receiptsIn(scope), 'receipt')}`;

export async function copyResult(route: Route, outcome: CopyOutcome, home: StateHome): Promise<CommandResult> {
  const { source, target } = route;
  const { status, scopes, forged, keySteps } = outcome;
  const subject = `state of ${source.repository.owner}/${source.repository.name}`;
  const headline = {
    'dry-run': `Would move the ${subject} from ${source.name} to ${target.name}:`,
    moved: `Moved the ${subject} from ${source.name} to ${target.name}:`,
    'moved-before': `The ${subject} has already moved from ${source.name} to ${target.name}:`,
  }[status];
  const empty = scopes.filter((scope) => !hasEntries(scope));
  const warnings = [
    ...forged.map((scope) => `${labelOf(scope)} stays behind: the preview role wrote it, but it is protected.`),
    ...(await keyWarnings(route)),
    ...(target.kind === 'installation' ? pluginWarnings(scopes) : []),
  ];
  const next = status === 'dry-run' ? [] : [...keySteps, switchOver(route), ...policySteps(route, home)];
  const rows = [
    headline,
    ...scopes.filter(hasEntries).map((scope) => `  ${labelOf(scope)}: ${contentsOf(scope)}`),
    ...(empty.length > 0 ? [`  ${count(empty.length, 'scope')} without resources`] : []),
    ...warnings.map((warning) => `! ${warning}`),
    '',
    ...(status === 'dry-run' ? ['Nothing changed. To move it, repeat the command without --dry-run.'] : next),
  ];
  const [from, to] = [source, target].map(({ kind, name, repository }) => ({ kind, name, repository: repository.id }));
  const described = scopes.map((scope) => {
    const { repository: _id, ...at } = scope.at;
    return { ...at, resources: countManaged(scope.ledger), receipts: receiptsIn(scope) };
  });
  return textResult(rows, { status, from, to, scopes: described, notes: warnings, next });
}

async function keyWarnings({ source }: Route): Promise<string[]> {
  const repositories = source.kind === 'installation' ? await everyRepository(source.parts[0].store.table) : [];
  if (repositories.every(({ id }) => id === source.repository.id)) return [];
  return [
    `The copy carries keys that also protect the other repositories of ${source.name}. ` +
      'Rotate them there afterwards: see docs/guides/state.md#rotate-the-keys.',
  ];
}

function pluginWarnings(scopes: readonly StoredScope[]): string[] {
  const bundled = new Set(bundledOps.map(({ adapter, name }) => `${adapter}.${name}`));
  const entries = scopes.flatMap(({ ledger }) => ledger).flatMap((line) => line.entries);
  return [...new Set(entries.map(({ adapter, op }) => `${adapter}.${op}`))]
    .filter((op) => !bundled.has(op))
    .map((op) => `An installation loads no plugins. Build ${op} into it, or its lines fail: docs/guides/adapters.md.`);
}

function switchOver({ source, target }: Route): string {
  const { installation, stateDir } = target.flags;
  const flags = stateDir === undefined ? '' : `with --state-dir ${shellQuote(stateDir)} and `;
  const start = {
    installation: `Set \`installation: ${installation}\` in lockkeeper.yaml, and remove any workflow that uses the old state.`,
    postgres: 'Run Lockkeeper with LOCKKEEPER_STATE or LOCKKEEPER_STATE_URL set to this database.',
    local: `Run Lockkeeper ${flags}without LOCKKEEPER_STATE and LOCKKEEPER_STATE_URL.`,
  }[target.kind];
  if (source.kind !== 'installation' || target.kind === 'installation') return start;
  return `${start} Remove \`stack\` from lockkeeper.yaml, and the repository from the GitHub App.`;
}

function policySteps({ target }: Route, home: StateHome): string[] {
  if ((target.kind === 'postgres') === (home.store === 'postgres')) return [];
  if (target.kind === 'postgres')
    return [`Add \`state: { store: postgres, id: '${target.repository.id}' }\` to lockkeeper.yaml.`];
  const meanwhile = target.kind === 'local' ? ' Until that is merged, add --local to each command.' : '';
  return [`Remove \`state\` from lockkeeper.yaml.${meanwhile}`];
}
