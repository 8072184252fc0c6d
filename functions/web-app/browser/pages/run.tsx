import type { VNode } from 'preact';
import type { LineView, RunView } from '../../model/views.ts';
import { DependencyGraph } from '../components/dependency-graph.tsx';
import { Changes } from '../components/diff.tsx';
import { Empty, Loaded, Problem, Warnings } from '../components/feedback.tsx';
import { HotfixButton } from '../components/hotfix-button.tsx';
import { PageHeader, Pairs, Panel } from '../components/layout.tsx';
import { endedBadly, LineOutput } from '../components/line-output.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { RollbackButton } from '../components/rollback-button.tsx';
import { RunMap } from '../components/run-map.tsx';
import { RunningLines } from '../components/running-lines.tsx';
import { Age, Commit, capitalize, ExternalLinks, placeText, Status, short } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { useParam, withParam } from '../lib/router.ts';

/** Each refresh reads every line, so large runs refresh less often. */
const refreshMs = ({ activity, lines }: RunView): number | undefined =>
  activity === 'ended' ? undefined : (activity === 'running' ? 1000 : 3000) + 3 * lines.length;

/** About as many lines as the graph shows without scrolling. */
const maxLinesWithoutMap = 12;

const focusDetails = (): void => document.getElementById('line-details')?.focus();

export const RunPage = ({ id }: { id: string }): VNode => (
  <Loaded result={useQuery('run', { run: id }, refreshMs)} title="Run">
    {(run) => <Run {...run} />}
  </Loaded>
);

function Run(view: RunView): VNode {
  const { run, lines, digest, activity } = view;
  const [wanted] = useParam('line');
  const failed = lines.filter(({ badge }) => badge.tone === 'bad');
  const running = lines.filter(({ progress }) => progress);
  const selected = lines.find(({ line }) => line === wanted) ?? failed[0] ?? running[0] ?? lines[0];
  // The output of the requested, failed or running line is shown above the graph.
  const featured =
    lines.find(({ line, hasToolOutput }) => hasToolOutput && line === wanted) ?? lines.find(endedBadly) ?? running[0];
  const planLink = digest && (
    <a class={activity === 'paused' ? 'button primary' : 'button'} href={`#/approvals/${digest}`}>
      {activity === 'paused' ? 'Review plan' : 'View plan'}
    </a>
  );
  const action = (
    <>
      {planLink}
      {view.hotfix && <HotfixButton run={run} skips={view.hotfix} />}
      {view.rollback && <RollbackButton run={run} {...view.rollback} />}
    </>
  );
  return (
    <>
      <PageHeader title={`${capitalize(view.kind)} ${placeText(view)}`} badge={view.badge} action={action}>
        <span>
          Run <code>{short(run)}</code>
        </span>
        <span>
          Commit <Commit sha={view.commit} />
        </span>
        <span>
          Started <Age at={view.startedAt} />
          {view.by && ` by ${view.by}`}
        </span>
        <span>{view.summary}</span>
      </PageHeader>
      {view.other && (
        <div class="notice">
          <p>{view.other.text}</p>
          <a class="button" href={`#/runs/${view.other.run}`}>
            Open that run
          </a>
        </div>
      )}
      {view.links.length > 0 && (
        <Panel title="Preview">
          <div class="padded">
            <ExternalLinks links={view.links} />
          </div>
        </Panel>
      )}
      {view.problems.map((problem, at) => (
        <Problem key={at} problem={problem} />
      ))}
      <Paged items={failed} size={3}>
        {(page) =>
          page.map(
            ({ line, problem }) =>
              problem && (
                <Problem key={line} problem={problem}>
                  <a class="button" href={withParam('line', line)} onClick={focusDetails}>
                    Go to {line}
                  </a>
                </Problem>
              ),
          )
        }
      </Paged>
      {running.length > 0 && <RunningLines lines={running} />}
      {featured && (
        <Panel title={`Output of ${featured.line}`}>
          <LineOutput run={run} line={featured} />
        </Panel>
      )}
      <Warnings texts={view.notes} />
      {selected ? (
        <>
          {lines.length > maxLinesWithoutMap && <RunMap lines={lines} selected={selected.line} />}
          <DependencyGraph lines={lines} selected={selected.line} />
          <div class="columns list-first">
            <Lines lines={lines} selected={selected} />
            <div id="line-details" tabIndex={-1}>
              <LineDetails key={selected.line} view={view} line={selected} isFeatured={selected === featured} />
            </div>
          </div>
        </>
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
      {view.unmanaged && (
        <details class="unmanaged">
          <summary>{view.unmanaged.summary}</summary>
          <ul>
            {view.unmanaged.names.map((name) => (
              <li key={name}>{name}</li>
            ))}
          </ul>
        </details>
      )}
      <Timeline {...view} />
    </>
  );
}

const Lines = ({ lines, selected }: { lines: readonly LineView[]; selected: LineView }): VNode => (
  <Panel title="Lines">
    <Filtered
      items={lines}
      noun="lines"
      textOf={({ line, type }) => `${line} ${type}`}
      badgesOf={({ badge }) => [badge]}
    >
      {(page) => (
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
      )}
    </Filtered>
  </Panel>
);

type DetailsProps = { view: RunView; line: LineView; isFeatured: boolean };

function LineDetails({ view, line: selected, isFeatured }: DetailsProps): VNode {
  const { line, type, needs, badge, problem, changes, details, outputs, hasToolOutput } = selected;
  const dependents = view.lines.filter((other) => other.needs.includes(line)).map((other) => other.line);
  return (
    <Panel title={`Line ${line}`} action={<Status badge={badge} />}>
      <Pairs
        pairs={[
          { name: 'Type', value: type },
          { name: 'Depends on', value: needs.length > 0 ? <LineLinks lines={needs} /> : 'Nothing' },
          ...(dependents.length > 0 ? [{ name: 'Needed by', value: <LineLinks lines={dependents} /> }] : []),
          ...(problem ? [{ name: problem.code, value: problem.message }] : []),
          ...outputs,
          ...details,
        ]}
      />
      {view.activity === 'running' && <Empty title="Changes and outputs appear when the run pauses or finishes" />}
      <Paged items={changes} size={20}>
        {(page) => <Changes changes={page} />}
      </Paged>
      {hasToolOutput && !isFeatured && (
        <>
          <header>
            <h3>Tool output</h3>
          </header>
          <LineOutput run={view.run} line={selected} />
        </>
      )}
    </Panel>
  );
}

const LineLinks = ({ lines }: { lines: readonly string[] }): VNode => (
  <Paged items={lines} size={20}>
    {(page) => (
      <div class="inline">
        {page.map((line) => (
          <a key={line} href={withParam('line', line)}>
            {line}
          </a>
        ))}
      </div>
    )}
  </Paged>
);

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
              {new Date(at).toLocaleTimeString()}
            </time>
          </span>
        </li>
      ))}
    </ol>
  </Panel>
);
