import type { Adapter } from '../definition/adapter.ts';
import { previewLine } from '../definition/starter.ts';
import { deploy } from './deploy.ts';
import { env } from './env.ts';
import { promote } from './promote.ts';

export const vercel: Adapter = {
  name: 'vercel',
  title: 'Vercel',
  ops: [
    [
      env,
      'Environment variables of one target, for one branch or all. An existing deployment of the commit is rebuilt once per project and target, after the last write. A line that uses outputs of that deployment causes a second build. If a rebuild cannot start (`REDEPLOY_FAILED`), the variables stay and the next run retries. Removals and rollbacks do not rebuild. Lines that use the outputs [wait for the build](../guides/vercel.md#waiting-for-a-build).',
    ],
    [
      deploy,
      "Deploys the run's commit, or waits for an existing deployment of it. A destroy leaves deployments in place.",
    ],
    [
      promote,
      "Makes the run's commit the production deployment, after approval, after the lines it depends on and after the project's production variables. Keeps Vercel's automatic promotion off. See [Vercel](../guides/vercel.md#gating-production-code).",
    ],
  ],
  validatedAgainst: 'the schemas of `@vercel/sdk`',
  starter: {
    packages: /^@vercel\/|^vercel$/,
    files: ['vercel.json', 'vercel.ts', '.vercelignore', '.vercel/project.json'],
    variables: ['VERCEL_TOKEN', 'VERCEL_PROJECT_ID', 'VERCEL_ORG_ID', 'VERCEL_OIDC_TOKEN'],
    tooling: /^VERCEL_/,
    ids({ json }) {
      const { projectId, orgId } = json('.vercel/project.json');
      return { project: projectId, team: orgId };
    },
    isExample: true,
    host: { stableUrl: 'branch_url' },
    order: 20,
    settings: [
      {
        key: 'project',
        comment: 'project id or name',
        hint: 'Use the project name or id. If you run `vercel link` first, init detects it.',
      },
      { key: 'team', optional: true, hint: "team id or slug; defaults to the token's team" },
    ],
    rows: ({ envId, values }) => [
      '  # Environment variables for each preview. Secrets are referenced here and resolved when a run starts.',
      ...previewLine(envId, env),
      '    sensitive: true # Vercel never shows these values again, except public ones such as NEXT_PUBLIC_*; a list of names limits it to those',
      ...values,
      '',
      '  # Vercel releases the production branch without waiting for approval. To gate the code too, turn off',
      '  # "Auto-assign Custom Production Domains" at Vercel and uncomment this line.',
      '  # - { id: release, adapter: vercel, op: promote, environments: [production] }',
    ],
  },
};
