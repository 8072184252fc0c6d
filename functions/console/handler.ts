import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2 } from 'aws-lambda';
import { loadAssets } from './assets.ts';

export async function handler({ rawPath }: APIGatewayProxyEventV2): Promise<APIGatewayProxyStructuredResultV2> {
  const asset = (await loadAssets()).get(rawPath === '/' ? 'index.html' : rawPath.slice(1));
  if (!asset) return { statusCode: 404 };
  return { statusCode: 200, headers: { 'content-type': `${asset.type}; charset=utf-8` }, body: asset.body };
}
