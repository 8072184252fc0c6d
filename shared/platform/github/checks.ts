import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { CheckRun, Repository, UpsertOptions } from '../../ports/code-host.ts';
import { createOrFind, type RepositoryApi } from './client/api.ts';
import { githubSiteUrl } from './client/urls.ts';

const written = z.object({ id: z.int(), status: z.string(), conclusion: z.string().nullish() });
const listed = written.extend({ name: z.string(), external_id: z.string().nullish() });
const page = z.object({ check_runs: z.array(listed) }).transform(({ check_runs }) => check_runs);
type Listed = z.infer<typeof listed>;

/**
 * Updates the newest check run that is `known` or has this name, commit and external id, or creates one. GitHub accepts a request to reopen a
 * completed check run but leaves it completed, so a new check run of the same name replaces it.
 *
 * @returns its id.
 */
export async function upsertCheck(
  api: RepositoryApi,
  check: CheckRun,
  known?: number,
  { exact }: UpsertOptions = {},
): Promise<number> {
  const content = contentOf(check);
  // `known` can be out of date: a step may have crashed after it created the replacement.
  const newest = exact ? undefined : await newestCheck(api, check, known);
  const id = Math.max(newest?.id ?? 0, known ?? 0);
  const reopens = id === newest?.id && newest.status === 'completed' && check.status !== 'completed';
  if (id > 0 && !reopens) {
    const updated = await orAbsent(api.request('PATCH /check-runs/{id}', { id, ...content }, written));
    if (updated?.status === check.status && (updated.conclusion ?? undefined) === content['conclusion']) return id;
  }
  const create = api.request('POST /check-runs', { head_sha: check.commit, ...content }, written);
  const findCreated = async (): Promise<number | undefined> => {
    const found = await newestCheck(api, check);
    return found && found.id > id ? found.id : undefined;
  };
  return (await createOrFind(create, findCreated)).id;
}

async function newestCheck(api: RepositoryApi, check: CheckRun, known?: number): Promise<Listed | undefined> {
  const { commit, name, externalId } = check;
  let newest: Listed | undefined;
  const parameters = { commit, check_name: name, filter: 'all' };
  for await (const each of api.list('GET /commits/{commit}/check-runs', parameters, page)) {
    if (each.name === name && (each.id === known || each.external_id === externalId) && each.id > (newest?.id ?? 0))
      newest = each;
  }
  return newest;
}

/**
 * Always sends `actions`, because GitHub does not document whether omitting them keeps the old buttons.
 * https://docs.github.com/en/rest/checks/runs#create-a-check-run
 */
function contentOf(check: CheckRun): Record<string, unknown> {
  const { name, externalId, status, conclusion = 'neutral', title, summary, text, detailsUrl, actions = [] } = check;
  const output = { title, summary, ...(text === undefined ? {} : { text }) };
  const optional = { ...(status === 'completed' && { conclusion }), ...(detailsUrl && { details_url: detailsUrl }) };
  return { name, external_id: externalId, status, ...optional, output, actions };
}

export const checkUrl = (apiUrl: string, repository: Repository, id: number): string =>
  `${repositoryUrl(apiUrl, repository)}/runs/${id}`;

/** Returns the repository's web URL. */
export function repositoryUrl(apiUrl: string, { owner, name }: Repository): string {
  return `${githubSiteUrl(apiUrl)}/${encodeURIComponent(owner)}/${encodeURIComponent(name)}`;
}
