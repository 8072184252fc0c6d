import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource, Remembered } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, keyText, oneValue, plainOutput } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { createdFields } from '../params/created-fields.ts';
import { listBranches, projectOf, projectRef, readAllowList, supabase, writeAllowList } from './requests.ts';

/** `project` is a branch's ref. It is absent for the provider's own project, so that a redirect has one key however it is written. */
type Redirect = { readonly url: string; readonly project?: string };
type Live = { readonly providerProject?: string };

const keyPrefix = 'redirect:';
const maxWrites = 3;
const oneUrl = /^(?!\s)[^,\r\n]*[^,\s]$/;
const urlRule = 'expected one URL without commas or surrounding spaces; use a line for each URL';

/** `supabase.auth_redirect`: one entry in Auth's redirect allow list, which Supabase stores as a single comma-separated string. */
export const authRedirect: Op<Live> = {
  ...supabase,
  name: 'auth_redirect',
  version: 1,
  params: z.strictObject({
    url: value(z.string().regex(oneUrl, urlRule)).describe('The URL or wildcard pattern to allow.'),
    project: value(projectRef)
      .optional()
      .describe("Project ref of one of the project's branches. Default: the project itself."),
  }),
  outputs: { url: plainOutput('The allowed URL.') },
  keyParams: ['url', 'project'],
  effectForms: { addresses: ['redirect:*'], paths: ['url'] },
  nothingLive: {},
  defaults: (params) => params,
  lockOn: (params, call) =>
    `supabase:${oneValue(params, 'project')?.kind === 'known' ? keyText(params, 'project') : projectOf(call)}:auth-uri-allow-list`,
  listParams: ['project'],
  adopt: (keys) => keys.map((key) => ({ id: 'redirect', params: { url: key.slice(keyPrefix.length) }, keys: [key] })),

  async read(params, call) {
    const live = { providerProject: projectOf(call) };
    const redirect = redirectOf(params, live);
    if (!oneUrl.test(redirect.url)) throw invalid(`\`url\`: ${urlRule}.`);
    // Policy restricts the provider block, so a line must not reach an unrelated project.
    if (!(await isInProject(redirect, call)))
      throw invalid(
        `\`project\`: \`${redirect.project}\` is not a branch of Supabase project \`${projectOf(call)}\`. For another project, change \`providers.supabase.project\`.`,
      );
    return contains(await entriesOf(redirect, call), redirect)
      ? { resources: [resourceOf(redirect)], outputs: { url: redirect.url }, live }
      : { resources: [], outputs: {}, live };
  },

  diff(params, { live, resources }) {
    const { id: _id, ...base } = resourceOf(redirectOf(params, live));
    if (resources.length > 0) return [{ ...base, kind: 'unchanged', fields: [] }];
    return [{ ...base, kind: 'create', fields: createdFields(params, ['url']) }];
  },

  async apply(params, { live, resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const redirect = redirectOf(params, live);
    const resource = resourceOf(redirect);
    if (!(await editList(redirect, 'add', call))) throw createdMeanwhile(resource.label);
    return { done: true, resources: [resource], created: [resource.key], outputs: { url: redirect.url } };
  },

  async lookup(resource, call) {
    const redirect = recalled(resource);
    if ((resource.id ?? redirect.url) !== redirect.url || !(await orAbsent(isInProject(redirect, call))))
      return undefined;
    return contains((await orAbsent(entriesOf(redirect, call))) ?? [], redirect) ? resourceOf(redirect) : undefined;
  },

  async destroy(resource, call) {
    const redirect = recalled(resource);
    if (await orAbsent(isInProject(redirect, call))) await orAbsent(editList(redirect, 'remove', call));
  },

  /** A branch's other entries are deleted with it, so they are not worth reporting. */
  async list(params, call) {
    if (redirectOf(params, { providerProject: projectOf(call) }).project) return [];
    const urls = (await readAllowList(call, projectOf(call))).map((entry) => entry.trim());
    return [...new Set(urls)].filter(Boolean).map((url) => resourceOf({ url }));
  },
};

/** Returns whether a write was needed. The API has no conditional write and the parent lock excludes only Lockkeeper, so each write is read back. */
async function editList(redirect: Redirect, edit: 'add' | 'remove', call: OpCall): Promise<boolean> {
  for (let writes = 0; ; writes++) {
    const entries = await entriesOf(redirect, call);
    if (contains(entries, redirect) === (edit === 'add')) return writes > 0;
    if (writes === maxWrites)
      throw new LockkeeperError({
        code: 'PROVIDER_CONFLICT',
        message: `Cannot ${edit} ${resourceOf(redirect).label}: something else overwrote the allow list ${maxWrites} times.`,
      });
    const edited =
      edit === 'add' ? [...entries, redirect.url] : entries.filter((entry) => entry.trim() !== redirect.url);
    await writeAllowList(call, redirect.project ?? projectOf(call), edited);
  }
}

const entriesOf = ({ project }: Redirect, call: OpCall): Promise<string[]> =>
  readAllowList(call, project ?? projectOf(call));
const contains = (entries: readonly string[], { url }: Redirect): boolean =>
  entries.some((entry) => entry.trim() === url);
const isInProject = async ({ project }: Redirect, call: OpCall): Promise<boolean> =>
  project === undefined || (await listBranches(call)).some((branch) => branch.project_ref === project);

function redirectOf(params: ResolvedParams, { providerProject }: Live): Redirect {
  const url = keyText(params, 'url');
  const project = oneValue(params, 'project') && keyText(params, 'project');
  return project === undefined || project === providerProject ? { url } : { url, project };
}

/** The key alone is ambiguous, because a URL scheme can look like a project ref. */
function recalled({ key, recall }: Remembered): Redirect {
  const project = recall?.['project'];
  return typeof project === 'string'
    ? { project, url: key.slice(`${keyPrefix}${project}:`.length) }
    : { url: key.slice(keyPrefix.length) };
}

function resourceOf({ url, project }: Redirect): LiveResource {
  const resource = { key: keyPrefix + url, id: url, hash: sha256(url), label: `Supabase redirect ${url}` };
  if (project === undefined) return resource;
  const label = `${resource.label} in ${project}`;
  return { ...resource, key: `${keyPrefix}${project}:${url}`, label, recall: { project } };
}
