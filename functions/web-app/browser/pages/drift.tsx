import type { VNode } from 'preact';
import { useContext, useState } from 'preact/hooks';
import type { DriftBlockView, DriftRecordView, DriftView, ScanSummary } from '../../model/views.ts';
import { DriftedLines, DriftFields } from '../components/drifted-lines.tsx';
import { Empty, Loaded, Problem, Warnings } from '../components/feedback.tsx';
import { PageHeader, Panel } from '../components/layout.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { Age, Badges, count, placeText, Status } from '../components/text.tsx';
import { post, type Result, useQuery } from '../lib/api.ts';
import { useParam } from '../lib/router.ts';
import { Session } from '../lib/session.ts';

/** `id` is a scan's run, `file` for the file named on the command line, or empty for that file or else the newest scan that found drift. */
export function DriftPage({ id }: { id: string }): VNode {
  const { file, user } = useContext(Session);
  const scans = useQuery('scans', {}, () => 10_000);
  const [opened, setOpened] = useState<Result<DriftView>>();
  const current = opened
    ? undefined
    : id || (file ? 'file' : (scans.data?.find(({ hasDrift }) => hasDrift) ?? scans.data?.[0])?.run);
  const scan = scans.data?.find(({ run }) => run === current);
  async function open(input: HTMLInputElement): Promise<void> {
    const chosen = input.files?.[0];
    if (!chosen) return;
    input.value = '';
    setOpened({});
    setOpened(await post('open-drift', { name: chosen.name }, chosen));
  }
  const tab = (source: string, label: VNode | string): VNode => (
    <a
      key={source}
      class="button"
      href={`#/drift/${source}`}
      aria-current={source === current}
      onClick={() => setOpened(undefined)}
    >
      {label}
    </a>
  );
  return (
    <>
      <PageHeader
        title={scan ? `Drift scan of ${placeText(scan)}` : 'Drift'}
        action={
          !user && (
            <label class="button">
              Open document or stream
              <input type="file" onChange={(event) => open(event.currentTarget)} />
            </label>
          )
        }
      >
        {scan ? (
          <>
            <Badges badges={scan.badges} />
            <span>
              Scanned <Age at={scan.at} />
            </span>
          </>
        ) : (
          'Differences between what was applied and what is live'
        )}
        {current && current !== 'file' && <a href={`#/runs/${current}?details=1`}>The scan’s run</a>}
      </PageHeader>
      <nav class="inline" aria-label="Scans">
        {file && tab('file', file)}
        {scans.data?.map((other) =>
          tab(
            other.run,
            <>
              {placeText(other)} {other.hasDrift && <span class="badge bad">drift</span>}{' '}
              <span class="muted">
                <Age at={other.at} />
              </span>
            </>,
          ),
        )}
      </nav>
      {opened ? <OpenedFile {...opened} /> : current ? <StoredDrift source={current} /> : <NoScans {...scans} />}
    </>
  );
}

const OpenedFile = (result: Result<DriftView>): VNode =>
  result.problem ? (
    <Problem problem={result.problem} />
  ) : (
    <Loaded result={result}>{(view) => <Drift {...view} />}</Loaded>
  );

const NoScans = (result: Result<readonly ScanSummary[]>): VNode => (
  <Loaded result={result}>
    {() => (
      <div class="panel">
        <Empty title="No drift scans yet" command="drift --env <name>" />
      </div>
    )}
  </Loaded>
);

/** A file is read again periodically, to follow a stream that is still being written. */
function StoredDrift({ source }: { source: string }): VNode {
  const result = useQuery(source === 'file' ? 'drift-file' : 'drift', { run: source }, () =>
    source === 'file' ? 3000 : undefined,
  );
  return <Loaded result={result}>{(view) => <Drift {...view} />}</Loaded>;
}

const recordText = ({ address, read, fields }: DriftRecordView): string =>
  [address, read, ...fields.map(({ path }) => path)].join(' ');

const Drift = ({ title, at, warnings, drifted, blocks }: DriftView): VNode => (
  <>
    <Warnings texts={warnings} />
    {drifted && <DriftedLines lines={drifted} />}
    <Panel
      title={drifted ? `Everything read in ${title}` : title}
      action={
        at && (
          <span class="muted">
            Observed <Age at={at} />
          </span>
        )
      }
    >
      {blocks.length === 0 ? (
        <Empty title="No resources were read" />
      ) : (
        <Filtered
          items={blocks}
          size={60}
          noun="blocks"
          textOf={({ name, records }) => [name, ...records.map(recordText)].join(' ')}
          badgesOf={({ records }) => records.map(({ badge }) => badge)}
        >
          {(page) => (
            <div class="cards">
              {page.map((block) => (
                <Card key={block.name} {...block} />
              ))}
            </div>
          )}
        </Filtered>
      )}
      {blocks.length > 0 && <Legend blocks={blocks} />}
    </Panel>
  </>
);

function Legend({ blocks }: Pick<DriftView, 'blocks'>): VNode {
  const badges = new Map(blocks.flatMap(({ records }) => records.map(({ badge }) => [badge.text, badge])));
  return (
    <div class="padded stack muted">
      <ul class="meta">
        {[...badges].map(([text, badge]) => (
          <li key={text}>
            <Status badge={badge} /> {badge.meaning}
          </li>
        ))}
      </ul>
      <p>
        Filled cards come from a read of live resources, dashed cards from stored state or an ownership check. A stack’s
        values appear only if <code>drift.show</code> or <code>--show</code> lists them.
      </p>
    </div>
  );
}

function Card({ name, badge, read, records }: DriftBlockView): VNode {
  const [search] = useParam('q');
  const [status] = useParam('status');
  const matches = records.filter(
    (record) =>
      recordText(record).toLowerCase().includes(search.trim().toLowerCase()) &&
      (!status || record.badge.text === status),
  );
  return (
    <article class={`card ${badge.tone}`} data-read={read}>
      <header>
        <div class="grow">
          <h3>{name}</h3>
          <span class="muted">
            {count(records.length, 'record')} · {read.replace(/-read$/, '')} read
          </span>
        </div>
        <Status badge={badge} />
      </header>
      <Paged items={matches.length > 0 ? matches : records} size={4}>
        {(page) => (
          <ul class="rows">
            {page.map((record, at) => (
              <li key={at}>
                <div class="inline">
                  <code class="grow">{record.address}</code>
                  {record.read !== read && <span class="tag">{record.read}</span>}
                  {records.length > 1 && <Status badge={record.badge} />}
                </div>
                {record.notes.map((note) => (
                  <p key={note} class="muted">
                    {note}
                  </p>
                ))}
                <DriftFields fields={record.fields} />
              </li>
            ))}
          </ul>
        )}
      </Paged>
    </article>
  );
}
