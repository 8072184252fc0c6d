import type { RunRequest } from '../../../events/cli-request.ts';
import type { CommandRecord } from '../../../events/command-record.ts';
import type { InboundEvent, InboundEventOf } from '../../../events/inbound-event.ts';
import type { SlackClick } from '../../../events/slack-click.ts';
import { codec } from '../../json/codec.ts';

export const inboundEventCodec = codec<InboundEvent>({
  comment: codec<InboundEventOf<'issue_comment'>['comment']>({ lineCommand: 'said', runCommand: 'wished' }),
  check: codec<InboundEventOf<'check_run'>['check']>({ pressed: codec({ requestTag: 'question' }) }),
});

export const slackClickCodec = codec<SlackClick>({ approvalRequest: 'question' });
export const commandCodec = codec<CommandRecord>({ lineCommand: 'said' });
export const runRequestCodec = codec<RunRequest>({ lineCommand: 'said' });
