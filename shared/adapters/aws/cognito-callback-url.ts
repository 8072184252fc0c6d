import { z } from 'zod';
import { codedError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { keyText, plainOutput } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { createdFields } from '../params/created-fields.ts';
import { type AppClient, type ClientAddress, readClient, writeClient } from './app-client.ts';
import { awsOp, checkedKey, namedBy } from './provider.ts';
import { type DocumentEdit, editDocument } from './shared-document.ts';

const lists = { callback: 'CallbackURLs', logout: 'LogoutURLs' } as const;
const urlType = z.enum(['callback', 'logout']);

interface ClientUrl extends ClientAddress {
  readonly type: keyof typeof lists;
  readonly url: string;
}

const formats = {
  user_pool: z.string().regex(/^[\w-]+_[0-9A-Za-z]+$/, 'expected a user pool ID, such as `eu-west-1_AbCdEf123`'),
  client: z.string().regex(/^[\w+]{1,128}$/, 'expected the ID of an app client'),
  url: z
    .string()
    .max(1024)
    .regex(/^[A-Za-z][\w+.-]*:[^\s#]+$/, 'expected an absolute URL without spaces or a fragment'),
};

/** `aws.cognito_callback_url`: one entry in an app client's list of callback or sign-out URLs. */
export const cognitoCallbackUrl: Op<undefined> = {
  ...awsOp('cognito-idp'),
  name: 'cognito_callback_url',
  params: z.strictObject({
    user_pool: value(formats.user_pool).describe('ID of the user pool.'),
    client: value(formats.client).describe('ID of the app client.'),
    url: value(formats.url).describe('The URL to allow.'),
    type: urlType.optional().describe('Use `logout` for a sign-out URL. Default: `callback`.'),
  }),
  outputs: { url: plainOutput('The allowed URL.') },
  keyParams: ['user_pool', 'client', 'url', 'type'],
  effectForms: { addresses: ['callback:*', 'logout:*'], paths: ['url'] },
  nothingLive: undefined,
  defaults: (params) => ({ type: 'callback', ...params }),
  lockOn: (params) => `app-client:${keyText(params, 'user_pool')}:${keyText(params, 'client')}`,

  async read(params, call) {
    for (const [name, format] of Object.entries(formats)) checkedKey(params, name, format);
    const entry = plannedUrl(params);
    return isListed(await namedBy('`user_pool` and `client`', readClient(call, entry)), entry)
      ? { resources: [resourceOf(entry)], outputs: { url: entry.url }, live: undefined }
      : { resources: [], outputs: {}, live: undefined };
  },

  diff(params, { resources }) {
    const { id: _id, ...change } = resourceOf(plannedUrl(params));
    if (resources.length > 0) return [{ ...change, kind: 'unchanged', fields: [] }];
    return [{ ...change, kind: 'create', fields: createdFields(params, ['url']) }];
  },

  async apply(params, { resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const entry = plannedUrl(params);
    const [resource, client] = [resourceOf(entry), await readClient(call, entry)];
    if (isListed(client, entry)) throw createdMeanwhile(resource.label);
    await editDocument(addition(entry, call), call, client);
    return { done: true, resources: [resource], created: [resource.key], outputs: { url: entry.url } };
  },

  async lookup({ key, id }, call) {
    const entry = parseKey(key);
    const client = await orAbsent(readClient(call, entry));
    return client && isListed(client, entry) && (id ?? entry.url) === entry.url ? resourceOf(entry) : undefined;
  },

  destroy: ({ key }, call) => orAbsent(editDocument(removal(parseKey(key), call), call)),
};

const urlsOf = (client: AppClient, { type }: ClientUrl): readonly string[] => client[lists[type]] ?? [];
const isListed = (client: AppClient, entry: ClientUrl): boolean => urlsOf(client, entry).includes(entry.url);

const addition = (entry: ClientUrl, call: OpCall): DocumentEdit<AppClient> => ({
  label: resourceOf(entry).label,
  read: () => readClient(call, entry),
  isDone: (client) => isListed(client, entry),
  write: (client) => writeClient(call, { ...client, [lists[entry.type]]: [...urlsOf(client, entry), entry.url] }),
});

const removal = (entry: ClientUrl, call: OpCall): DocumentEdit<AppClient> => ({
  ...addition(entry, call),
  isDone: (client) => !isListed(client, entry),
  write(client) {
    if (entry.type === 'callback' && client.DefaultRedirectURI === entry.url)
      throw codedError(
        'PROVIDER_INVALID',
        `${entry.url} is the default redirect URL of app client ${entry.client}, so Cognito cannot remove it.`,
        { verb: 'retry', first: 'choose another default in Cognito' },
      );
    const rest = urlsOf(client, entry).filter((url) => url !== entry.url);
    return writeClient(call, { ...client, [lists[entry.type]]: rest });
  },
});

const plannedUrl = (params: ResolvedParams): ClientUrl => ({
  type: urlType.parse(keyText(params, 'type')),
  pool: keyText(params, 'user_pool'),
  client: keyText(params, 'client'),
  url: keyText(params, 'url'),
});

const resourceOf = ({ type, pool, client, url }: ClientUrl): LiveResource => ({
  key: [type, pool, client, url].join(':'),
  id: url,
  hash: sha256(url),
  label: `Cognito ${type} URL ${url} of client ${client}`,
});

function parseKey(key: string): ClientUrl {
  const [type, pool = '', client = '', ...url] = key.split(':');
  return { type: urlType.parse(type), pool, client, url: url.join(':') };
}
