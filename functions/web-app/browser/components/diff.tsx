import type { VNode } from 'preact';
import type { ChangeView, FieldView } from '../../model/views.ts';
import { Paged } from './lists.tsx';
import { Status } from './text.tsx';

export const Fields = ({ fields }: { fields: readonly FieldView[] }): VNode => (
  <Paged items={fields}>
    {(page) => (
      <dl class="fields">
        {page.map(({ path, before, after, forcesReplacement }) => (
          <div key={path}>
            <dt>
              {path} {forcesReplacement && <span class="badge bad">forces replacement</span>}
            </dt>
            <dd>
              {before === after && isPlaceholder(after) ? (
                <span class="muted">changed {after}</span>
              ) : (
                <>
                  <Value text={before} tone="bad" /> → <Value text={after} tone="good" />
                </>
              )}
            </dd>
          </div>
        ))}
      </dl>
    )}
  </Paged>
);

/** Literals are quoted, so only a placeholder such as `(secret)` starts with a parenthesis. */
const isPlaceholder = (text: string): boolean => text.startsWith('(');

const Value = ({ text, tone }: { text: string; tone: string }): VNode => (
  <span class={isPlaceholder(text) ? 'muted' : `value ${tone}`}>{text}</span>
);

export const Changes = ({ changes }: { changes: readonly ChangeView[] }): VNode => (
  <ul class="rows">
    {changes.map(({ line, label, badge, fields }, at) => (
      <li key={at} class={`change ${badge.tone}`}>
        <div class="inline">
          <Status badge={badge} />
          <strong class="grow">{label}</strong>
          <code class="muted">{line}</code>
        </div>
        <Fields fields={fields} />
      </li>
    ))}
  </ul>
);

/** In a diff, `+`, `-` and `~` are indented. A `-` at the margin is a bullet of `terraform init`. */
const rowTones = { bad: /^(\s+-|\s*-\/\+|\s*\+\/-|error:) /i, good: /^\s+\+ /, warn: /^(\s+~|warning:) /i };

const rowTone = (row: string): string | undefined =>
  Object.entries(rowTones).find(([, pattern]) => pattern.test(row))?.[0];

/** A tool's output, with errors and the rows of a diff colored. */
export const ToolText = ({ text }: { text: string }): VNode => (
  <Paged items={text.trimEnd().split('\n')} size={500}>
    {(rows) => <ToolRows rows={rows} />}
  </Paged>
);

export const ToolRows = ({ rows }: { rows: readonly string[] }): VNode => (
  <pre>
    {rows.map((row, at) => (
      <span key={at} class={rowTone(row)}>{`${row}\n`}</span>
    ))}
  </pre>
);
