import { z } from 'zod';
import { arn } from '../template/endpoints.ts';
import type { Resource } from '../template/resource.ts';
import { unsupported } from '../template/unsupported.ts';
import { named } from './identity.ts';
import type { Parts, ResourceKind } from './kind.ts';

const properties = z.looseObject({
  /** Seconds; Lambda's default is 3. */
  Timeout: z.coerce.number().default(3),
  Role: z.string().optional(),
  LoggingConfig: z.looseObject({ LogGroup: z.string().optional() }).optional(),
  MemorySize: z.coerce.number().default(128),
  RecursiveLoop: z.enum(['Allow', 'Terminate']).default('Terminate'),
  Environment: z.looseObject({ Variables: z.record(z.string(), z.coerce.string()).default({}) }).optional(),
});

/** Metadata of a function that names its entry point under `functions/`. */
export const entryKey = 'lockkeeper:entry';

/** Runs the handler for the function's entry name instead of the template's code asset. */
export const lambdaFunction: ResourceKind = {
  types: ['AWS::Lambda::Function'],
  identity: named('FunctionName', (name) => ({ Arn: arn('lambda', `function:${name}`) })),
  async create(resource, { functions, roles, find }) {
    const entry = resource.metadata[entryKey];
    if (typeof entry !== 'string')
      throw unsupported(resource.id, `the function has no ${entryKey} in its metadata, so there is no handler to run`);
    const declared = properties.parse(resource.properties);
    const role = await roles.assume(entry, declared.Role);
    const logGroup = find(declared.LoggingConfig?.LogGroup ?? '')?.identity.attribute('Arn');
    // Lambda drops the log silently if these are denied.
    if (logGroup) for (const action of ['logs:CreateLogStream', 'logs:PutLogEvents']) role.refusal(action, logGroup);
    functions.declare({
      id: resource.id,
      entry,
      name: resource.identity.name,
      arn: arn('lambda', `function:${resource.identity.name}`),
      timeoutMs: declared.Timeout * 1000,
      memoryMb: declared.MemorySize,
      allowsRecursion: declared.RecursiveLoop === 'Allow',
      variables: { ...role.variables, ...declared.Environment?.Variables },
    });
  },
};

/** Logical id of the function that `reference` (name, ARN or Ref) stands for. */
export function targetFunctionId(resource: Resource, reference: string, parts: Pick<Parts, 'find'>): string {
  const target = parts.find(reference);
  if (target?.type !== 'AWS::Lambda::Function')
    throw unsupported(resource.id, `its target ${reference} is not a function in this template`);
  return target.id;
}
