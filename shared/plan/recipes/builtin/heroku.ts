import { optionalText, requiredText, variableName, variableValue } from '../params.ts';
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
    app: {
      kind: 'resource',
      summary: 'Creates an empty app. Destroy deletes it with its add-ons.',
      params: {
        app_name: requiredText(
          'Globally unique name of at most 30 characters.',
          'shop-${ctx.short_slug}',
          '^[a-z][a-z0-9-]{1,28}[a-z0-9]$',
        ),
        team: optionalText('Default: the default team, or else the personal account. Create only.'),
        region: optionalText('Such as `us` or `eu`. Create only.'),
        stack: optionalText('`container` for an app with `heroku.yml`. Create only.'),
      },
      http: {
        read: { path: '/apps/{app_name}' },
        create: {
          path: '/teams/apps',
          body: {
            name: { param: 'app_name' },
            team: { param: 'team' },
            region: { param: 'region' },
            stack: { param: 'stack' },
          },
        },
        // App names are global, and Heroku refuses to read one that another account has.
        taken_status: [403],
        outputs: { name: '/name', git_url: '/git_url', web_url: '/web_url' },
      },
    },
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
