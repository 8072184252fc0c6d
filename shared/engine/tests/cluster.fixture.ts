import { answer } from '../../../test/support/harness/approvals.ts';
import { createClusterHarness } from '../../../test/support/harness/clusters.ts';
import {
  commitOf,
  type Harness,
  type HarnessOptions,
  maintainer,
  planPath,
  repository,
} from '../../../test/support/harness/harness.ts';
import { newRunOf } from '../../../test/support/harness/stored-request.ts';
import type { FakeRelease } from '../../../test/support/ports/fake-clusters.ts';
import { startLineCommand } from '../../intake/requests/record-line-command.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { RunReport } from '../../model/run/report.ts';
import { isoNow } from '../../time/timestamps.ts';

type Command = Partial<Parameters<Harness['command']>[0]>;

export const preview: Command = { scope: 'pr-7', branch: 'feat-7' };
export const production: Command = { environment: 'production', scope: 'main' };
export const prune = { intent: 'prune', options: { busy: 'fail', confirmed: true } } as const;

/** Runs commands in one scope, and approves what they ask for. */
export function openScope(where: Command = preview, parts: HarnessOptions = {}) {
  const { harness, clusters } = createClusterHarness(parts);
  let count = 0;
  const command = async (more: Command = {}): Promise<RunReport> =>
    finish(await harness.command({ commit: `c${count}`, ...where, ...more }));
  async function finish(id: string): Promise<RunReport> {
    await harness.quiet();
    for (let run = await harness.run(id); run.phase === 'awaiting';) run = await answer(harness, run);
    return harness.report(id);
  }
  /** Runs `drift accept` for a day. */
  async function accept(line: string): Promise<RunReport> {
    const ports = harness.world();
    const target = {
      intent: 'apply',
      repository,
      plan: { name: 'main', path: planPath },
      environment: 'preview',
      scope: 'main',
      branch: 'x',
    } as const;
    const run = newRunOf({ ...target, options: { busy: 'fail' }, ...where, commit: commitOf(`c${count}`) });
    const origin = { by: maintainer, start: ports.ids.fresh(), at: isoNow(ports.clock) };
    return finish(await startLineCommand(ports, run, { verb: 'accept', line, until: '1d', reason: 'outage' }, origin));
  }
  function commit(lines: readonly object[], settings: Parameters<Harness['pull']>[3] = {}): string {
    harness.pull(7, `c${++count}`, lines, settings);
    return `c${count}`;
  }
  function apply(lines: readonly object[], more: Command = {}): Promise<RunReport> {
    commit(lines);
    return command(more);
  }
  const { releases } = clusters.at('one');
  return {
    harness,
    clusters,
    releases,
    command,
    accept,
    commit,
    apply,
    shop: (): FakeRelease => releases.get('web/shop') as FakeRelease,
    installByHand: (live: Record<string, string>): void =>
      void releases.set('web/shop', { lineage: 'by hand', revisions: [{ ...live }], live }),
    entries: (): Entry[] =>
      harness.memory
        .items()
        .filter(({ sk }) => sk.startsWith('LEDGER#'))
        .flatMap((item) => ledgerLineOf(item).entries),
  };
}

export const appOf = ({ lines }: RunReport) => lines.find(({ id }) => id === 'app');
