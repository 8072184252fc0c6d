import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Loaded } from '../components/feedback.tsx';
import { PageHeader, Panel } from '../components/layout.tsx';
import { Filtered } from '../components/lists.tsx';
import { RunTable } from '../components/run-table.tsx';
import { useLastData, useQuery } from '../lib/api.ts';
import { useParam } from '../lib/router.ts';

const typingMs = 250;

/** The server searches, because it reaches further back than the list. */
export function RunsPage(): VNode {
  const [typed] = useParam('q');
  const [q, setSearch] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed), typingMs);
    return () => clearTimeout(timer);
  }, [typed]);
  const result = useQuery('runs', { q }, () => 10_000);
  // The field must stay while the next answer loads.
  const shown = useLastData(result);
  return (
    <>
      <PageHeader title="Runs" />
      <Loaded result={shown}>
        {(runs) => (
          <Panel title="Recent runs">
            {runs.length === 0 && typed === '' && q === '' && result.data ? (
              <RunTable runs={runs} />
            ) : (
              <Filtered
                items={runs}
                noun="runs"
                hint="Find by subject, branch, author or id"
                badgesOf={({ badge }) => [badge]}
              >
                {(page) => <RunTable runs={page} />}
              </Filtered>
            )}
          </Panel>
        )}
      </Loaded>
    </>
  );
}
