import type { VNode } from 'preact';
import type { PendingView } from '../../model/views.ts';
import { Age, purposeText, Release, Status } from './text.tsx';

type PendingProps = { approval: PendingView; repository?: { id: string; name: string } };

/** A request is pending until it has all its approvals. */
export const isPending = ({ isApproved }: PendingView): boolean => !isApproved;

/** A row of a list. `repository` is set on a page that shows several. */
export const PendingApproval = ({ approval, repository }: PendingProps): VNode => (
  <li class="inline">
    <div class="grow wide">
      <p class="muted">
        {repository && `${repository.name}: `}
        {purposeText(approval)}
      </p>
      <Release release={approval.named} isRollback={approval.kind === 'rollback'}>
        <span>
          Expires <Age at={approval.expiresAt} />
        </span>
      </Release>
    </div>
    <Status badge={approval.badge} />
    <a class="button primary" href={`${repository ? `/r/${repository.id}/` : ''}#/approvals/${approval.digest}`}>
      Review
    </a>
  </li>
);
