/** Rewrites an API Gateway URL for a LocalStack-compatible `endpoint`, which takes the API id and stage in the path. */
export function webhookAddress(output: string, endpoint: string | undefined): string {
  if (!endpoint) return output;
  const { hostname, pathname } = new URL(output);
  const [id, service] = hostname.split('.');
  if (service !== 'execute-api') throw new Error(`${output} is not the address of an HTTP API`);
  return `${endpoint.replace(/\/+$/, '')}/_aws/execute-api/${id}/$default${pathname}`;
}
