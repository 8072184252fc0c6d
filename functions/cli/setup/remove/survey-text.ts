import { plain } from '../../../../shared/render/text/escape.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import type { DataResource } from '../account/find-installation.ts';
import { type LiveScope, type Survey, secretName } from './survey.ts';

const LISTED_RESOURCES = 5;

export const dataLabel = ({ kind, id }: DataResource): string =>
  kind === 'key' ? `key ${secretName(id)}` : `${kind} ${id}`;

export const section = (heading: string, rows: readonly string[]): string =>
  rows.length === 0 ? '' : `${heading}\n${rows.map((row) => `  ${plain(row)}\n`).join('')}\n`;

function scopeRows({ repository, plan, environment, scope, resources }: LiveScope): string[] {
  const more = resources.length - LISTED_RESOURCES;
  const listed = [
    ...resources.slice(0, LISTED_RESOURCES),
    ...(more > 0 ? [`and ${count(more, 'other resource')}`] : []),
  ];
  return [`${repository}, plan ${plan} in ${environment}, scope ${scope}:`, ...listed.map((label) => `- ${label}`)];
}

/** What a removal deletes, leaves at the providers and keeps. */
export function surveyText(
  { cfnStack, data, dataUsedBy, scopes, secrets, hasCode, codeUsedBy }: Survey,
  codeBucket: string,
): string {
  const { previews = [], others = [] } = Object.groupBy(scopes, ({ scope }) =>
    scope === 'main' ? 'others' : 'previews',
  );
  const code = `code bucket ${codeBucket}`;
  const stack =
    cfnStack &&
    `CloudFormation stack ${cfnStack.name}, with its logs and the GitHub and Slack credentials. Unfinished runs stop.`;
  return [
    section('Setup will delete:', [...(stack ? [stack] : []), ...(hasCode && codeUsedBy.length === 0 ? [code] : [])]),
    section(
      `Live previews stay at their providers, and nothing will remove them.${cfnStack ? ' To remove them first, close their pull requests and let the runs finish.' : ''}`,
      previews.flatMap(scopeRows),
    ),
    section('These resources stay at their providers too:', others.flatMap(scopeRows)),
    section(
      'The ledger, the receipts and their keys are kept, unless you delete the data:',
      dataUsedBy ? [] : data.map(dataLabel),
    ),
    section('Setup will keep:', [
      ...(dataUsedBy ? data.map((resource) => `${dataLabel(resource)}, because ${dataUsedBy} uses this data`) : []),
      ...secrets.map((name) => `your secret ${name}`),
      ...(hasCode && codeUsedBy.length > 0 ? [`${code}, for ${codeUsedBy.join(', ')}`] : []),
    ]),
  ].join('');
}
