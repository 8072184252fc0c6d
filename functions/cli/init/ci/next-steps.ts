import { parse } from 'yaml';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { statePair } from '../../checkout/state-variables.ts';
import { reviewName } from '../../ci/workflow-names.ts';
import type { Host, SecretGroup } from './host.ts';
import type { Pipeline } from './pipeline.ts';

/** What the user has to do before the first job can succeed. A step may have several rows. */
export function remainingSteps(
  host: Host,
  pipeline: Pipeline,
  groups: readonly SecretGroup[],
  sourceRows: readonly string[],
): string[] {
  const steps = [
    [
      say(anyReader, { verb: 'validate', to: 'check the plan' }, 'If you change it, run this command again.'),
      ...sourceRows,
    ],
    [
      say(anyReader, {
        verb: 'state-init',
        how: 'with the URL of a PostgreSQL database that no plan manages or copies',
      }),
      host.secretsStep,
      ...groups.map(groupRow),
      ...host.otherSteps(pipeline),
    ],
    [`Commit the files and merge them into ${pipeline.defaultBranch}. Previews start once the policy is there.`],
  ];
  return steps.map((rows) => rows.join('\n   '));
}

/** Names the state's secret as the `.env` files of `state init` do. Every generated workflow reads that form, which the review role lacks. */
export const withStatePair = (group: SecretGroup): SecretGroup =>
  group.role === 'review'
    ? group
    : { ...group, secrets: group.secrets.flatMap((name) => (name === 'LOCKKEEPER_STATE' ? statePair : name)) };

const groupRow = ({ environment, role, protection, secrets }: SecretGroup): string =>
  `- ${environment} (${[`${role} role`, protection].filter(Boolean).join('; ')}): ${secrets.join(', ')}`;

/** Names what the plans need and an existing file, or a part of it, does not mention. */
export function keptNote(path: string, text: string, generated: string, host: Host, pipeline: Pipeline): string {
  const stages = [...pipeline.previews, ...pipeline.releases];
  const isNeeded = (name: string): boolean => name !== 'LOCKKEEPER_STATE' || !text.includes('LOCKKEEPER_STATE_URL');
  const needed = [
    ...host
      .secretGroups(pipeline)
      .flatMap(({ secrets }) => secrets)
      .filter(isNeeded),
    ...stages.flatMap(({ programs }) => programs.map(({ program }) => program.name)),
    ...stages.flatMap(({ plans }) => (plans.length > 1 ? plans.map(({ name }) => name) : [])),
  ];
  // An environment has jobs of its own, so no other job lacks it.
  const environments = [
    ...stages.map(({ environment }) => environment),
    ...pipeline.mergePreviews.map(({ environment }) => `lockkeeper-${reviewName(environment)}`),
  ];
  const missing = [...new Set([...needed, ...environments])].filter((name) => !wordsOf(text).has(name));
  const elsewhere = [...new Set(needed)].filter((name) => !missing.includes(name));
  const parts = partsOf(text);
  const gaps = [...partsOf(generated)].flatMap(([id, words]) => {
    const names = elsewhere.filter((name) => words.has(name) && parts.get(id)?.has(name) === false);
    return names.length > 0 ? [{ id, names: listed(names) }] : [];
  });
  const lacks = [
    ...(missing.length > 0 ? [` It does not mention ${listed(missing)}.`] : []),
    ...[...Map.groupBy(gaps, ({ names }) => names)].map(
      ([names, group]) => ` Add ${names} to ${listed(group.map(({ id }) => id))}.`,
    ),
  ].join('');
  const next = 'Add --dry-run to see a new one, or delete it and run this command again.';
  return `${path} was kept, and differs from a new one.${lacks} ${next}`;
}

const wordsOf = (text: string): Set<string> =>
  new Set([...(text.match(/[\w.-]+/g) ?? []), ...(text.match(/\w+/g) ?? [])]);

/** A step that only validates needs nothing of its job, although it may name any plan. */
const withoutValidation = (_key: string, value: { with?: { command?: unknown } } | null): unknown =>
  value?.with?.command === 'validate' ? undefined : value;

/** The words of each part that has secrets of its own: GitHub's jobs, and the scopes in the header of GitLab's file. */
function partsOf(text: string): Map<string, Set<string>> {
  const { jobs, env }: { jobs?: object; env?: object } = orUndefined(() => parse(text, { logLevel: 'error' })) ?? {};
  const scopes = [...text.matchAll(/^# +(\S+\/\*): (.+)$/gm)].map(([, scope = '', names]) => [scope, names] as const);
  return new Map(
    [...Object.entries(jobs ?? {}), ...scopes].map(([id, part]) => [
      id,
      wordsOf(JSON.stringify([part, env], withoutValidation).replaceAll('\\n', ' ')),
    ]),
  );
}
