import { throughDashboard } from '../../approval/decision.ts';
import type { ReportedDecision } from '../report.ts';

/** The channel of a decision as events and the audit trail name it. Older receipts name none. */
export const channelOf = ({ through, ci }: Pick<ReportedDecision, 'through' | 'ci'>): string | undefined =>
  through === throughDashboard ? 'dashboard' : through === 'machine' ? (ci ? 'ci' : 'local') : through;
