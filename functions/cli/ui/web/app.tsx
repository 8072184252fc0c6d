import { render, type VNode } from 'preact';
import { useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Badge } from '../model/views.ts';
import { Empty, Loaded, Problem } from './components/feedback.tsx';
import { PageHeader } from './components/layout.tsx';
import { Prose } from './components/text.tsx';
import { TopBar } from './components/top-bar.tsx';
import { storeToken, useQuery } from './lib/api.ts';
import { type Route, useRoute } from './lib/router.ts';
import { Announce, Session } from './lib/session.ts';
import { ApprovalPage } from './pages/approval.tsx';
import { DriftPage } from './pages/drift.tsx';
import { HistoryPage } from './pages/history.tsx';
import { ApprovalsPage, OverviewPage, RunsPage } from './pages/overview.tsx';
import { ReceiptsPage } from './pages/receipts.tsx';
import { RunPage } from './pages/run.tsx';

function Page({ page, id }: Route): VNode {
  const [error] = useErrorBoundary();
  if (error) return <Problem problem={{ code: 'INTERNAL', message: `This page cannot be shown: ${error}` }} />;
  if (page === '') return <OverviewPage />;
  if (page === 'runs') return id ? <RunPage id={id} /> : <RunsPage />;
  if (page === 'approvals') return id ? <ApprovalPage id={id} /> : <ApprovalsPage />;
  if (page === 'history') return <HistoryPage />;
  if (page === 'drift') return <DriftPage id={id} />;
  if (page === 'receipts') return <ReceiptsPage />;
  return (
    <>
      <PageHeader title="Page not found" />
      <Empty title="The console has no page at this address" />
    </>
  );
}

function App(): VNode {
  const route = useRoute();
  const session = useQuery('session');
  const withOffset = () => session.data && { ...session.data, clockOffset: session.data.now - Date.now() };
  const settings = useMemo(withOffset, [session.data]);
  const [message, announce] = useState<Badge>();
  const main = useRef<HTMLElement>(null);
  const path = `${route.page}/${route.id}`;
  useLayoutEffect(() => {
    if (session.data) main.current?.focus();
    scrollTo(0, 0);
  }, [path]);
  return (
    <Announce.Provider value={announce}>
      <TopBar page={route.page} target={session.data?.target} onSkip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1}>
        <div role="status">
          {message && (
            <div class={`notice toast ${message.tone}`}>
              <p>
                <Prose text={message.text} />
              </p>
              <button type="button" onClick={() => announce(undefined)}>
                Dismiss
              </button>
            </div>
          )}
        </div>
        {settings ? (
          <Session.Provider value={settings}>
            <Page key={path} {...route} />
          </Session.Provider>
        ) : (
          <Loaded result={session} title="Console">
            {() => null}
          </Loaded>
        )}
      </main>
    </Announce.Provider>
  );
}

storeToken();
// Pasting a new launch address into an open tab changes only the fragment.
addEventListener('hashchange', () => storeToken() && location.reload());
render(<App />, document.body);
