import type { VNode } from 'preact';
import { placeholders } from '../../model/change-groups.ts';
import type { DriftedLine, FieldView } from '../../model/views.ts';
import { Buttons, OpenRun } from './buttons.tsx';
import { Value } from './diff.tsx';
import { Folded, Panel } from './layout.tsx';
import { Paged } from './lists.tsx';
import { Sentences } from './risks.tsx';
import { Age, count, Prose, Status } from './text.tsx';

export const DriftedLines = ({ lines }: { lines: readonly DriftedLine[] }): VNode => (
  <Paged items={lines} size={10}>
    {(page) => page.map((line) => <Line key={line.line} {...line} />)}
  </Paged>
);

function Line({ line, resources, isOutdated, repair, buttons, refusal, advice, alternatives }: DriftedLine): VNode {
  const action = repair ? (
    <OpenRun {...repair} noun="repair’s" />
  ) : (
    <div class="inline">
      {buttons[0]?.caption}
      <Buttons buttons={buttons} primary="repair" />
    </div>
  );
  const state = isOutdated
    ? 'A run has written this line since the scan, so this drift may be gone.'
    : repair && 'A repair has started.';
  const hidesValues = resources.some(({ fields }) => fields.some(({ after }) => after === placeholders.hidden));
  const values = hidesValues && 'A scan shows only the values that `drift.show` lists in the policy.';
  return (
    <div class={isOutdated ? 'neutral' : 'bad drifted'}>
      <Panel title={`Line ${line}: ${count(resources.length, 'resource')} drifted`} action={action}>
        <Paged items={resources} size={10}>
          {(page) => (
            <ul class="rows">
              {page.map(({ label, badge, since, fields, notes }) => (
                <li key={label}>
                  <div class="inline">
                    <Status badge={badge} />
                    <strong class="grow">{label}</strong>
                    {since && (
                      <span class="muted">
                        First seen <Age at={since} />
                      </span>
                    )}
                  </div>
                  <DriftFields fields={fields} />
                  {notes.map((note) => (
                    <Prose key={note} class="muted" text={note} />
                  ))}
                </li>
              ))}
            </ul>
          )}
        </Paged>
        <Prose class="padded" text={[state, advice, refusal, values].filter(Boolean).join(' ')} />
        {alternatives.length > 0 && (
          <Folded summary="Keep the edit instead">
            <div class="padded">
              <Sentences texts={alternatives} />
            </div>
          </Folded>
        )}
      </Panel>
    </div>
  );
}

/** The live value is the unwanted one. */
export const DriftFields = ({ fields }: { fields: readonly FieldView[] }): VNode => (
  <Paged items={fields}>
    {(page) => (
      <dl class="fields">
        {page.map(({ path, before, after }) => (
          <div key={path}>
            <dt>{path}</dt>
            {before === after ? (
              <dd class="muted">differs {after}</dd>
            ) : (
              <dd>
                is <Value text={after} tone="bad" />, expected <Value text={before} tone="neutral" />
              </dd>
            )}
          </div>
        ))}
      </dl>
    )}
  </Paged>
);
