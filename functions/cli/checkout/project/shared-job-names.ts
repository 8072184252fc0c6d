/** GitHub reports a job without its workflow, and only once the jobs that it needs have ended. So a job can be mistaken for one with the same name in another workflow. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { RequiredCheck } from '../../../../shared/model/config/policy.ts';
import { isPartOf } from '../../../../shared/policy/checks/job-names.ts';
import type { GuardWarning } from '../../../../shared/policy/guards/guard-warning.ts';
import { listed, quoted } from '../../../../shared/text/quoted.ts';

const workflow = z.object({
  on: z.union([
    z.string().transform((event) => [event]),
    z.array(z.string()),
    z.record(z.string(), z.unknown()).transform((events) => Object.keys(events)),
  ]),
  jobs: z.record(z.string(), z.object({ name: z.string().optional() })),
});

export function sharedNameDoubts(root: string, checks: readonly RequiredCheck[]): GuardWarning[] {
  const folder = join(root, '.github/workflows');
  const files = (checks.length > 0 && orUndefined(() => readdirSync(folder).sort())) || [];
  const workflows = files.flatMap((file) => {
    const read = orUndefined(() =>
      workflow.parse(parse(readFileSync(join(folder, file), 'utf8'), { logLevel: 'error' })),
    );
    return read && /\.ya?ml$/.test(file) ? { file, ...read } : [];
  });
  return checks.flatMap(({ name, afterCi }, index) => {
    const reporting = workflows.filter(({ jobs }) =>
      Object.entries(jobs).some(
        ([id, { name: job = id }]) => job.toLowerCase() === name.toLowerCase() || isPartOf(name, job),
      ),
    );
    const together = ['push', 'pull_request', 'merge_group']
      .map((event) => reporting.filter(({ on }) => on.includes(event)).map(({ file }) => file))
      .find(({ length }) => length > 1);
    if (afterCi || !together) return [];
    return {
      path: ['wait_for', index],
      message: `the workflows ${listed(together, 'and')} each report ${quoted(name)}, so a release can go out after one has passed and before another has started.`,
      hint: 'Give the jobs different names and list each, or give the entry `after_ci: true`.',
    };
  });
}
