import { optionalText, requiredText, variableName, variableValue } from '../params.ts';
import type { Recipe } from '../schema.ts';

const place = {
  environmentId: { param: 'environment_id' },
  projectId: { param: 'project_id' },
  serviceId: { param: 'service_id' },
};

/** Each variable mutation takes one `input`, whose type is named after it, and returns a boolean. */
function mutation(verb: 'Upsert' | 'Delete', members: object = {}): object {
  const query = `mutation ($input: Variable${verb}Input!) { variable${verb}(input: $input) }`;
  return {
    graphql: { query, variables: { input: { ...place, name: { param: 'name' }, ...members } }, idempotent: true },
  };
}

const write = mutation('Upsert', { skipDeploys: { param: 'skip_deploys' }, value: '{fields.value}' });

/** `unrendered` returns references to other variables as they were written. A sealed variable is listed with a null value. */
const allVariables = `query ($environmentId: String!, $projectId: String!, $serviceId: String) {
  variables(environmentId: $environmentId, projectId: $projectId, serviceId: $serviceId, unrendered: true)
}`;

export const railway: Recipe = {
  title: 'Railway',
  source: 'https://github.com/railwayapp/cli/blob/df3838bf/src/gql/schema.json',
  api: { base_url: 'https://backboard.railway.com/graphql/v2', auth: { bearer_env: 'RAILWAY_API_TOKEN' } },
  ops: {
    variable: {
      kind: 'resource',
      summary: 'Sets a variable of a service or an environment. A sealed variable cannot be restored once overwritten.',
      params: {
        project_id: requiredText('ID of the project.', 'project-id'),
        environment_id: requiredText('ID of the environment.', 'environment-id'),
        service_id: optionalText('ID of the service. Omit for a shared variable.'),
        name: variableName,
        value: variableValue,
        skip_deploys: { type: 'boolean', description: 'Writes without redeploying the service.' },
      },
      http: {
        fields: { value: { param: 'value' } },
        read: {
          graphql: { query: allVariables, variables: place, data_path: { join: ['/variables/', { param: 'name' }] } },
        },
        create: write,
        update: write,
        delete: mutation('Delete'),
        ignore_changes: ['skipDeploys'],
      },
    },
  },
};
