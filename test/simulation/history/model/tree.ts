/** The content of a commit: the policy's plans and their lines. */
import { demoAws } from '../../../../infra/simulator/aws/state.ts';
import { demoDatabase } from '../../../../infra/simulator/planetscale/state.ts';
import { demo } from '../../../../infra/simulator/seed.ts';
import { type Backend, httpHost, type Line, lineKinds } from './lines.ts';
import { principalOf } from './people.ts';

export interface Plan {
  readonly name: string;
  readonly path: string;
  readonly lines: readonly Line[];
}

export type Tree = readonly Plan[];

export const firstTree: Tree = [{ name: 'main', path: 'release.plan.yaml', lines: [] }];

const providers = {
  neon: { project: demo.neonProject },
  vercel: { project: demo.vercelProject, team: demo.vercelTeam },
  planetscale: demoDatabase,
  http: { gateway: { base_url: `https://${httpHost}`, auth: { bearer_env: 'GATEWAY_TOKEN' } } },
};

/** Without a schedule, the dashboard's rows are the only record of drift. */
export type Scans = 'scheduled' | 'on request';

interface Settings {
  /** The environments that a push to the default branch applies to. Only `production` is protected. */
  readonly released: readonly string[];
  readonly continues?: boolean | undefined;
  readonly scans?: Scans | undefined;
}

export function filesOf(
  tree: Tree,
  { released, continues, scans }: Settings,
  backend: Backend,
): Record<string, string> {
  const approvers = ['kim', 'robin'].map((github) => ({ github, aws: principalOf(github) }));
  const role = `arn:aws:iam::${demoAws.account}:role/lockkeeper-stack`;
  const tools = {
    stacks: {},
    commands: {},
    aws: { plan_role: `${role}-read`, apply_role: `${role}-write` },
    http_hosts: [httpHost],
  };
  const watched = { ...tools, ...(scans === 'scheduled' && { drift: { enabled: true, schedule: '1h' } }) };
  const policy = {
    version: 1,
    plans: tree.map(({ name, path }) => ({ name, path })),
    events: { push: released },
    dashboard: { enabled: scans !== undefined },
    environments: { preview: tools, staging: watched, production: { ...watched, approvers } },
  };
  const files: Record<string, string> = { 'lockkeeper.yaml': JSON.stringify(policy), '.gitignore': '.lockkeeper\n' };
  for (const { path, lines } of tree) {
    const changes = lines.map((line) => ({ id: line.id, ...lineKinds[line.kind].render(line) }));
    files[path] = JSON.stringify({
      version: 1,
      environments: ['preview', 'staging', 'production'],
      providers,
      ...(continues && { on_failure: 'continue' }),
      changes,
    });
    for (const line of lines) Object.assign(files, lineKinds[line.kind].files?.(line, backend));
  }
  return files;
}
