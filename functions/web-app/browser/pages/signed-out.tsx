import type { VNode } from 'preact';
import type { SignedOutReason } from '../../model/hosted.ts';
import { PageHeader } from '../components/layout.tsx';
import { Prose } from '../components/text.tsx';
import { signInLink } from '../lib/sign-in.ts';

const texts: Readonly<Record<SignedOutReason, string>> = {
  'signed-out': 'You are signed out.',
  cancelled: 'You cancelled the sign-in on GitHub.',
  expired: 'The sign-in took too long, or this browser did not keep its cookie.',
  'no-access':
    'Your GitHub account is not a collaborator of any repository that this installation serves. If your organization uses single sign-on, open one of its repositories on GitHub first.',
  'not-set-up':
    'Sign-in is not set up: the GitHub App needs this console’s callback URL and a client secret. An operator can add them with `lockkeeper aws setup --console`.',
  failed: 'GitHub did not complete the sign-in. If this lasts, an operator finds the cause in the console’s log.',
};

/** The address only selects one of the texts, so a link cannot put words on the page. */
export function SignedOutPage({ query }: { query: URLSearchParams }): VNode {
  const why = Object.keys(texts).find((reason) => reason === query.get('why')) as SignedOutReason | undefined;
  const isWrongAccount = why === 'no-access' || why === 'signed-out';
  return (
    <>
      <PageHeader title="Sign in" />
      <div class="panel padded stack">
        <Prose text={texts[why ?? 'signed-out']} />
        <div class="inline">
          <a class="button primary" href={signInLink(query.get('to') ?? '', isWrongAccount)}>
            Sign in with GitHub
          </a>
        </div>
      </div>
    </>
  );
}
