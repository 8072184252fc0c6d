import { requiredText, variableName } from '../params.ts';
import type { Recipe } from '../schema.ts';

const path = '/apps/{app}/secrets/{name}';

export const fly: Recipe = {
  title: 'Fly.io',
  source: 'https://github.com/alchemy-run/distilled-spec-fly-io/blob/fcf62f1/specs/openapi.json',
  api: { base_url: 'https://api.machines.dev/v1', auth: { bearer_env: 'FLY_API_TOKEN' } },
  ops: {
    secret: {
      kind: 'resource',
      summary: 'Sets an app secret for the next deploy. A changed value is written only by `apply --recreate <line>`.',
      params: {
        app: requiredText('Name of the app.', 'shop-${ctx.slug}'),
        name: { ...variableName, example: 'SESSION_SECRET' },
        value: { type: 'string', required: true, example: { secret: 'env://SESSION_SECRET' }, description: 'The value. Create only.' },
      },
      http: { read: { path }, create: { path, body: { value: { param: 'value' } } }, id_path: '/name' },
    },
  },
};
