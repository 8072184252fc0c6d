import { answer } from '../../../test/support/harness/approvals.ts';
import { createClusterHarness } from '../../../test/support/harness/clusters.ts';
import type { Harness, HarnessOptions } from '../../../test/support/harness/harness.ts';
import type { FakeRelease } from '../../../test/support/ports/fake-clusters.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { RunReport } from '../../model/run/report.ts';

type Command = Partial<Parameters<Harness['command']>[0]>;

export const preview: Command = { scope: 'pr-7', branch: 'feat-7' };
export const production: Command = { environment: 'production', scope: 'main' };
export const prune = { intent: 'prune', options: { busy: 'fail', confirmed: true } } as const;

/** Runs commands in one scope, and approves what they ask for. */
export function openScope(where: Command = preview, parts: HarnessOptions = {}) {
  const { harness, clusters } = createClusterHarness(parts);
  let count = 0;
  async function command(more: Command = {}): Promise<RunReport> {
    const id = await harness.command({ commit: `c${count}`, ...where, ...more });
    await harness.quiet();
    for (let run = await harness.run(id); run.phase === 'awaiting';) run = await answer(harness, run);
    return harness.report(id);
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
