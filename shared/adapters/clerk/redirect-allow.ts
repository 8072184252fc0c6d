import { z } from 'zod';
import { goneOrHidden, orAbsent } from '../../http/absent.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { keyText, oneValue, plainOutput } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { fetchAllPages } from '../http/pages.ts';
import { refusedWhen } from '../http/refused-create.ts';
import { deleteAt, get, path } from '../http/requests.ts';
import { createdAs, shownLiteral } from '../params/created-fields.ts';

const credential: CredentialSpec = {
  variable: 'CLERK_SECRET_KEY',
  createAt: 'https://dashboard.clerk.com/last-active?path=api-keys',
};
const baseUrl = { variable: 'CLERK_API_URL', default: 'https://api.clerk.com/v1' };

/** No settings are needed: the secret key identifies the instance. */
const provider = z.strictObject({});

const instance = z.object({ id: z.string().min(1) });

/** Returns the id of the key's Clerk instance. A digest of the key would also distinguish instances, but would change every resource's identity on rotation. */
async function identity(call: Pick<OpCall, 'http'>): Promise<Record<string, string>> {
  const { id } = await get(call, path`/instance`, instance);
  return { instance: id };
}

type Live = { readonly found?: RedirectUrl };

const keyOf = (url: string): string => `redirect:${url}`;

/** `clerk.redirect_allow`: an allowed redirect URL for a native app (web sign-in needs none). It can be created and deleted, but not updated. */
export const redirectAllow: Op<Live> = {
  adapter: 'clerk',
  name: 'redirect_allow',
  version: 1,
  credentials: [credential],
  baseUrl,
  provider,
  params: z.strictObject({
    url: value(z.string().min(1)).describe('The URL to allow, exactly as the application sends it.'),
  }),
  outputs: { id: plainOutput('ID of the redirect URL.') },
  keyParams: ['url'],
  effectForms: { addresses: ['redirect:*'], paths: ['url'] },
  nothingLive: {},
  defaults: (params) => params,
  writesEnvironment: () => undefined,
  identity,
  destroy: ({ id }, call) => deleteAt(call, path`/redirect_urls/${id}`),
  listParams: [],
  list: async (_params, call) => (await listRedirectUrls(call)).map(resourceOf),
  adopt: (keys) => keys.map((key) => ({ id: 'redirect', params: { url: key.slice(keyOf('').length) }, keys: [key] })),

  async read(params, call) {
    const url = keyText(params, 'url');
    const found = (await listRedirectUrls(call)).find((one) => one.url === url);
    if (found === undefined) return { resources: [], outputs: {}, live: {} };
    return { resources: [resourceOf(found)], outputs: { id: found.id }, live: { found } };
  },

  diff(params, { live }) {
    const url = keyText(params, 'url');
    const base = { key: keyOf(url), label: labelOf(url), hash: sha256(url) };
    if (live.found !== undefined) return [{ ...base, kind: 'unchanged', fields: [] }];
    return [{ ...base, kind: 'create', fields: [createdAs('url', oneValue(params, 'url'), shownLiteral(url))] }];
  },

  async apply(params, reading, changes, call) {
    if (!changes.some((change) => change.kind === 'create'))
      return { done: true, resources: reading.resources, created: [], outputs: reading.outputs };
    const entry = await create(keyText(params, 'url'), call);
    return { done: true, resources: [resourceOf(entry)], created: [keyOf(entry.url)], outputs: { id: entry.id } };
  },

  /** The key selects the instance. In another instance, a missing URL proves nothing, and one with the same text is not ours. */
  async lookup({ key, id }, call) {
    const found =
      id === undefined
        ? (await orAbsent(listRedirectUrls(call)))?.find((one) => keyOf(one.url) === key)
        : await findRedirectUrl(call, id);
    const current = found && id !== undefined ? undefined : await orAbsent(identity(call));
    if (current && current['instance'] !== call.identity['instance'])
      throw goneOrHidden(`Clerk instance ${call.identity['instance']}`);
    return found && { ...resourceOf(found), key };
  },
};

/** Clerk's duplicate error differs between API versions, so after a rejection this checks whether the URL exists. */
function create(url: string, call: OpCall): Promise<RedirectUrl> {
  const isListed = async () => (await listRedirectUrls(call)).some((one) => one.url === url);
  return refusedWhen(
    createRedirectUrl(call, url),
    ({ code }) => code === 'PROVIDER_CONFLICT' || (code === 'PROVIDER_INVALID' && isListed()),
  );
}

function resourceOf(found: RedirectUrl): LiveResource {
  const createdAt = found.created_at === undefined ? {} : { createdAt: found.created_at };
  return { key: keyOf(found.url), id: found.id, hash: sha256(found.url), label: labelOf(found.url), ...createdAt };
}

const labelOf = (url: string): string => `Clerk redirect ${url}`;

const redirectUrl = z.object({ id: z.string().min(1), url: z.string(), created_at: z.number().optional() });
type RedirectUrl = z.infer<typeof redirectUrl>;

type Call = Pick<OpCall, 'http'>;

/** With `paginated`, Clerk may return a total count, although its OpenAPI spec describes a plain array. */
const listing = z.union([z.object({ data: z.array(redirectUrl), total_count: z.number() }), z.array(redirectUrl)]);
const pageSize = 100;

/** `/redirect_urls` returns a plain array without an end marker, so paging continues until a page has no new items. */
function listRedirectUrls(call: Call): Promise<RedirectUrl[]> {
  return fetchAllPages(
    'Clerk redirect URLs',
    (found) => found.id,
    async (cursor) => {
      const offset = Number(cursor ?? 0);
      const answer = await get(call, path`/redirect_urls`, listing, { paginated: true, limit: pageSize, offset });
      const items = Array.isArray(answer) ? answer : answer.data;
      const end = offset + items.length;
      return { items, next: Array.isArray(answer) || end < answer.total_count ? String(end) : undefined };
    },
  );
}

function findRedirectUrl(call: Call, id: string): Promise<RedirectUrl | undefined> {
  return orAbsent(get(call, path`/redirect_urls/${id}`, redirectUrl));
}

function createRedirectUrl(call: Call, url: string): Promise<RedirectUrl> {
  return call.http.send({ method: 'POST', path: path`/redirect_urls`, body: { url }, answer: redirectUrl });
}
