import { type Environment, sts } from '../../../../shared/platform/aws/aws-clients.ts';
import type { Post } from './api.ts';
import { webhookAddress } from './webhook-address.ts';

/** Longer than API Gateway's 30 seconds, so that a retry does not overlap the attempt before it. */
const timeoutMs = 35_000;

/** Posts below `apiUrl` with a SigV4 signature. The SDK client supplies the signer, so credentials and region resolve as for every other call. */
export function signedPost(apiUrl: string, environment: Environment): Post {
  return async (route, body) => {
    const endpoint = apiUrl.includes('.execute-api.') ? environment['AWS_ENDPOINT_URL'] : undefined;
    const url = new URL(webhookAddress(`${apiUrl}/${route}`, endpoint));
    const { protocol, hostname, host, pathname: path } = url;
    const signer = await sts(environment).config.signer();
    const post = { method: 'POST', body };
    const request = { ...post, protocol, hostname, path, headers: { host, 'content-type': 'application/json' } };
    const { headers } = await signer.sign(request, { signingService: 'execute-api' });
    try {
      const init = { ...post, headers, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) } as const;
      const response = await fetch(url, init);
      return { statusCode: response.status, body: await response.text() };
    } catch (error) {
      const { cause, name } = error as Error & { cause?: { code?: string } };
      return { statusCode: 0, body: `no response from ${host} (${cause?.code ?? name})` };
    }
  };
}
