import type { VNode } from 'preact';
import type { PendingView } from '../../model/views.ts';
import { Age, Commit, capitalize, placeText, Status, short } from './text.tsx';

type PendingProps = { approval: PendingView; repository?: { id: string; name: string } };

/** A request is pending until it has all its approvals. */
export const isPending = ({ isApproved }: PendingView): boolean => !isApproved;

/** A row of a list. `repository` is set on a page that shows several. */
export const PendingApproval = ({ approval, repository }: PendingProps): VNode => (
  <li class="inline">
    <div class="grow">
      <strong>
        {repository && `${repository.name}: `}
        {capitalize(approval.kind)} {placeText(approval)}
      </strong>
      <div class="meta">
        {approval.release && <span>{approval.release}</span>}
        <span>
          Plan <code>{short(approval.digest)}</code>
        </span>
        <span>
          Commit <Commit sha={approval.commit} />
        </span>
        <span>
          Expires <Age at={approval.expiresAt} />
        </span>
      </div>
    </div>
    <Status badge={approval.badge} />
    <a class="button primary" href={`${repository ? `/r/${repository.id}/` : ''}#/approvals/${approval.digest}`}>
      Review
    </a>
  </li>
);
