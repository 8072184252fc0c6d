import { commandOf } from '../../../shared/advice/command.ts';
import { type HintFlags, readerOf } from '../../queries/reader.ts';

export interface DecisionCommands {
  readonly approve: string;
  readonly reject: string;
}

export const decisionCommands = (digest: string, flags: HintFlags): DecisionCommands => ({
  approve: commandOf({ verb: 'approve', digest }, readerOf(flags)),
  reject: commandOf({ verb: 'reject', digest }, readerOf(flags)),
});
