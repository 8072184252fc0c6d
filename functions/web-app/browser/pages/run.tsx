import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { LineView, RunView } from '../../model/views.ts';
import { Buttons, OpenRun } from '../components/buttons.tsx';
import { DependencyGraph } from '../components/dependency-graph.tsx';
import { Empty, Loaded, Problem } from '../components/feedback.tsx';
import { Folded, PageHeader, Panel } from '../components/layout.tsx';
import { LineDetails } from '../components/line-details.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { DataLoss, Sentences } from '../components/risks.tsx';
import { RunMap } from '../components/run-map.tsx';
import { RunningLines } from '../components/running-lines.tsx';
import { SchemaChanges } from '../components/schema.tsx';
import {
  Age,
  capitalize,
  ExternalLinks,
  Prose,
  purposeText,
  Source,
  Status,
  short,
  titleOf,
} from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { useParam, withParam } from '../lib/router.ts';

/** Each refresh reads every line, so large runs refresh less often. */
const refreshMs = ({ activity, lines }: RunView): number | undefined =>
  activity === 'ended' ? undefined : (activity === 'running' ? 1000 : 3000) + 3 * lines.length;

/** About as many lines as the graph shows without scrolling. */
const maxLinesWithoutMap = 12;

export function RunPage({ id }: { id: string }): VNode {
  const result = useQuery('run', { run: id }, refreshMs);
  const [[line], [details]] = [useParam('line'), useParam('details')];
  // Drift alerts link to their scan's run.
  const scan = result.data?.isScan && result.data.activity === 'ended' && !line && !details && result.data.run;
  useLayoutEffect(() => void (scan && location.replace(`#/drift/${scan}`)), [scan]);
  return (
    <Loaded result={scan ? {} : result} title="Run">
      {(run) => <Run {...run} />}
    </Loaded>
  );
}

/** A line that is only blocked by another has no error of its own. */
const hasFailed = ({ badge, problem, hasToolOutput }: LineView): boolean =>
  problem?.code !== 'DEPENDENCY_BLOCKED' && (badge.tone === 'bad' || (hasToolOutput && problem !== undefined));

/** The line to show, unless the address names one. It stays when it ends, until another line needs the reader. */
function useLineThatMatters(lines: readonly LineView[]): LineView | undefined {
  const last = useRef<string | undefined>(undefined);
  const shown = lines.find(({ line }) => line === last.current);
  const needs = [
    hasFailed,
    ({ manual }: LineView) => manual,
    ({ progress, badge }: LineView) => progress ?? badge.text === 'running',
  ];
  const urgent = needs.map((need) => (shown && need(shown) ? shown : lines.find(need))).find(Boolean);
  last.current = urgent?.line ?? last.current;
  return urgent ?? shown ?? lines.find(({ badge }) => badge.tone !== 'neutral') ?? lines[0];
}

