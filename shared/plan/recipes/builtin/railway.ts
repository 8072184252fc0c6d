import { optionalText, requiredText, variableName, variableValue } from '../params.ts';
import type { Recipe } from '../schema.ts';

const owner = { projectId: { param: 'project_id' }, environmentId: { param: 'environment_id' }, serviceId: { param: 'service_id' } };
const variable = { ...owner, name: { param: 'name' } };
/** `unrendered` returns references to other variables as they were written. */
const read =
  'query ($projectId: String!, $environmentId: String!, $serviceId: String) { variables(projectId: $projectId, environmentId: $environmentId, serviceId: $serviceId, unrendered: true) }';
const upsert = {
  graphql: {
    query: 'mutation ($input: VariableUpsertInput!) { variableUpsert(input: $input) }',
    variables: { input: { ...variable, value: '{fields.value}', skipDeploys: { param: 'skip_deploys' } } },
  },
};

export const railway: Recipe = {
  title: 'Railway',
  source: 'https://github.com/railwayapp/cli/blob/df3838bf/src/gql/schema.json',
  api: { base_url: 'https://backboard.railway.com/graphql/v2', auth: { bearer_env: 'RAILWAY_API_TOKEN' } },
  ops: {
    variable: {
      kind: 'resource',
      summary: 'Sets a variable of a service or an environment.',
      params: {
        project_id: requiredText('ID of the project.', 'project-id'),
        environment_id: requiredText('ID of the environment.', 'environment-id'),
        service_id: optionalText('ID of the service. Omit for a shared variable.'),
        name: variableName,
        value: variableValue,
        skip_deploys: { type: 'boolean', description: 'Writes without redeploying the service.' },
      },
      http: {
        read: { graphql: { query: read, variables: owner, data_path: { join: ['/variables/', { param: 'name' }] } } },
        create: upsert,
        update: upsert,
        delete: { graphql: { query: 'mutation ($input: VariableDeleteInput!) { variableDelete(input: $input) }', variables: { input: variable } } },
        fields: { value: { param: 'value' } },
      },
    },
  },
};
