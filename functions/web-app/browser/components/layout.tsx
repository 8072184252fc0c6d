import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { Badge } from '../../model/views.ts';
import { Status } from './text.tsx';

interface SectionProps {
  readonly title: string;
  readonly action?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function PageHeader({ title, badge, action, children }: SectionProps & { badge?: Badge }): VNode {
  useLayoutEffect(() => {
    document.title = `${title} · Lockkeeper`;
  }, [title]);
  return (
    <div class="page-header">
      <div>
        <div class="inline">
          <h1>{title}</h1>
          <span aria-live="polite">{badge && <Status badge={badge} />}</span>
        </div>
        <div class="meta">{children}</div>
      </div>
      <div class="inline">{action}</div>
    </div>
  );
}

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
