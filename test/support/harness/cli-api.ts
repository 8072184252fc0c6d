/** The CLI's API client connected to the API function in memory. This file plays API Gateway, which names the caller. */

import { createInstallationApi, type Post } from '../../../functions/cli/backends/remote/api.ts';
import type { Installation } from '../../../functions/cli/backends/remote/installation.ts';
import type { CliApiPorts } from '../../../functions/cli-api/ports.ts';
import { handleRequest } from '../../../functions/cli-api/request.ts';

export const postAs =
  (world: CliApiPorts, userArn: string): Post =>
  (route, body) =>
    handleRequest(world, {
      routeKey: `POST /cli/${route}`,
      body,
      isBase64Encoded: false,
      requestContext: { authorizer: { iam: { userArn } } },
    });

/** The installation as this principal's CLI sees it. Retries do not wait. */
export const stackAs = (
  world: CliApiPorts,
  principal: string,
  post: Post = postAs(world, principal),
): Installation => ({
  name: 'lockkeeper',
  store: world,
  api: createInstallationApi(post, { sleep: async () => undefined }),
});
