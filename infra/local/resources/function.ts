import { z } from 'zod';
import { arn } from '../template/endpoints.ts';
import { unsupported } from '../template/unsupported.ts';
import { identityOf, physicalName } from './identity.ts';
import type { ResourceKind } from './kind.ts';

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
  identity(declared) {
    const name = physicalName(declared, 'FunctionName');
    return identityOf(name, name, { Arn: arn('lambda', `function:${name}`) });
  },
  async create(resource, { functions, roles, find }) {
    const entry = resource.metadata[entryKey];
    if (typeof entry !== 'string')
      throw unsupported(resource.id, `the function has no ${entryKey} in its metadata, so there is no handler to run`);
    const { Timeout, MemorySize, RecursiveLoop, Environment, Role, LoggingConfig } = properties.parse(
      resource.properties,
    );
    const role = await roles.assume(entry, Role);
    const logGroup = find(LoggingConfig?.LogGroup ?? '')?.identity.attribute('Arn');
    // Lambda drops the log silently if these are denied.
    if (logGroup) for (const action of ['logs:CreateLogStream', 'logs:PutLogEvents']) role.refusal(action, logGroup);
    functions.declare({
      id: resource.id,
      entry,
      name: resource.identity.name,
      arn: arn('lambda', `function:${resource.identity.name}`),
      timeoutMs: Timeout * 1000,
      memoryMb: MemorySize,
      allowsRecursion: RecursiveLoop === 'Allow',
      variables: { ...role.variables, ...Environment?.Variables },
    });
  },
};
