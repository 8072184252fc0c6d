import { z } from 'zod';
import { identityOf } from './identity.ts';
import type { ResourceKind } from './kind.ts';
import { targetFunctionId } from './target-function.ts';

const properties = z.looseObject({ FunctionName: z.string(), MaximumRetryAttempts: z.coerce.number().optional() });

/** Applies the retry count. Maximum event age is ignored. */
export const eventInvokeConfig: ResourceKind = {
  types: ['AWS::Lambda::EventInvokeConfig'],
  identity: ({ id }) => identityOf(id, id, {}),
  create(resource, parts) {
    const { FunctionName, MaximumRetryAttempts } = properties.parse(resource.properties);
    if (MaximumRetryAttempts !== undefined)
      parts.functions.retry(targetFunctionId(resource, FunctionName, parts), MaximumRetryAttempts);
  },
};