function Run(view: RunView): VNode {
  const { lines, activity, other } = view;
  const [wanted, select] = useParam('line');
  const mattering = useLineThatMatters(lines);
  const selected = lines.find(({ line }) => line === wanted) ?? mattering;
  const running = lines.filter(({ progress }) => progress);
  const next = [...view.next, ...(view.refusal ? [view.refusal] : [])];
  return (
    <>
      <Heading {...view} />
      {view.schema && <DataLoss {...view.schema} />}
      {view.losses && (
        <div class="notice listing warn">
          <Sentences texts={view.losses} />
        </div>
      )}
      {other && (
        <div class="notice info">
          <p>{other.text}</p>
          <OpenRun {...other} noun={activity === 'ended' ? 'newer' : 'other'} />
        </div>
      )}
      {view.problems.map((problem, at) => (
        <Problem key={at} problem={problem} />
      ))}
      {next.length > 0 && (
        <div class="notice listing info">
          <Sentences texts={next} />
        </div>
      )}
      {view.links.length > 0 && (
        <div class="notice good compact">
          <ExternalLinks links={view.links} />
        </div>
      )}
      <div class="columns">
        <div class="stack snug">
          {selected ? (
            <LineDetails key={selected.line} view={view} line={selected} onRead={() => select(selected.line)} />
          ) : (
            <Panel title="Lines">
              <Empty
                title={
                  view.withheld ??
                  (activity === 'running' ? 'The run has not loaded its plan yet' : 'This run has no lines')
                }
              />
            </Panel>
          )}
          {view.schema && <SchemaChanges {...view.schema} />}
        </div>
        <div class="stack snug">
          {running.length > 0 && <RunningLines lines={running} />}
          {selected && lines.length > 1 && <Lines lines={lines} selected={selected} />}
          {view.notes.length > 0 && (
            <Panel title="Notes">
              <div class="padded">
                <Paged items={view.notes} size={5}>
                  {(page) => <Sentences texts={page} />}
                </Paged>
              </div>
            </Panel>
          )}
        </div>
      </div>
      {selected && lines.length > maxLinesWithoutMap && <RunMap lines={lines} selected={selected.line} />}
      {selected && lines.length > 1 && <DependencyGraph lines={lines} selected={selected.line} />}
      {view.unmanaged && (
        <Folded summary={view.unmanaged.summary}>
          <Sentences texts={view.unmanaged.names} />
        </Folded>
      )}
      <Timeline {...view} />
    </>
  );
}

function Heading(view: RunView): VNode {
  const { run, digest, named: release, summary, badge } = view;
  const isAsking = badge.text === 'waiting for approval';
  const action = (
    <>
      {digest && (
        <a class={isAsking ? 'button primary' : 'button'} href={`#/approvals/${digest}`}>
          {isAsking ? 'Review plan' : 'View plan'}
        </a>
      )}
      <Buttons
        buttons={view.buttons.filter(({ action: name }) => name !== 'confirm')}
        primary={badge.tone === 'bad' ? undefined : 'retry'}
      />
    </>
  );
  return (
    <>
      <PageHeader
        lead={purposeText(view)}
        title={titleOf(release, view.kind === 'rollback')}
        badge={badge}
        action={action}
      >
        <Source release={release} />
        <span>
          Started <Age at={view.startedAt} />
          {view.by && ` by ${view.by}`}
        </span>
        <span>
          Run <code>{short(run)}</code>
        </span>
      </PageHeader>
      {summary && <Prose text={`${summary}.`} />}
    </>
  );
}

function Lines({ lines, selected }: { lines: readonly LineView[]; selected: LineView }): VNode {
  const list = (page: readonly LineView[]): VNode => (
    <ul class="choices">
      {page.map(({ line, badge }) => (
        <li key={line}>
          <a href={withParam('line', line)} aria-current={line === selected.line}>
            <span class="grow">{line}</span>
            <Status badge={badge} />
          </a>
        </li>
      ))}
    </ul>
  );
  return (
    <Panel title="Lines">
      {lines.length <= maxLinesWithoutMap ? (
        list(lines)
      ) : (
        <Filtered
          items={lines}
          noun="lines"
          textOf={({ line, type }) => `${line} ${type}`}
          badgesOf={({ badge }) => [badge]}
        >
          {list}
        </Filtered>
      )}
    </Panel>
  );
}

function elapsed(from: string, to: string): string {
  const seconds = Math.max(0, Date.parse(to) - Date.parse(from)) / 1000;
  if (seconds < 120) return `${seconds.toFixed(1)} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

const Timeline = ({ events, startedAt }: RunView): VNode => (
  <Panel title="Timeline and log">
    <ol class="timeline">
      {events.map(({ at, round, badge, detail }, index) => (
        <li key={index} class={`inline ${badge.tone}`}>
          <strong>{capitalize(badge.text)}</strong>
          <span class="grow muted">{detail}</span>
          <span class="muted">
            Round {round} · +{elapsed(startedAt, at)} ·{' '}
            <time dateTime={at} title={at}>
              {at.slice(11, 19)} UTC
            </time>
          </span>
        </li>
      ))}
    </ol>
  </Panel>
);
