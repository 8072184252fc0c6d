import { isPlainMap } from '../../json/json-value.ts';
import type { Adapter } from '../definition/adapter.ts';
import { type ProjectFiles, previewLine } from '../definition/starter.ts';
import { branchDomain } from './branch-domain.ts';
import { deploy } from './deploy.ts';
import { env } from './env.ts';
import { promote } from './promote.ts';

/** `vercel link` writes a file for one folder, and with `--repo` one that lists the repository's projects. */
function linkedProject({ json, top, path }: ProjectFiles): Record<string, unknown> {
  const own = json('.vercel/project.json');
  if (own['projectId'] !== undefined) return { project: own['projectId'], team: own['orgId'] };
  const { projects, orgId } = top().json('.vercel/repo.json');
  const found = [projects].flat().find((one) => isPlainMap(one) && one['directory'] === path);
  return isPlainMap(found) ? { project: found['id'], team: found['orgId'] ?? orgId } : {};
}

const promotionOffer = [
  '  # Vercel releases the production branch without waiting for approval. To gate the code too, uncomment',
  '  # this line. It turns off "Auto-assign Custom Production Domains" at Vercel.',
  '  # If you add a line that migrates production, list its id in `depends_on`.',
  '  # - { id: release, adapter: vercel, op: promote, environments: [production] }',
];

export const vercel: Adapter = {
  name: 'vercel',
  title: 'Vercel',
  requirements:
    'Limit VERCEL_TOKEN to the project, or else to its team. The preview’s token also reaches that project’s production.',
  ops: [
    [
      env,
      'Environment variables of one target, for one branch or all. An existing deployment of the commit is rebuilt once per project and target, after the last write. A line that uses outputs of that deployment causes a second build. If a rebuild cannot start (`REDEPLOY_FAILED`), the variables stay and the next run retries. Removals and the rollback of a failed run do not rebuild. Lines that use the outputs [wait for the build](providers.md#waiting-for-a-vercel-build).',
    ],
    [
      deploy,
      "Deploys the run's commit, or waits for an existing deployment of it. A destroy leaves deployments in place.",
    ],
    [
      branchDomain,
      'A project domain that serves one git branch. Never reassigns a domain. An existing deployment of the commit is rebuilt, so that it gets the domain. See [Vercel](providers.md#vercel-branch-domains).',
    ],
    [
      promote,
      "Makes the run's commit the production deployment, after approval, after the lines it depends on and after the project's production variables. Keeps Vercel's automatic promotion off. See [Vercel](../guides/providers.md#release-vercels-code-after-approval).",
    ],
  ],
  validatedAgainst: 'the schemas of `@vercel/sdk`',
  starter: {
    packages: /^@vercel\/|^vercel$/,
    files: ['vercel.json', 'vercel.ts', '.vercelignore', '.vercel/project.json', '.vercel/repo.json'],
    variables: ['VERCEL_TOKEN', 'VERCEL_PROJECT_ID', 'VERCEL_ORG_ID', 'VERCEL_OIDC_TOKEN'],
    tooling: /^VERCEL(_|$)/,
    ids: linkedProject,
    isExample: true,
    host: {
      appKey: 'project',
      stableUrl: 'branch_url',
      params: { sensitive: true },
      promotion: {
        op: promote,
        note: 'Before you merge, turn off "Auto-assign Custom Production Domains" in each Vercel project’s settings for production. Otherwise Vercel puts the merge live without waiting.',
      },
    },
    order: 20,
    settings: [
      {
        key: 'project',
        comment: 'project id or name',
        hint: 'Use the project name or id. If you run `vercel link` first, init detects it.',
      },
      { key: 'team', optional: true, hint: "team id or slug; defaults to the token's team" },
    ],
    rows: ({ apps, coversPromotion }) => [
      '  # Environment variables for each preview. Secrets are referenced here and resolved when a run starts.',
      '  # With `sensitive`, Vercel never shows them again, except public ones such as NEXT_PUBLIC_*.',
      ...apps.flatMap(({ id, keys, values }) => [
        ...previewLine(id, env),
        ...keys,
        '    sensitive: true',
        ...values,
        '',
      ]),
      ...(coversPromotion ? [] : promotionOffer),
    ],
  },
};
