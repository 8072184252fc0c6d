import { parse } from 'yaml';
import { z } from 'zod';
import type { ClusterAccess } from '../../model/iac/cluster-work.ts';
import { shortDigest } from '../../model/iac/state-facts.ts';
import { remembering } from '../../text/remembering.ts';

const kubeconfig = z.object({
  'current-context': z.string().nullish(),
  contexts: z.array(z.object({ name: z.string(), context: z.object({ cluster: z.string() }) })).nullish(),
  clusters: z.array(z.object({ name: z.string(), cluster: z.object({ server: z.string() }) })),
});

/**
 * A digest of the cluster's address. It tells apart lines with one namespace and name in several clusters, and stays
 * the same when a credential is rotated. Only a job can read the cluster's real identity.
 * @returns undefined for a kubeconfig without a server, which the job refuses.
 */
export function endpointId(access: ClusterAccess): string | undefined {
  if ('eks' in access) return shortDigest([access.eks.region, access.eks.cluster]);
  const server = serverOf(access.kubeconfig);
  return server && shortDigest(server.replace(/\/+$/, ''));
}

/** A line is resolved again at every poll of its job. */
const serverOf = remembering(readServer, 4);

function readServer(text: string): string | undefined {
  try {
    const { 'current-context': current, contexts, clusters } = kubeconfig.parse(parse(text, { logLevel: 'error' }));
    const context = contexts?.find(({ name }) => name === current) ?? contexts?.[0];
    return (clusters.find(({ name }) => name === context?.context.cluster) ?? clusters[0])?.cluster.server;
  } catch {
    return undefined;
  }
}
