import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import type { ReportedCheck } from '../../ports/code-host.ts';

/** Pushes a commit whose policy makes production wait for `test`. Returns the id of its run there. */
export async function pushWaiting(
  harness: Harness,
  commit = 'a',
  production: object = {},
  rest: object = {},
): Promise<string> {
  const policy = { version: 1, environments: { production: { wait_for: ['test'], ...production } }, ...rest };
  harness.code.commit(commitOf(commit), 'lockkeeper.yaml', JSON.stringify(policy));
  harness.clock.advance(1000);
  const id = await harness.push(commit, [{ id: 'app', prefix: `\${ctx.env}`, things: { app: commit } }], {
    environments: ['staging', 'production'],
  });
  await harness.quiet();
  return id;
}

/** Sends no webhook. */
export function reportTest({ code }: Harness, state: ReportedCheck['state'], commit = 'a'): void {
  code.reported.set(commitOf(commit), [{ name: 'test', series: 'suite 1', id: 1, state }]);
}

/** Oldest first. */
export const runsIn = ({ memory }: Harness, environment = 'production'): Run[] =>
  memory
    .items(({ item }) => item === 'run')
    .map(decodeRun)
    .filter((run) => run.environment === environment && run.request.intent === 'follow')
    .sort((a, b) => a.request.startedAt.localeCompare(b.request.startedAt));
