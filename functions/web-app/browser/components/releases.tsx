import type { VNode } from 'preact';
import type { ReleaseRow, ReleaseView } from '../../model/views.ts';
import { Panel, Table } from './layout.tsx';
import { Paged } from './lists.tsx';
import { Commit, PlanLink, Prose, RunLink, Status } from './text.tsx';

/** Which commit each environment runs, and what the next one waits for. */
export const Releases = ({ releases }: { releases: readonly ReleaseView[] }): VNode | null =>
  releases.length === 0 ? null : (
    <Panel title="Releases">
      <Paged items={releases} size={12}>
        {(page) => (
          <Table columns={['Environment', 'State', 'Commit', 'Details', 'Run or plan']}>
            {page.flatMap(({ title, rows }) =>
              rows.map((row, at) => <Row key={`${title} ${at}`} title={at === 0 ? title : undefined} {...row} />),
            )}
          </Table>
        )}
      </Paged>
    </Panel>
  );

const Row = ({
  title,
  badge,
  commit,
  subject,
  text,
  run,
  digest,
}: ReleaseRow & { title: string | undefined }): VNode => (
  <tr class={title ? undefined : 'continued'}>
    <td>{title && <strong>{title}</strong>}</td>
    <td>
      <Status badge={badge} />
    </td>
    <td>{commit && <Commit sha={commit} />}</td>
    <td class="sentence">
      {subject && (
        <p>
          <strong>{subject}</strong>
        </p>
      )}
      <Prose text={text} />
    </td>
    <td>{digest ? <PlanLink digest={digest} /> : run && <RunLink run={run} />}</td>
  </tr>
);
