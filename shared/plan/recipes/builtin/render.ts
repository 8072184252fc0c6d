import { optionalText, requiredText, variableName, variableValue } from '../params.ts';
import type { Recipe } from '../schema.ts';

const path = '/services/{service_id}/env-vars/{key}';

const serviceId = requiredText('ID of the service.', 'srv-shop');

export const render: Recipe = {
  title: 'Render',
  source: 'https://github.com/api-evangelist/render/blob/e9b0224/openapi/_original/render-openapi.json',
  api: { base_url: 'https://api.render.com/v1', auth: { bearer_env: 'RENDER_API_KEY' } },
  ops: {
    env_var: {
      kind: 'resource',
      summary: 'Sets an environment variable of a service. Starts no deploy.',
      params: { service_id: serviceId, key: variableName, value: variableValue },
      http: {
        read: { path },
        create: { method: 'PUT', path },
        update: { method: 'PUT', omit: 'all' },
        id_path: '/key',
        fields: { value: { param: 'value' } },
      },
    },
    web_service: {
      kind: 'resource',
      summary: 'Creates a web service, which Render builds once and pushes do not deploy. Destroy deletes it.',
      params: {
        owner_id: requiredText('ID of the workspace.', 'tea-shop', '^[\\w-]+$'),
        name: requiredText('Unique in the workspace.', 'shop-${ctx.slug}', '^[\\w-]+$'),
        repo: requiredText('URL of the repository. Create only.', 'https://github.com/acme/shop'),
        branch: requiredText('Create only.', '${ctx.git.branch}'),
        runtime: requiredText('Such as `docker`, `node`, `python` or `ruby`. Create only.', 'docker'),
        root_dir: optionalText('Folder of the service in the repository. Create only.'),
        build_command: optionalText('Required unless `runtime` is `docker`. Create only.'),
        start_command: optionalText('Required unless `runtime` is `docker`. Create only.'),
        dockerfile_path: optionalText('Create only.'),
        docker_context: optionalText('Create only.'),
        docker_command: optionalText('Create only.'),
        plan: optionalText('Instance type, such as `free` or `starter`. Create only.'),
        region: optionalText('Create only.'),
      },
      http: {
        // A read of one service lacks the wrapper that the list and the create response have.
        find: {
          path: '/services?ownerId={owner_id}&name={name}&limit=100',
          match: { '/service/name': { param: 'name' } },
          next_item: '/cursor',
        },
        create: {
          path: '/services',
          send_fields: false,
          body: {
            type: 'web_service',
            ownerId: { param: 'owner_id' },
            name: { param: 'name' },
            repo: { param: 'repo' },
            branch: { param: 'branch' },
            rootDir: { param: 'root_dir' },
            autoDeploy: 'no',
            serviceDetails: {
              runtime: { param: 'runtime' },
              plan: { param: 'plan' },
              region: { param: 'region' },
              envSpecificDetails: {
                buildCommand: { param: 'build_command' },
                startCommand: { param: 'start_command' },
                dockerfilePath: { param: 'dockerfile_path' },
                dockerContext: { param: 'docker_context' },
                dockerCommand: { param: 'docker_command' },
              },
            },
          },
        },
        delete: { path: '/services/{id}' },
        id_path: '/service/id',
        outputs: { url: '/service/serviceDetails/url' },
      },
    },
    deploy: {
      kind: 'action',
      summary: 'Starts a deploy of a commit, and does not wait for it.',
      releases_code: true,
      params: {
        service_id: serviceId,
        commit: optionalText('The commit to deploy.', '${ctx.git.sha}'),
        watch: { type: 'map', description: 'Values whose change starts another deploy, such as a database’s host.' },
      },
      http: {
        request: { path: '/services/{service_id}/deploys', body: { commitId: { param: 'commit' } } },
        trigger: { service: { param: 'service_id' }, commit: { param: 'commit' }, watch: { param: 'watch' } },
      },
    },
  },
};
