import type { VNode } from 'preact';
import { isComputed, isPlaceholder, placeholders } from '../../model/change-groups.ts';
import type { FieldView } from '../../model/views.ts';
import { Folded } from './layout.tsx';
import { Paged } from './lists.tsx';
import { count } from './text.tsx';

interface FieldsProps {
  readonly fields: readonly FieldView[];
  /** How many to show before the rest is folded. */
  readonly most?: number;
}

const identifying = ['name', 'id'];

/** What forces a replacement comes first, and what the provider computes is folded away. */
export function Fields({ fields, most = 12 }: FieldsProps): VNode {
  const computed = fields.filter(isComputed);
  const rank = ({ forcesReplacement, path, after }: FieldView): number =>
    forcesReplacement ? 0 : identifying.includes(path) ? 1 : after === placeholders.none ? 3 : 2;
  const given = fields.filter((field) => !isComputed(field)).sort((a, b) => rank(a) - rank(b));
  // Folding a single row would save nothing.
  const end =
    given.length > most + 1 ? Math.max(most, given.filter((field) => rank(field) === 0).length) : given.length;
  const [shown, rest] = [given.slice(0, end), given.slice(end)];
  const names = computed
    .slice(0, 4)
    .map(({ path }) => path)
    .join(', ');
  const summary = [
    rest.length > 0 && count(rest.length, 'more attribute'),
    computed.length > 0 && `${computed.length} known after apply: ${names}${computed.length > 4 ? ', …' : ''}`,
  ];
  return (
    <>
      <FieldList fields={shown} />
      {rest.length + computed.length > 0 && (
        <Folded summary={summary.filter(Boolean).join('; ')}>
          <Paged items={[...rest, ...computed]}>{(page) => <FieldList fields={page} />}</Paged>
        </Folded>
      )}
    </>
  );
}

const FieldList = ({ fields }: FieldsProps): VNode => (
  <dl class="fields">
    {fields.map((field) => (
      <div key={field.path} class={field.lines && 'whole-row'}>
        <dt>{field.path.split(/(?=\.)/).flatMap((part, at) => [at > 0 && <wbr key={at} />, part])}</dt>
        <dd>
          <FieldValue {...field} /> {field.forcesReplacement && <span class="badge bad">forces replacement</span>}
        </dd>
      </div>
    ))}
  </dl>
);

export function FieldValue({ before, after, remark, lines, isUnchanged }: FieldView): VNode {
  if (lines) return <TextDiff lines={lines} />;
  if (remark) return <span class="muted">{remark}</span>;
  if (isUnchanged) return <span>{after}</span>;
  if (before === after)
    return <span class="muted">changed {isPlaceholder(after) ? after : `(shown as ${after})`}</span>;
  if (before === placeholders.none) return <Value text={after} tone="good" />;
  return (
    <>
      <Value text={before} tone="bad" /> → <Value text={after} tone="good" />
    </>
  );
}

export const Value = ({ text, tone }: { text: string; tone: string }): VNode => (
  <span class={isPlaceholder(text) ? 'muted' : `value ${tone}`}>{text}</span>
);

const contextLines = 3;
const lineTones: Readonly<Record<string, string>> = { '+': 'good', '-': 'bad' };

/** The changed lines of a text, with a few before and after them. */
function TextDiff({ lines }: { lines: readonly string[] }): VNode {
  const isChanged = (line: string): boolean => !line.startsWith(' ');
  const from = Math.max(0, lines.findIndex(isChanged) - contextLines);
  const to = lines.findLastIndex(isChanged) + 1 + contextLines;
  const near = [...(from > 0 ? ['  …'] : []), ...lines.slice(from, to), ...(to < lines.length ? ['  …'] : [])];
  return (
    <Paged items={near} size={20}>
      {(page) => (
        <pre>
          {page.map((line, at) => (
            <span key={at} class={lineTones[line.charAt(0)] ?? 'neutral'}>{`${line}\n`}</span>
          ))}
        </pre>
      )}
    </Paged>
  );
}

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
