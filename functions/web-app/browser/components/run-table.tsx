import type { VNode } from 'preact';
import type { RunSummary } from '../../model/views.ts';
import { Empty } from './feedback.tsx';
import { Table } from './layout.tsx';
import { Age, purposeText, Source, Status, titleOf } from './text.tsx';

export function RunTable({ runs, linkTo = 'run' }: { runs: readonly RunSummary[]; linkTo?: 'run' | 'plan' }): VNode {
  if (runs.length === 0) return <Empty title="No runs yet" command="apply" />;
  return (
    <Table columns={['Change', 'Run', 'Started', 'Status']}>
      {runs.map((run) => (
        <tr key={run.run}>
          <td class="sentence">
            <a href={linkTo === 'plan' ? `#/approvals/${run.digest}` : `#/runs/${run.run}`}>
              <strong>{titleOf(run.named, run.kind === 'rollback')}</strong>
            </a>
            <div class="meta">
              <Source release={run.named} />
              <span>on {run.branch}</span>
            </div>
          </td>
          <td>{purposeText(run)}</td>
          <td>
            <Age at={run.startedAt} />
            {run.by && ` by ${run.by}`}
          </td>
          <td>
            <Status badge={run.badge} />
          </td>
        </tr>
      ))}
    </Table>
  );
}
