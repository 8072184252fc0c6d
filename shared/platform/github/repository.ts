import { z } from 'zod';
import { orAbsent } from '../../adapters/http/absent.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './api.ts';

/** https://docs.github.com/en/rest/repos/repos#get-a-repository */
const repositoryResponse = z.object({
  id: z.int(),
  name: z.string().min(1),
  owner: z.object({ login: z.string().min(1) }),
  default_branch: z.string().min(1),
});

export async function repositoryAt(api: RepositoryApi): Promise<Repository | undefined> {
  const response = await orAbsent(api.request({ route: 'GET ' }, repositoryResponse));
  return response && { id: String(response.id), owner: response.owner.login, name: response.name, defaultBranch: response.default_branch };
}
