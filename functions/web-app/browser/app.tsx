import { render, type VNode } from 'preact';
import { useContext, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Badge } from '../model/views.ts';
import { Empty, Loaded, Problem, Warnings } from './components/feedback.tsx';
import { PageHeader } from './components/layout.tsx';
import { Prose } from './components/text.tsx';
import { TopBar } from './components/top-bar.tsx';
import { storeToken, storeUser, useQuery } from './lib/api.ts';
import { type Route, useRoute } from './lib/router.ts';
import { Announce, Session } from './lib/session.ts';
import { isInRepository, markSignedIn, signInOnce } from './lib/sign-in.ts';
import { ApprovalPage } from './pages/approval.tsx';
import { DriftPage } from './pages/drift.tsx';
import { HistoryPage } from './pages/history.tsx';
import { ApprovalsPage, OverviewPage } from './pages/overview.tsx';
import { ReceiptsPage } from './pages/receipts.tsx';
import { RepositoriesPage } from './pages/repositories.tsx';
import { RunPage } from './pages/run.tsx';
import { RunsPage } from './pages/runs.tsx';
import { SignedOutPage } from './pages/signed-out.tsx';

function Page({ page, id }: Route): VNode {
  const [error] = useErrorBoundary();
  const { user } = useContext(Session);
  if (error) return <Problem problem={{ code: 'INTERNAL', message: `This page cannot be shown: ${error}` }} />;
  if (user && !isInRepository) return <RepositoriesPage />;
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
  const needsSignIn = session.problem?.signIn === true;
  const isSignedOut = needsSignIn && route.page === 'signed-out';
  const hadSession = useRef(false);
  // A session that ends on an open page gets a button instead, so that the page's last message can be read.
  const isLeaving = useMemo(() => needsSignIn && !isSignedOut && !hadSession.current && signInOnce(), [needsSignIn]);
  useLayoutEffect(() => {
    if (!session.data) return;
    hadSession.current = true;
    storeUser(session.data.user);
    markSignedIn();
  }, [session.data]);
  const [message, announce] = useState<Badge>();
  const main = useRef<HTMLElement>(null);
  const path = `${route.page}/${route.id}`;
  useLayoutEffect(() => {
    if (session.data) main.current?.focus();
    scrollTo(0, 0);
  }, [path]);
  return (
    <Announce.Provider value={announce}>
      <TopBar page={route.page} session={session.data} onSkip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1}>
        <div role="status">
          {message && (
            <div class={`notice toast ${message.tone}`}>
              <Prose text={message.text} />
              <button type="button" onClick={() => announce(undefined)}>
                Dismiss
              </button>
            </div>
          )}
        </div>
        {settings ? (
          <Session.Provider value={settings}>
            {settings.notes && <Warnings texts={settings.notes} />}
            <Page key={path} {...route} />
          </Session.Provider>
        ) : isSignedOut ? (
          <SignedOutPage query={route.query} />
        ) : (
          <Loaded result={isLeaving ? {} : session} title="Console">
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
