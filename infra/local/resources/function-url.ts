import { z } from 'zod';
import { identityOf } from './identity.ts';
import type { ResourceKind } from './kind.ts';
import { targetFunctionId } from './target-function.ts';

const properties = z.looseObject({ TargetFunctionArn: z.string() });
const pathOf = (id: string): string => `/_url/${id}`;

/** Serves a function URL under a path prefix on the shared HTTP port. */
export const functionUrl: ResourceKind = {
  types: ['AWS::Lambda::Url'],
  identity: ({ id }, place) => identityOf(id, id, { FunctionUrl: `${place.http}${pathOf(id)}/`, FunctionArn: id }),
  create(resource, parts) {
    const target = targetFunctionId(resource, properties.parse(resource.properties).TargetFunctionArn, parts);
    parts.routesOf().addUrl(pathOf(resource.id), target);
  },
};
