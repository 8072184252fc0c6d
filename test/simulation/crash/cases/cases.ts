import { adoptionCases } from './adoptions.ts';
import { approvalRequestCases } from './approval-requests.ts';
import { cardCases } from './cards.ts';
import type { Case } from './case.ts';
import { claimCases } from './claims.ts';
import { clockCases } from './clocks.ts';
import { decisionCases } from './decisions.ts';
import { intakeCases } from './intake.ts';
import { intentCases } from './intents.ts';
import { jobCases } from './jobs.ts';
import { leaseCases } from './lease.ts';
import { parentCases } from './parents.ts';
import { phaseCases } from './phases.ts';
import { receiptCases } from './receipts.ts';
import { roundCases } from './rounds.ts';
import { stopCases } from './stops.ts';
import { transferCases } from './transfers.ts';
import { useCases } from './uses.ts';
import { waitingCases } from './waiting.ts';

export const cases: readonly Case[] = [
  ...leaseCases,
  ...claimCases,
  ...jobCases,
  ...phaseCases,
  ...stopCases,
  ...intakeCases,
  ...waitingCases,
  ...parentCases,
  ...receiptCases,
  ...approvalRequestCases,
  ...cardCases,
  ...roundCases,
  ...decisionCases,
  ...adoptionCases,
  ...transferCases,
  ...intentCases,
  ...clockCases,
  ...useCases,
];
