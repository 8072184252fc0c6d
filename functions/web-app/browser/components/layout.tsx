import type { ComponentChildren, VNode } from 'preact';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';
import type { Badge } from '../../model/views.ts';
import { Session } from '../lib/session.ts';
import { Status } from './text.tsx';

interface SectionProps {
  readonly title: string;
  readonly action?: ComponentChildren;
  readonly children?: ComponentChildren;
}

interface HeaderProps extends SectionProps {
  /** What kind of page it is, if the title is a commit's subject. */
  readonly lead?: string;
  readonly badge?: Badge | undefined;
}

export function PageHeader({ title, lead, badge, action, children }: HeaderProps): VNode {
  const { repository } = useContext(Session);
  useLayoutEffect(() => {
    document.title = [title, lead, repository, 'Lockkeeper'].filter(Boolean).join(' · ');
  }, [title, lead, repository]);
  const status = <span aria-live="polite">{badge && <Status badge={badge} />}</span>;
  return (
    <div class="page-header">
      <div class="grow">
        {lead && (
          <div class="inline lead">
            {lead}
            {status}
          </div>
        )}
        <div class="inline">
          <h1>{title}</h1>
          {!lead && status}
        </div>
        <div class="meta">{children}</div>
      </div>
      <div class="inline">{action}</div>
    </div>
  );
}

export const Folded = ({ summary, children }: { summary: ComponentChildren; children: ComponentChildren }): VNode => {
  // What is folded away may be large, or need a request of its own.
  const [wasOpened, setOpened] = useState(false);
  return (
    <details class="folded" onToggle={() => setOpened(true)}>
      <summary>{summary}</summary>
      {wasOpened && children}
    </details>
  );
};

export const Panel = ({ title, action, children }: SectionProps): VNode => (
  <section class="panel" aria-label={title}>
    <header>
      <h2>{title}</h2>
      {action}
    </header>
    {children}
  </section>
);

export const Pairs = ({ pairs }: { pairs: readonly { name: string; value: ComponentChildren }[] }): VNode => (
  <dl class="pairs">
    {pairs.map(({ name, value }, at) => (
      <div key={at}>
        <dt>{name}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
);

/** On a narrow screen the header is hidden, and a cell's `data-label` takes its place. */
export const Table = ({ columns, children }: { columns: readonly string[]; children: ComponentChildren }): VNode => (
  <div class="scroll">
    <table>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  </div>
);
