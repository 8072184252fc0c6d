import { previewUrl } from '../params.ts';
import type { Recipe } from '../schema.ts';

const uris = '/user_management/redirect_uris';

export const workos: Recipe = {
  title: 'WorkOS',
  source: 'https://github.com/workos/openapi-spec/blob/7fd8359/spec/open-api-spec.yaml',
  api: { base_url: 'https://api.workos.com', auth: { bearer_env: 'WORKOS_API_KEY' } },
  ops: {
    redirect_uri: {
      kind: 'resource',
      summary: 'Allows an AuthKit redirect URI in the environment of the API key.',
      params: { uri: previewUrl('The URI to allow.', '/callback') },
      http: {
        find: {
          path: `${uris}?limit=100`,
          list_path: '/data',
          match: { uri: { param: 'uri' } },
          next: '/list_metadata/after',
          cursor_param: 'after',
        },
        create: { path: uris },
        delete: { path: `${uris}/{id}` },
      },
    },
  },
};
