import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { groupByDepth } from '../../model/graph.ts';
import type { LineView } from '../../model/views.ts';
import { withParam } from '../lib/router.ts';
import { Panel } from './layout.tsx';
import { count, Status } from './text.tsx';

/** One square per line, for a run whose graph does not fit on screen. Keyboard and screen reader users have the same links in the list of lines. */
export function RunMap({ lines, selected }: { lines: readonly LineView[]; selected: string }): VNode {
  const groups = useMemo(() => groupByDepth(lines), [lines]);
  const totals = [...Map.groupBy(lines, ({ badge }) => badge.text)].map(([text, group]) => (
    <Status
      key={text}
      badge={{ text: `${group.length.toLocaleString('en')} ${text}`, tone: group[0]?.badge.tone ?? 'neutral' }}
    />
  ));
  return (
    <Panel
      title={`All ${count(lines.length, 'line')}, in dependency order`}
      action={<div class="inline">{totals}</div>}
    >
      <div class="run-map padded" aria-hidden="true">
        {groups.map((group, depth) => (
          <div key={depth}>
            {group.map(({ line, badge }) => (
              // biome-ignore lint/a11y/useAnchorContent: the map is hidden from screen readers.
              <a
                key={line}
                class={badge.tone}
                href={withParam('line', line)}
                title={`${line}: ${badge.text}`}
                tabIndex={-1}
                aria-current={line === selected}
              />
            ))}
          </div>
        ))}
      </div>
    </Panel>
  );
}
