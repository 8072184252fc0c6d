import { requiredText, variableName, variableValue } from '../params.ts';
import type { Recipe } from '../schema.ts';

export const heroku: Recipe = {
  title: 'Heroku',
  source: 'https://github.com/heroku/platform-api/blob/4f4f592/schema.json',
  api: {
    base_url: 'https://api.heroku.com',
    auth: { bearer_env: 'HEROKU_API_KEY' },
    headers: { Accept: 'application/vnd.heroku+json; version=3' },
  },
  ops: {
    config_var: {
      kind: 'list_item',
      summary: 'Sets a config var, which restarts the app.',
      params: {
        app: requiredText('Name or ID of an existing app.', 'shop-${ctx.slug}'),
        key: variableName,
        value: variableValue,
      },
      http: {
        parent: { method: 'PATCH', path: '/apps/{app}/config-vars' },
        shape: 'map',
        item: { param: 'key' },
        value: { param: 'value' },
      },
    },
  },
};
