import type { VNode } from 'preact';
import type { SchemaView } from '../../model/views.ts';
import { Panel } from './layout.tsx';
import { Paged } from './lists.tsx';
import { Sentences } from './risks.tsx';

/** What migrations did to a database, besides the losses, which stand among the risks. */
export const SchemaChanges = ({ groups }: SchemaView): VNode | null =>
  groups.length === 0 ? null : (
    <Panel title="Database">
      <div class="padded stack tight">
        {groups.map(({ name, title, texts }) => (
          <div key={name}>
            {title && <h3>{title}</h3>}
            <Paged items={texts} size={8}>
              {(page) => <Sentences texts={page} />}
            </Paged>
          </div>
        ))}
        {groups.some(({ name }) => name === 'migrations') && (
          <p class="muted">Only the schema is compared, so deleted or updated rows do not show.</p>
        )}
      </div>
    </Panel>
  );
