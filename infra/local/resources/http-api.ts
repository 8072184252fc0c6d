import { z } from 'zod';
import { apiUrl } from '../template/endpoints.ts';
import { unsupported } from '../template/unsupported.ts';
import { identityOf } from './identity.ts';
import type { ResourceKind } from './kind.ts';
import { targetFunctionId } from './target-function.ts';

const route = z.looseObject({
  ApiId: z.string().optional(),
  RouteKey: z.string(),
  Target: z.string(),
  AuthorizationType: z.string().default('NONE'),
});
const integration = z.looseObject({
  IntegrationType: z.literal('AWS_PROXY'),
  IntegrationUri: z.string(),
  PayloadFormatVersion: z.literal('2.0'),
});

/** The API itself is a local port. */
export const httpApi: ResourceKind = {
  types: ['AWS::ApiGatewayV2::Api'],
  identity: ({ id }, place) => identityOf(id, id, { ApiEndpoint: apiUrl(place, id), ApiId: id }),
  create: () => undefined,
};

/** Only `$default`, whose path is no part of the URL. */
export const httpStage: ResourceKind = {
  types: ['AWS::ApiGatewayV2::Stage'],
  identity: (declared) => identityOf(declared.id, String(declared.property('StageName') ?? '$default'), {}),
  create(resource) {
    if (resource.properties['StageName'] !== '$default')
      throw unsupported(resource.id, 'only the $default stage is supported');
  },
};

export const httpIntegration: ResourceKind = {
  types: ['AWS::ApiGatewayV2::Integration'],
  identity: ({ id }) => identityOf(id, id, { IntegrationId: id }),
  create(resource) {
    const { error } = integration.safeParse(resource.properties);
    if (error) throw unsupported(resource.id, 'only function integrations with payload format 2.0 are supported');
  },
};

/** A route: method and path, or `$default`. */
export const httpRoute: ResourceKind = {
  types: ['AWS::ApiGatewayV2::Route'],
  identity: ({ id }) => identityOf(id, id, { RouteId: id }),
  create(resource, parts) {
    const { ApiId, RouteKey, Target, AuthorizationType } = route.parse(resource.properties);
    if (AuthorizationType !== 'NONE' && AuthorizationType !== 'AWS_IAM')
      throw unsupported(resource.id, `authorization ${AuthorizationType} is not supported`);
    const behind = parts.find(Target.replace(/^integrations\//, ''));
    if (behind?.type !== 'AWS::ApiGatewayV2::Integration')
      throw unsupported(resource.id, `its target ${Target} is not an integration in this template`);
    parts
      .routesOf(ApiId)
      .addRoute(
        RouteKey,
        targetFunctionId(behind, integration.parse(behind.properties).IntegrationUri, parts),
        AuthorizationType,
      );
  },
};
