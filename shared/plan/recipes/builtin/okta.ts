import { previewOrigin, previewUrl, requiredText } from '../params.ts';
import type { Recipe, RecipeOp } from '../schema.ts';

/** Okta has no partial update for applications. */
const appList = (summary: string, list: string): RecipeOp => ({
  kind: 'list_item',
  summary,
  params: { app_id: requiredText('ID of the OIDC application.', '0oashop'), url: previewUrl('The URI to allow.', '/callback') },
  http: { parent: { method: 'PUT', path: '/apps/{app_id}', send: 'parent' }, list_path: `/settings/oauthClient/${list}`, item: { param: 'url' } },
});

export const okta: Recipe = {
  title: 'Okta',
  source: 'https://github.com/okta/okta-management-openapi-spec/blob/fdda229/dist/current/management-oneOfInheritance-noExamples.yaml',
  api: { auth: { header: 'Authorization', prefix: 'SSWS ', value_env: 'OKTA_API_TOKEN' } },
  base_url_example: 'https://shop.okta.com/api/v1',
  ops: {
    redirect_uri: appList('Allows a sign-in redirect URI.', 'redirect_uris'),
    post_logout_redirect_uri: appList('Allows a sign-out redirect URI.', 'post_logout_redirect_uris'),
    trusted_origin: {
      kind: 'resource',
      summary: 'Trusts an origin for CORS and redirects.',
      params: {
        name: requiredText('Unique display name.', 'preview-${ctx.slug}'),
        origin: previewOrigin,
        scopes: { type: 'list', default: [{ type: 'CORS' }, { type: 'REDIRECT' }], description: 'Allowed uses. Sent with every write, but not compared.' },
      },
      http: {
        find: { path: '/trustedOrigins?limit=200', match: { origin: { param: 'origin' } }, link_header: true },
        read: { path: '/trustedOrigins/{id}' },
        create: { path: '/trustedOrigins', body: { scopes: { param: 'scopes' } } },
        update: { method: 'PUT', body: { scopes: { param: 'scopes' } } },
        fields: { name: { param: 'name' } },
      },
    },
  },
};
