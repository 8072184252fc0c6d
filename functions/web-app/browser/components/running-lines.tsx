import type { VNode } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import type { LineView, ProgressView } from '../../model/views.ts';
import { withParam } from '../lib/router.ts';
import { Session } from '../lib/session.ts';
import { Panel } from './layout.tsx';
import { Paged } from './lists.tsx';
import { count } from './text.tsx';

/** The stacks and commands at work, with how long they have taken and how far they are. */
export const RunningLines = ({ lines }: { lines: readonly LineView[] }): VNode => (
  <Panel title="Running">
    <Paged items={lines} size={5}>
      {(page) => (
        <ul class="running">
          {page.map(({ line, progress }) => progress && <Running key={line} line={line} {...progress} />)}
        </ul>
      )}
    </Paged>
  </Panel>
);

const Running = ({ line, startedAt, resources }: ProgressView & { line: string }): VNode => (
  <li class="padded">
    <div class="inline">
      <a class="grow" href={withParam('line', line)}>
        {line}
      </a>
      {resources && <span>{`${resources.done} of ${count(resources.total, 'resource')} done`}</span>}
      <Elapsed since={startedAt} />
    </div>
    {resources && <progress aria-label={`Resources of ${line}`} value={resources.done} max={resources.total} />}
    {resources && resources.addresses.length > 0 && (
      <p class="muted">
        In progress: <code>{resources.addresses.join(', ')}</code>
        {resources.active > resources.addresses.length && ` and ${resources.active - resources.addresses.length} more`}
      </p>
    )}
  </li>
);

function Elapsed({ since }: { since: string }): VNode {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const seconds = Math.max(0, Math.floor((now + useContext(Session).clockOffset - Date.parse(since)) / 1000));
  return (
    <span class="muted" role="timer">
      {seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`}
    </span>
  );
}
