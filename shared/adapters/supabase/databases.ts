import type { DatabaseOp } from '../../model/op/database.ts';
import { listBranches, projectOf } from './requests.ts';

/** A branch is a project of its own. Its ref is in the host, or in the user name on the pooler that projects share. */
export const supabaseDatabases: DatabaseOp = {
  serverOf: ({ host, user }) =>
    host.endsWith('.pooler.supabase.com')
      ? /\.([\w-]+)$/.exec(user)?.[1]
      : /^db\.([\w-]+)\.supabase\.co$/.exec(host)?.[1],

  async whyKept(id, call) {
    const found = (await listBranches(call)).find(({ project_ref: ref }) => ref === id);
    return found?.persistent ? 'is persistent' : undefined;
  },

  async locate(id, call) {
    const exposure = 'A job with SUPABASE_ACCESS_TOKEN can query it, and a branch created with data gets a copy.';
    if (id === projectOf(call)) return { id, label: `Supabase project ${id}`, lifetime: 'permanent', exposure };
    const found = (await listBranches(call)).find(({ project_ref: ref }) => ref === id);
    if (!found) return undefined;
    const lifetime = found.is_default ? 'permanent' : found.persistent ? undefined : 'temporary';
    return { id, label: `Supabase branch ${found.name}`, lifetime, exposure };
  },
};
