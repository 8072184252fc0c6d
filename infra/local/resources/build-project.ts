import { z } from 'zod';
import { purposeVariable } from '../../../shared/iac/jobs/job-environment.ts';
import { arn } from '../template/endpoints.ts';
import { unsupported } from '../template/unsupported.ts';
import { identityOf, physicalName } from './identity.ts';
import type { ResourceKind } from './kind.ts';

const variable = z.looseObject({ Name: z.string(), Value: z.string(), Type: z.string().default('PLAINTEXT') });
const properties = z.looseObject({
  Environment: z.looseObject({ EnvironmentVariables: z.array(variable).default([]) }),
  ServiceRole: z.string().optional(),
  TimeoutInMinutes: z.number().default(60),
});

/** Runs the program named in the project's metadata. Ignores the image, source and buildspec. */
export const buildProject: ResourceKind = {
  types: ['AWS::CodeBuild::Project'],
  identity(declared) {
    const name = physicalName(declared, 'Name');
    return identityOf(name, name, { Arn: arn('codebuild', `project/${name}`) });
  },
  async create(resource, { builds, roles }) {
    const { Environment, TimeoutInMinutes, ServiceRole } = properties.parse(resource.properties);
    const entry = resource.metadata['lockkeeper:program'];
    if (typeof entry !== 'string')
      throw unsupported(resource.id, 'the local emulator requires `lockkeeper:program` in the project metadata');
    const secret = Environment.EnvironmentVariables.find(({ Type }) => Type !== 'PLAINTEXT');
    if (secret) throw unsupported(resource.id, `variable ${secret.Name} is not PLAINTEXT, the only supported type`);
    const variables = Object.fromEntries(Environment.EnvironmentVariables.map(({ Name, Value }) => [Name, Value]));
    const role = await roles.assume(`${variables[purposeVariable] ?? resource.id}-job`, ServiceRole);
    builds.add({
      name: resource.identity.name,
      entry,
      variables,
      credentials: role.variables,
      timeoutMinutes: TimeoutInMinutes,
    });
  },
};
