import type { VNode } from 'preact';
import { isComputed, placeholders } from '../../model/change-groups.ts';
import type { ChangeGroup, FieldView, MigrationsView } from '../../model/views.ts';
import { Fields, FieldValue } from './diff.tsx';
import { Folded } from './layout.tsx';
import { Paged } from './lists.tsx';
import { count, HostLink, Status } from './text.tsx';

/** @param namesLine the list has the changes of several lines. */
export const Changes = ({ groups, namesLine }: { groups: readonly ChangeGroup[]; namesLine?: boolean }): VNode => (
  <ul class="rows changes">
    {groups.map((group) => (
      <Change key={`${group.line} ${group.members[0]?.label}`} group={group} namesLine={namesLine ?? false} />
    ))}
  </ul>
);

const hiddenTexts = { differ: 'Hidden values differ', 'may differ': 'Hidden values may differ' } as const;

/** How many attributes stand open. Those of a stack's deleted, replaced or new resource are mostly defaults. */
function mostFields({ badge, type, fields, migrations }: ChangeGroup): number {
  if (migrations) return fields.filter(({ isUnchanged }) => !isUnchanged).length;
  if (type === undefined || badge.tone === 'warn') return 12;
  const withValue = fields.filter((field) => field.after !== placeholders.none && !isComputed(field));
  return Math.min(4, Math.max(1, withValue.length));
}

const changedFirst = (fields: readonly FieldView[]): FieldView[] =>
  fields.toSorted((a, b) => Number(a.isUnchanged ?? false) - Number(b.isUnchanged ?? false));

const titleOf = (group: ChangeGroup): string =>
  group.members.length === 1
    ? (group.members[0]?.label ?? '')
    : `${group.members.length} × ${sharedStart(group) || group.type || 'resource'}`;

const maxOutlined = 6;

function outlined(group: ChangeGroup): string {
  const paths = [...group.fields, ...(group.members[0]?.fields ?? [])]
    .filter((field) => group.badge.text === 'update' && group.type && !isComputed(field) && !field.isUnchanged)
    .map(({ path }) => path);
  const named = paths.length > 2 ? count(paths.length, 'attribute') : paths.join(', ');
  return named ? `${titleOf(group)} (${named})` : titleOf(group);
}

/** Names the rows that may lie below the first screen. Those that destroy something are already named above it. */
export function Outline({ groups }: { groups: readonly ChangeGroup[] }): VNode | null {
  const others = groups.filter(({ badge }) => badge.tone !== 'bad');
  const changesIn = (rows: readonly ChangeGroup[]): number => rows.flatMap(({ members }) => members).length;
  if (others.length === 0) return null;
  return (
    <div class="notice listing neutral">
      <strong>
        {others.length < groups.length ? count(changesIn(others), 'other change') : count(changesIn(others), 'change')}
      </strong>
      <ul class="outline">
        {[...Map.groupBy(others, ({ badge }) => badge.text)].map(([action, alike]) => (
          <li key={action}>
            {alike[0] && <Status badge={alike[0].badge} />}
            <span>
              {alike.slice(0, maxOutlined).map(outlined).join(', ')}
              {alike.length > maxOutlined && `, and ${changesIn(alike.slice(maxOutlined))} more`}
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}

function Change({ group, namesLine }: { group: ChangeGroup; namesLine: boolean }): VNode {
  const { line, badge, members, fields, hidden, migrations, after = [] } = group;
  const isOne = members.length === 1;
  return (
    <li class={`change ${badge.tone}`}>
      <div class="inline">
        <Status badge={badge} />
        <strong>{titleOf(group)}</strong>
        {hidden && <span class="badge unknown">{hiddenTexts[hidden]}</span>}
        {namesLine && (
          <span class="muted line-name">
            line {line}
            {after.length > 0 && `, after ${after.slice(0, 3).join(', ')}${after.length > 3 ? ', …' : ''}`}
          </span>
        )}
      </div>
      {migrations && <Migrations {...migrations} />}
      {!isOne && (members[0]?.fields.length ? <MemberTable {...group} /> : <MemberNames {...group} />)}
      <Fields fields={migrations ? changedFirst(fields) : fields} most={mostFields(group)} />
    </li>
  );
}

/** The address before the instance keys, if all members are instances of one resource. */
function sharedStart({ members }: ChangeGroup): string {
  const [start = '', ...others] = new Set(members.map(({ label }) => label.split('[', 1).join()));
  return others.length === 0 ? start : '';
}

const maxNames = 30;

/** Leaves out what the row's title says, and names a resource once for all of its instances. */
function memberNames({ members, type }: ChangeGroup, start: string): string {
  const names = members.map(({ label }) => (start ? label.slice(start.length) : label.replace(`${type}.`, '')));
  const byResource = Map.groupBy(names, (name) => /^[^[]*(?=\[[^[]*\]$)/.exec(name)?.[0] ?? name);
  return [...byResource]
    .map(([resource, all]) => `${resource}${all.map((name) => name.slice(resource.length)).join(' ')}`)
    .join(', ');
}

function MemberNames(group: ChangeGroup): VNode {
  const { members } = group;
  const names = (from: number, to?: number): string =>
    memberNames({ ...group, members: members.slice(from, to) }, sharedStart(group));
  return (
    <>
      <p class="members">{names(0, maxNames)}</p>
      {members.length > maxNames && (
        <Folded summary={`${members.length - maxNames} more`}>
          <p class="members">{names(maxNames)}</p>
        </Folded>
      )}
    </>
  );
}

function MemberTable(group: ChangeGroup): VNode {
  const start = sharedStart(group).length;
  return (
    <Paged items={group.members} size={12}>
      {(page) => (
        <table class="members">
          <thead>
            <tr>
              {['Resource', ...(page[0]?.fields ?? []).map(({ path }) => path)].map((column) => (
                <th key={column} scope="col">
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {page.map(({ label, fields }) => (
              <tr key={label}>
                <td>{label.slice(start)}</td>
                {fields.map((field) => (
                  <td key={field.path} data-label={field.path}>
                    <FieldValue {...field} />{' '}
                    {field.forcesReplacement && <span class="badge bad">forces replacement</span>}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Paged>
  );
}

const Migrations = ({ files, omitted }: MigrationsView): VNode => (
  <>
    {omitted > 0 && <p class="muted">{count(omitted, 'older migration')} not shown. Read them in the repository.</p>}
    {files.map(({ path, url, remark, text }) => (
      <div key={path} class="file">
        <div class="inline">
          <code class="grow">
            <HostLink url={url}>{path}</HostLink>
          </code>
          <span class="muted">{remark}</span>
        </div>
        {text !== undefined && (
          <Paged items={text.trimEnd().split('\n')} size={60}>
            {(rows) => <pre>{rows.join('\n') || '(empty)'}</pre>}
          </Paged>
        )}
      </div>
    ))}
  </>
);
