import type { VNode } from 'preact';
import { groupChanges } from '../../model/change-groups.ts';
import type { LineView, RunView } from '../../model/views.ts';
import { withParam } from '../lib/router.ts';
import { Buttons } from './buttons.tsx';
import { Changes } from './changes.tsx';
import { Problem } from './feedback.tsx';
import { Pairs, Panel } from './layout.tsx';
import { LineOutput } from './line-output.tsx';
import { Paged } from './lists.tsx';
import { Prose, Status } from './text.tsx';

type DetailsProps = { view: RunView; line: LineView; onRead: () => void };

/** What stopped the line and what it printed come before what it changes. */
export function LineDetails({ view, line: selected, onRead }: DetailsProps): VNode {
  const { line, type, needs, badge, problem, manual, changes, details, outputs, hasToolOutput } = selected;
  const dependents = view.lines.filter((other) => other.needs.includes(line)).map((other) => other.line);
  return (
    <Panel title={`Line ${line}`} action={<Status badge={badge} />}>
      {problem && <Problem problem={problem} />}
      {manual && (
        <div class="padded stack tight">
          <h3>{manual.title}</h3>
          <pre>{manual.instructions}</pre>
          <div class="inline">
            <Prose class="grow" text={manual.text} />
            <Buttons buttons={view.buttons.filter(({ params }) => params['line'] === line)} primary="confirm" />
          </div>
        </div>
      )}
      {hasToolOutput && <LineOutput run={view.run} line={selected} onRead={onRead} />}
      {view.activity === 'running' && (
        <p class="padded muted">Changes and outputs appear when the run pauses or finishes.</p>
      )}
      <Paged items={manual ? [] : groupChanges(changes)} size={20}>
        {(page) => <Changes groups={page} />}
      </Paged>
      <Pairs
        pairs={[
          { name: 'Type', value: type },
          ...(needs.length > 0 ? [{ name: 'Depends on', value: <LineLinks lines={needs} /> }] : []),
          ...(dependents.length > 0 ? [{ name: 'Needed by', value: <LineLinks lines={dependents} /> }] : []),
          ...outputs,
          ...details,
        ]}
      />
    </Panel>
  );
}

const LineLinks = ({ lines }: { lines: readonly string[] }): VNode => (
  <Paged items={lines} size={20}>
    {(page) => (
      <div class="inline">
        {page.map((line) => (
          <a key={line} href={withParam('line', line)}>
            {line}
          </a>
        ))}
      </div>
    )}
  </Paged>
);
