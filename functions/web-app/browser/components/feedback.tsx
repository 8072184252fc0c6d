import type { ComponentChildren, VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { ProblemView } from '../../model/views.ts';
import { type Result, reloadQueries } from '../lib/api.ts';
import { Session } from '../lib/session.ts';
import { signInLink } from '../lib/sign-in.ts';
import { PageHeader } from './layout.tsx';
import { Paged } from './lists.tsx';
import { Prose } from './text.tsx';

export function Empty({ title, command }: { title: string; command?: string }): VNode {
  const { flags, user } = useContext(Session);
  return (
    <div class="empty">
      <p>{title}</p>
      {command && !user && (
        <code class="tag">
          lockkeeper {command}
          {flags}
        </code>
      )}
    </div>
  );
}

type ProblemProps = { problem: ProblemView; children?: ComponentChildren };

export const Problem = ({ problem: { code, message, hint }, children }: ProblemProps): VNode => (
  <div class="notice bad" role="alert">
    <div class="problem">
      {code && <strong>{code}</strong>}
      <Prose text={message} />
      {hint && <Prose class="muted" text={hint} />}
    </div>
    {children}
  </div>
);

export const Warnings = ({ texts }: { texts: readonly string[] }): VNode => (
  <Paged items={texts} size={5}>
    {(page) =>
      page.map((text) => (
        <div key={text} class="notice warn">
          <Prose text={text} />
        </div>
      ))
    }
  </Paged>
);

type LoadedProps<T> = { result: Result<T>; title?: string; children: (data: T) => ComponentChildren };

/** Shows a query's data, its error or a loading state. `title` heads a page that failed to load. */
export const Loaded = <T,>({ result: { data, problem }, title, children }: LoadedProps<T>): VNode => (
  <>
    {problem && title && data === undefined && <PageHeader title={`${title} unavailable`} />}
    {problem && (
      <Problem problem={problem}>
        {problem.signIn ? (
          <a class="button primary" href={signInLink()}>
            Sign in
          </a>
        ) : (
          !problem.isRefusal &&
          problem.code !== 'USAGE' && (
            <button type="button" onClick={reloadQueries}>
              Try again
            </button>
          )
        )}
      </Problem>
    )}
    {data === undefined
      ? !problem && (
          <p class="empty" aria-busy="true">
            Loading…
          </p>
        )
      : children(data)}
  </>
);
