import { previewOrigin, previewUrl, requiredText } from '../params.ts';
import type { Recipe, RecipeOp, RecipeParam } from '../schema.ts';

/** `fields` keeps the client secret out of the response. */
const clientList = (summary: string, list: string, name: string, item: RecipeParam): RecipeOp => ({
  kind: 'list_item',
  summary,
  params: { client_id: requiredText('Client ID of the application to edit.', 'shopClientId'), [name]: item },
  http: {
    parent: { method: 'PATCH', path: '/clients/{client_id}', read_path: `/clients/{client_id}?fields=${list}` },
    list_path: `/${list}`,
    item: { param: name },
  },
});

export const auth0: Recipe = {
  title: 'Auth0',
  source: 'https://github.com/auth0/docs-v2/blob/7025885d3/main/docs/oas/management/v2/management-api-oas.json',
  api: {
    auth: {
      oauth2_client_credentials: {
        token_url: '/oauth/token',
        audience: '/api/v2/',
        client_id_env: 'AUTH0_CLIENT_ID',
        client_secret_env: 'AUTH0_CLIENT_SECRET',
      },
    },
  },
  base_url_example: 'https://shop.us.auth0.com/api/v2',
  ops: {
    callback_url: clientList(
      'Allows a login callback URL.',
      'callbacks',
      'url',
      previewUrl('Where users return after login.', '/callback'),
    ),
    logout_url: clientList(
      'Allows a logout URL, of which an application may have 100. For a preview, use `branch_url`: `preview_url` changes with every push.',
      'allowed_logout_urls',
      'url',
      previewUrl('Where users return after logout.'),
    ),
    web_origin: clientList('Allows a web origin, for silent authentication.', 'web_origins', 'origin', previewOrigin),
    allowed_origin: clientList('Allows a CORS origin.', 'allowed_origins', 'origin', previewOrigin),
  },
};
